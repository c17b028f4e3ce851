import { appendFileSync, chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, join } from 'node:path'
import { asError } from '@gregor/base'

export const HISTORY_MAX = 1000
/** Statements may contain personal data. */
const PRIVATE = 0o600

export const historyFile = (): string =>
  join(process.env['XDG_STATE_HOME'] || join(homedir(), '.local', 'state'), 'gregor', 'sql-history')

/**
 * The statements entered at the prompt, stored in a file with one statement per line. Several prompts may append to the
 * file at once.
 */
export class SqlHistory {
  /** The newest entry comes first. */
  readonly entries: string[] = []
  readonly #warn: (line: string) => void
  #file: string | undefined

  constructor(file: string, warn: (line: string) => void) {
    this.#file = file
    this.#warn = warn
    this.#useFile(() => {
      if (!existsSync(file)) return
      const lines = readFileSync(file, 'utf8').split('\n').filter(Boolean)
      const kept = lines.slice(-HISTORY_MAX)
      this.entries.push(...kept.toReversed())
      if (lines.length > 2 * HISTORY_MAX) writeFileSync(file, `${kept.join('\n')}\n`)
      chmodSync(file, PRIVATE)
    })
  }

  /** An entry is skipped if it has a line break inside a string, because the line editor cannot show it. */
  add(entry: string): void {
    if (entry === '' || entry === this.entries[0] || /[\r\n]/.test(entry)) return
    this.entries.unshift(entry)
    this.entries.splice(HISTORY_MAX)
    this.#useFile((file) => {
      mkdirSync(dirname(file), { recursive: true, mode: 0o700 })
      appendFileSync(file, `${entry}\n`, { mode: PRIVATE })
    })
  }

  /**
   * The prompt still works if the history file is unavailable, for example in a container with a read-only file system.
   */
  #useFile(use: (file: string) => void): void {
    try {
      if (this.#file !== undefined) use(this.#file)
    } catch (error) {
      this.#file = undefined
      this.#warn(`warning: the history is not saved: ${asError(error).message}`)
    }
  }
}
