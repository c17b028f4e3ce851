import type { LogDir } from './log-dir.ts'

/** The wildcard for all log dirs in `cordoned.log.dirs`. */
const ALL = '*'

/** Chooses the log dir for a new log. */
export class Placement {
  /** `cordoned.log.dirs` (KIP-1066) */
  cordoned: readonly string[] = []
  /** The requested log dirs, by partition directory name. */
  readonly #wanted = new Map<string, string>()

  isCordoned(path: string): boolean {
    return this.cordoned.includes(ALL) || this.cordoned.includes(path)
  }

  /** Remembers where to create the log of a partition that is not on this broker yet. */
  want(name: string, path: string): void {
    this.#wanted.set(name, path)
  }

  /** Forgets the requested dir once the partition has a log. */
  forget(name: string): void {
    this.#wanted.delete(name)
  }

  /**
   * Picks the requested dir, or else the least used one. A cordoned dir is a last resort, and is used only for a
   * replica that was assigned manually.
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
