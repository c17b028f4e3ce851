import type { Column } from '../engine/database.ts'
import type { QueryProgress, ResponseLine } from '../response-lines.ts'
import type { TextRows } from './engine.ts'

/**
 * Output is sent in pieces of at most this size, so that the broker buffers only one piece per query, however large the
 * rows are.
 */
const PIECE_BYTES_MAX = 256 << 10
/** While the columns may still change, the first progress lines are left out, so that few responses list them twice. */
const QUIET_PROGRESS_CALLS = 6

export const lineOf = (line: ResponseLine): string => `${JSON.stringify(line)}\n`

/**
 * Sends the lines of a response to the broker. The columns are held back until there is something else to send, so that
 * a query that fails quickly gets an HTTP error status.
 */
export class ResultWriter {
  rows = 0
  readonly #send: (bytes: Buffer) => Promise<unknown>
  #isGuess = false
  #progressCalls = 0
  #columns: string | undefined
  #held: string | undefined
  #sending: Promise<unknown> = Promise.resolve()

  /** `send` resolves when the client can take more data. */
  constructor(send: (bytes: Buffer) => Promise<unknown>) {
    this.#send = send
  }

  /** Until the first row, other columns may follow. They are sent even if the earlier ones were. */
  setColumns(columns: readonly Column[], { isGuess = false } = {}): void {
    this.#isGuess = isGuess
    const line = lineOf({ columns: columns.map(({ name, type }) => ({ name, type })) })
    if (line !== this.#columns) this.#held = this.#columns = line
  }

  writeValues(rows: readonly (readonly unknown[])[]): Promise<void> {
    return this.writeRows({ count: rows.length, text: rows.map((row) => lineOf({ row })).join('') })
  }

  writeRows({ count, text }: TextRows): Promise<void> {
    this.rows += count
    return this.write(/NaN|Infinity/.test(text) ? withQuotedNaN(text) : text)
  }

  /** Does nothing until the columns are known, because the first line of output must list the columns. */
  async writeProgress(progress: QueryProgress): Promise<void> {
    if (++this.#progressCalls <= QUIET_PROGRESS_CALLS && this.#isGuess && this.#held !== '') return
    if (this.#held !== undefined) await this.write(lineOf({ progress }))
  }

  async write(text: string): Promise<void> {
    const bytes = Buffer.from((this.#held ?? '') + text)
    this.#held = ''
    await (this.#sending = this.#sending.then(async () => {
      for (let at = 0; at < bytes.length;) {
        // Split the output at line boundaries if possible, so that killing a query does not leave a partial line.
        const piece = bytes.subarray(at, at + PIECE_BYTES_MAX)
        const length = piece.lastIndexOf('\n') + 1 || piece.length
        await this.#send(piece.subarray(0, length))
        at += length
      }
    }))
  }
}

/** A value of type JSON, UNION or VARIANT can contain numbers that JSON does not allow. */
const withQuotedNaN = (text: string): string =>
  text.replaceAll(/"[^"\\]*(?:\\.[^"\\]*)*"|(NaN|-?Infinity)/g, (token, name?: string) => (name ? `"${name}"` : token))
