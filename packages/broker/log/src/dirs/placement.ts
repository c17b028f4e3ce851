import type { LogDir } from './log-dir.ts'

/** Stands for all log dirs in `cordoned.log.dirs`. */
const ALL = '*'

/** Decides in which log dir a new log is created. */
export class Placement {
  /** `cordoned.log.dirs` (KIP-1066) */
  cordoned: readonly string[] = []
  /** The log dirs that were asked for, by name of the partition's folder. */
  readonly #wanted = new Map<string, string>()

  isCordoned(path: string): boolean {
    return this.cordoned.includes(ALL) || this.cordoned.includes(path)
  }

  /** Remembers where to create the log of a partition that is not here yet. */
  want(name: string, path: string): void {
    this.#wanted.set(name, path)
  }

  /** The partition has a log. */
  forget(name: string): void {
    this.#wanted.delete(name)
  }

  /**
   * The log dir that was asked for, or the one with the fewest logs. Cordoned ones are used only when there is no other: whoever
   * assigned the replica to this broker by hand wants it here.
   */
  choose(dirs: readonly LogDir[], name: string): LogDir | undefined {
    const wanted = this.#wanted.get(name)
    this.#wanted.delete(name)
    const open = dirs.filter(({ path }) => !this.isCordoned(path))
    const candidates = open.length > 0 ? open : dirs
    const least = candidates.reduce<LogDir | undefined>(
      (best, dir) => (best === undefined || dir.partitionCount < best.partitionCount ? dir : best),
      undefined
    )
    return candidates.find(({ path }) => path === wanted) ?? least
  }
}
