import { dirname } from 'node:path'
import { asError, type FileSystem, type Logger } from '@gregor/base'
import { Mutex } from '../concurrency.ts'
import { readText } from '../files/read-text.ts'

type Mark =
  /** The dir has been used to store logs. */
  | 'used'
  /** The dir was offline at some point, so its logs may have been recreated in other dirs. */
  | 'missed'
  /** The dir was in use but was later found empty, so its logs are lost. */
  | 'lost'

/**
 * Persists which log dirs have been used and which have been offline. If a log cannot be found, it may be in a missing
 * dir. If a dir has been offline, it may hold outdated copies. The broker cannot detect an outdated copy by looking at
 * one log dir alone, because the newer copy may be in a missing dir. The history is therefore stored next to the
 * metadata log, without which the broker cannot run. The file has one line per entry, such as `used /path`. An operator
 * may delete lines.
 */
export class DirHistory {
  readonly #fileSystem: FileSystem
  readonly #path: string
  #marks: ReadonlySet<string>
  readonly #writes = new Mutex()

  private constructor(fileSystem: FileSystem, path: string, marks: ReadonlySet<string>) {
    this.#fileSystem = fileSystem
    this.#path = path
    this.#marks = marks
  }

  static async load(fileSystem: FileSystem, path: string): Promise<DirHistory> {
    const text = (await readText(fileSystem, path)) ?? ''
    return new DirHistory(fileSystem, path, new Set(text.split('\n').filter((line) => line !== '')))
  }

  missed(dir: string): boolean {
    return this.#marks.has(lineOf('missed', dir))
  }

  /** Returns the log dirs that have this mark, in the order in which they were marked. */
  dirsWith(mark: Mark): string[] {
    return Array.from(this.#marks)
      .filter((line) => line.startsWith(`${mark} `))
      .map((line) => line.slice(mark.length + 1))
  }

  /** Marks log dirs as used. `isEmpty` is true if the dir contains no files at all. */
  begin(dirs: readonly { readonly path: string; readonly isEmpty: boolean }[]): Promise<void> {
    return this.#change((marks) => {
      for (const { path, isEmpty } of dirs) {
        if (isEmpty && (marks.has(lineOf('used', path)) || marks.has(lineOf('missed', path)))) {
          marks.add(lineOf('lost', path))
          marks.delete(lineOf('missed', path))
        }
        marks.add(lineOf('used', path))
      }
    })
  }

  /** Forgets dirs that contain no logs, so that an operator can safely remove them. */
  end(dirs: readonly string[]): Promise<void> {
    return this.#change((marks) => {
      for (const dir of dirs) marks.delete(lineOf('used', dir))
    })
  }

  /** Persists the fact that these dirs are offline. */
  noteMissed(dirs: readonly string[]): Promise<void> {
    return this.#change((marks) => {
      for (const dir of dirs) marks.add(lineOf('missed', dir))
    })
  }

  /**
   * Call this when all dirs are online and no log exists in more than one dir. If the call fails, the error is only
   * logged, because the failure is harmless.
   */
  forgetMissed(logger: Logger): Promise<void> {
    const changing = this.#change((marks) => {
      for (const dir of this.dirsWith('missed')) marks.delete(lineOf('missed', dir))
    })
    return changing.catch((error: unknown) => {
      logger.warn({ path: this.#path, error: asError(error) }, 'cannot clear the list of log dirs that were offline')
    })
  }

  /** Rewrites the file if `edit` changes the set of entries. Writes are serialized. */
  #change(edit: (marks: Set<string>) => void): Promise<void> {
    return this.#writes.run(async () => {
      const marks = new Set(this.#marks)
      edit(marks)
      if (textOf(marks) === textOf(this.#marks)) return
      await this.#fileSystem.makeDirectory(dirname(this.#path))
      await this.#fileSystem.replaceFile(this.#path, textOf(marks))
      this.#marks = marks
    })
  }
}

function lineOf(mark: Mark, dir: string): string {
  return `${mark} ${dir}`
}

function textOf(lines: ReadonlySet<string>): string {
  return Array.from(lines, (line) => `${line}\n`).join('')
}
