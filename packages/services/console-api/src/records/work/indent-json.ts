/** Deeper levels get no further indent, or brackets alone would fill the page. */
const DEPTH_MAX = 40
/** A string may lack its end, in a text that was cut. */
const tokens = /"[^"\\]*(?:\\.[^"\\]*)*"?|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s"{}[\],:]+/g

/**
 * Indents JSON token by token. Nothing is parsed, so large numbers, `1.10`, doubled keys and their order stay as they were
 * written. It stops soon after `lengthMax` characters.
 */
export function indentJson(json: string, lengthMax: number): string {
  let text = ''
  let depth = 0
  for (const [token] of json.matchAll(tokens)) {
    if (token === '{' || token === '[') text += token + lineBreak(++depth)
    else if (token === '}' || token === ']') text += lineBreak(--depth) + token
    else if (token === ',') text += token + lineBreak(depth)
    else text += token === ':' ? ': ' : token
    if (text.length > lengthMax) break
  }
  return text
}

const lineBreak = (depth: number): string => `\n${'  '.repeat(Math.max(0, Math.min(depth, DEPTH_MAX)))}`
