const [LINE_FEED, CARRIAGE_RETURN] = [0x0a, 0x0d]

export interface Line {
  readonly bytes: Buffer
  /** The index after the line's terminator. */
  readonly end: number
}

/** Returns the lines that end with LF, CRLF or CR. A CR at the very end is held back, because an LF may follow. */
export function completeLines(bytes: Buffer, from: number): Line[] {
  const lines: Line[] = []
  for (let start = from, at = from; at < bytes.length; at++) {
    if (bytes[at] !== LINE_FEED && (bytes[at] !== CARRIAGE_RETURN || at + 1 === bytes.length)) continue
    const line = bytes.subarray(start, at)
    if (bytes[at] === CARRIAGE_RETURN && bytes[at + 1] === LINE_FEED) at++
    start = at + 1
    lines.push({ bytes: line, end: start })
  }
  return lines
}
