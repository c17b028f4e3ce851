/** A fenced code block in a page. The comment above the block says how to run it. */
export interface Block {
  readonly language: string
  /** The block's first line number, starting at 1. */
  readonly line: number
  readonly text: string
  /**
   * Set by `<!-- background until: TEXT -->`. The block keeps running, and the next block starts once TEXT is printed.
   */
  readonly backgroundUntil: string | undefined
  /**
   * Set by `<!-- elsewhere: WHERE -->`. A block with this marker is skipped, because it needs something that this
   * machine may not have.
   */
  readonly elsewhere: string | undefined
  /** Set by `<!-- exit code: N -->`. Defaults to 0. */
  readonly exitCode: number
  /**
   * The expected output, from the `text` block directly below. An ellipsis matches any text. If a line contains only an
   * ellipsis, it matches any number of lines.
   */
  readonly output: string | undefined
}

/** Returns the fenced blocks of a Markdown page, in order. */
export function blocksOf(markdown: string): Block[] {
  const lines = markdown.split('\n')
  const found: Block[] = []
  for (let at = 0; at < lines.length; at++) {
    const language = /^```(\w+)$/.exec(lines[at]!)?.[1]
    if (language === undefined) continue
    const end = lines.indexOf('```', at + 1)
    if (end < 0) throw new Error(`the block of line ${at + 1} has no end`)
    const marker = /^<!-- (.*) -->$/.exec(lines[at - 1] ?? '')?.[1] ?? ''
    const output = language === 'sh' ? outputBelow(lines, end) : undefined
    found.push({
      language,
      line: at + 2,
      text: lines.slice(at + 1, end).join('\n'),
      backgroundUntil: /^background until: (.*)$/.exec(marker)?.[1],
      elsewhere: /^elsewhere: (.*)$/.exec(marker)?.[1],
      exitCode: Number(/^exit code: (\d+)$/.exec(marker)?.[1] ?? 0),
      output
    })
    at = end
  }
  return found
}

function outputBelow(lines: readonly string[], end: number): string | undefined {
  if (lines[end + 1] !== '' || lines[end + 2] !== '```text') return undefined
  return lines.slice(end + 3, lines.indexOf('```', end + 3)).join('\n')
}

/** Converts `Block.output` into a pattern for matching the actual output. */
export function outputPattern(output: string): RegExp {
  const anyText = (line: string): string => line.split('…').map(escaped).join('[^\\n]*')
  const parts = output.split('\n').map((line) => (line === '…' ? '(?:[^\\n]*\\n)*?' : `${anyText(line)}\\n`))
  return new RegExp(`^${parts.join('')}$`)
}

function escaped(text: string): string {
  return text.replaceAll(/[.*+?^${}()|[\]\\]/g, String.raw`\$&`)
}
