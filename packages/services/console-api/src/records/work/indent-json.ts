/** Indentation stops increasing at this depth. Otherwise whitespace alone could fill the page. */
const DEPTH_MAX = 40
/** In truncated text, the last string may have no closing quote. */
const tokens = /"[^"\\]*(?:\\.[^"\\]*)*"?|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s"{}[\],:]+/g

/**
 * Indents JSON token by token. Because it does not parse the JSON, it preserves large numbers, `1.10`, duplicate keys
 * and key order. Stops shortly after `lengthMax` characters.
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
