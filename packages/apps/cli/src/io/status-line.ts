import type { WriteStream } from 'node:tty'

/** The interval between status lines is long, so that a log file stays small even if the command runs for hours. */
const LINE_EVERY_MS = 60_000
const CLEAR_LINE = '\r\u001B[K'

/** Shows the status of a long task on the terminal's last line. Without a terminal, prints a line per minute. */
export class StatusLine {
  readonly #output: Pick<WriteStream, 'write' | 'columns' | 'isTTY'>
  readonly #nowMs: () => number
  #printedMs = -Infinity
  #shown = false

  constructor(output: Pick<WriteStream, 'write' | 'columns' | 'isTTY'>, nowMs: () => number) {
    this.#output = output
    this.#nowMs = nowMs
  }

  show(line: string): void {
    if (this.#output.isTTY) {
      this.#shown = true
      // Truncate the line, because a wrapped line cannot be cleared.
      this.#output.write(`${CLEAR_LINE}${line.slice(0, Math.max(this.#output.columns - 1, 0))}`)
    } else if (this.#nowMs() - this.#printedMs >= LINE_EVERY_MS) {
      this.#printedMs = this.#nowMs()
      this.#output.write(`${line}\n`)
    }
  }

  clear(): void {
    if (!this.#shown) return
    this.#shown = false
    this.#output.write(CLEAR_LINE)
  }
}
