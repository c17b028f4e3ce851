import type { Line } from '../lines.ts'
import { UnreadableFile } from '../reader.ts'

/**
 * Whether the line ends inside a quoted cell. A quote after a letter or a digit, as in `5" disk`, does not start a
 * quoted cell. Such a row is rejected, and the following rows must not be joined to it.
 */
function endsInQuotes(text: string, startsInQuotes: boolean): boolean {
  let isOpen = startsInQuotes
  for (let at = text.indexOf('"'); at >= 0; at = text.indexOf('"', at + 1))
    isOpen = !isOpen && !/[\p{L}\p{N}]/u.test(text[at - 1] ?? '')
  return isOpen
}

const joined = (lines: readonly Line[]): Line => ({
  line: lines[0]!.line,
  text: lines.map(({ text }) => text).join('\n'),
  bytes: Buffer.concat(lines.map(({ bytes }) => bytes)),
  problem: lines.find(({ problem }) => problem !== undefined)?.problem,
  next: lines.at(-1)!.next
})

/** Joins the lines of rows that have line breaks in quoted cells. Lines before `firstLine` need not be CSV. */
export async function* joinRows(
  groups: AsyncIterable<readonly Line[]>,
  firstLine: number,
  bytesMax: number
): AsyncGenerator<Line[]> {
  let open: Line[] = []
  let openBytes = 0
  for await (const lines of groups) {
    const rows: Line[] = []
    for (const line of lines) {
      if (line.line < firstLine) continue
      if (endsInQuotes(line.text, open.length > 0)) {
        open.push(line)
        if ((openBytes += line.bytes.length) > bytesMax) break
        continue
      }
      rows.push(open.length === 0 ? line : joined([...open, line]))
      if (open.length > 0) [open, openBytes] = [[], 0]
    }
    yield rows
    if (openBytes > bytesMax) break
  }
  if (open.length === 0) return
  const limit = openBytes > bytesMax ? `not closed within line.max.bytes (${bytesMax})` : 'never closed'
  throw new UnreadableFile(`line ${open[0]!.line} has a quote that is ${limit}`)
}
