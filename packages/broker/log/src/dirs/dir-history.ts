import { dirname } from 'node:path'
import { asError, type FileSystem, type Logger } from '@gregor/base'
import { readText } from '../files/read-text.ts'

/** What is known of a log dir. */
type Mark =
  /** It was used for logs. */
  | 'used'
  /** It was offline while its logs may have been created anew in other dirs. */
  | 'missed'
  /** It was found empty after it had been used: its logs are lost. */
  | 'lost'

/**
 * Remembers across restarts which log dirs were used, and which were offline. A log that is not found may be in a dir
 * that is missing, and a dir that was offline may hold outdated copies. No log dir can tell this by itself, since the
 * newer copy may be in one that is missing now. The history is therefore kept beside the metadata log, without which the
 * broker never runs. The file has a line for each mark, such as `used /path`, which an operator may delete.
 */
export class DirHistory {
  readonly #fileSystem: FileSystem
  readonly #path: string
  #marks: ReadonlySet<string>
  #writing: Promise<void> = Promise.resolve()

  private constructor(fileSystem: FileSystem, path: string, marks: ReadonlySet<string>) {
    this.#fileSystem = fileSystem
    this.#path = path
    this.#marks = marks
  }

  /** Reads the history that earlier processes wrote. */
  static async load(fileSystem: FileSystem, path: string): Promise<DirHistory> {
    return new DirHistory(fileSystem, path, new Set(await readLines(fileSystem, path)))
  }

  missed(dir: string): boolean {
    return this.#marks.has(lineOf('missed', dir))
  }

  /** Log dirs with this mark, oldest mark first. */
  dirsWith(mark: Mark): string[] {
    return Array.from(this.#marks)
      .filter((line) => line.startsWith(`${mark} `))
      .map((line) => line.slice(mark.length + 1))
  }

  /** Marks log dirs as used. `isEmpty`: nothing at all is in the dir. */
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

  /** Forgets dirs that have no log: nothing is lost with them, and an operator may take them away. */
  end(dirs: readonly string[]): Promise<void> {
    return this.#change((marks) => {
      for (const dir of dirs) marks.delete(lineOf('used', dir))
    })
  }

  /** Resolves when it is durable that these dirs are offline from now on. */
  noteMissed(dirs: readonly string[]): Promise<void> {
    return this.#change((marks) => {
      for (const dir of dirs) marks.add(lineOf('missed', dir))
    })
  }

  /**
   * To be called when all log dirs are online and no log has two copies. Never rejects: an outdated mark does little
   * harm.
   */
  forgetMissed(logger: Logger): Promise<void> {
    const changing = this.#change((marks) => {
      for (const dir of this.dirsWith('missed')) marks.delete(lineOf('missed', dir))
    })
    return changing.catch((error: unknown) => {
      logger.warn({ path: this.#path, error: asError(error) }, 'cannot clear the record of which log dirs were offline')
    })
  }

  /** Writes the whole file, one write at a time, and only when something changed. */
  #change(edit: (marks: Set<string>) => void): Promise<void> {
    const change = async (): Promise<void> => {
      const marks = new Set(this.#marks)
      edit(marks)
      if (textOf(marks) === textOf(this.#marks)) return
      await this.#fileSystem.makeDirectory(dirname(this.#path))
      await this.#fileSystem.replaceFile(this.#path, textOf(marks))
      this.#marks = marks
    }
    const changing = this.#writing.then(change)
    this.#writing = changing.catch(() => undefined)
    return changing
  }
}

function lineOf(mark: Mark, dir: string): string {
  return `${mark} ${dir}`
}

function textOf(lines: ReadonlySet<string>): string {
  return Array.from(lines, (line) => `${line}\n`).join('')
}

async function readLines(fileSystem: FileSystem, path: string): Promise<string[]> {
  const text = (await readText(fileSystem, path)) ?? ''
  return text.split('\n').filter((line) => line !== '')
}
