import type { Clock } from '@gregor/base'
import type { Config } from '../../kit/index.ts'
import type { FileEntry } from '../../transports/index.ts'
import { isSameVersion } from './progress.ts'

const [POLLS, DEFAULT_MS_MIN, DEFAULT_MS_MAX] = [12, 10_000, 60_000]

export const quietMsOf = (config: Config): number =>
  Number(
    config.optional('file.quiet.ms') ||
      Math.min(Math.max(POLLS * config.number('poll.interval.ms'), DEFAULT_MS_MIN), DEFAULT_MS_MAX)
  )

/**
 * Tells how long the listed files have stayed the same, which is the only sign that an upload has ended. It does not
 * use their modification times, because a server's clock may be wrong.
 */
export class QuietFiles {
  readonly #clock: Clock
  readonly #quietMs: number
  #seen = new Map<string, { readonly file: FileEntry; readonly sinceMs: number; isStable: boolean; isCut: boolean }>()
  #listedMs = 0

  constructor(clock: Clock, quietMs: number) {
    this.#clock = clock
    this.#quietMs = quietMs
  }

  list(files: readonly FileEntry[]): void {
    const earlier = this.#seen
    this.#listedMs = this.#clock.monotonicMs()
    this.#seen = new Map()
    for (const file of files) {
      const seen = earlier.get(file.name)
      const isStable = isSameVersion(seen?.file, file)
      this.#seen.set(file.name, { file, sinceMs: this.#listedMs, isCut: false, ...(isStable && seen), isStable })
    }
  }

  has(name: string): boolean {
    return this.#seen.has(name)
  }

  remove(name: string): void {
    this.#seen.delete(name)
  }

  /** Whether the file was the same in the last two listings. */
  isStable(name: string): boolean {
    return this.#seen.get(name)?.isStable === true
  }

  isQuiet(name: string): boolean {
    return this.#listedMs - (this.#seen.get(name)?.sinceMs ?? Infinity) >= this.#quietMs
  }

  /** Remembers that this version of the file ends where more may follow, so that it is not transferred at each poll. */
  noteCut(name: string): void {
    this.#seen.get(name)!.isCut = true
  }

  isCut(name: string): boolean {
    return this.#seen.get(name)?.isCut === true
  }
}
