import { basename, dirname, join } from 'node:path'
import { type FileSystem, type Logger, type Random, randomUuid } from '@gregor/base'
import {
  aliasDirectory,
  CASE_PROBE_FILE,
  parseAliasDirectory,
  parsePartitionDirectory,
  strayDirectory
} from '../layout.ts'

interface CaseAliasesOptions {
  readonly fileSystem: FileSystem
  readonly random: Random
  readonly logger: Logger
}

/** A disk that ignores case either preserves the spelling of a name, or loses it as some network shares do. */
type CaseHandling = 'distinguishes' | 'preserves' | 'loses'

/** Two partition directories with the same folded path are one directory on a disk that ignores case. */
const folded = (path: string): string => join(dirname(path), basename(path).toLowerCase())

/**
 * Keeps the partitions of topics such as `orders` and `Orders` apart on a disk that ignores case. The directory that
 * comes second is stored under an alias. The layers above, the checkpoints and the journal use only the usual names.
 * A disk that distinguishes case never gets an alias.
 */
export class CaseAliases {
  readonly fileSystem: FileSystem
  readonly #options: CaseAliasesOptions
  readonly #logDirs = new Set<string>()
  /** The path of each partition directory that is stored under its usual name, by folded path. */
  readonly #holders = new Map<string, string>()
  /** The path on disk, by usual path. An entry outlives its directory, so that a late operation misses the holder. */
  readonly #aliases = new Map<string, string>()
  /** A log dir is probed only once the answer matters. */
  readonly #probes = new Map<string, Promise<CaseHandling>>()

  constructor(options: CaseAliasesOptions) {
    this.#options = options
    const inner = options.fileSystem
    this.fileSystem = {
      open: (path, mode) => inner.open(this.onDisk(path), mode),
      readFile: (path) => inner.readFile(this.onDisk(path)),
      replaceFile: (path, content) => inner.replaceFile(this.onDisk(path), content),
      remove: (path) => inner.remove(this.onDisk(path)),
      list: (path) => inner.list(this.onDisk(path)),
      stat: (path) => inner.stat(this.onDisk(path)),
      syncDirectory: (path) => inner.syncDirectory(this.onDisk(path)),
      freeBytes: (path) => inner.freeBytes(this.onDisk(path)),
      diskSize: (path) => inner.diskSize(this.onDisk(path)),
      makeDirectory: async (path) => inner.makeDirectory(await this.#place(path)),
      rename: async (from, to) => {
        await inner.rename(this.onDisk(from), await this.#place(to))
        this.#release(from)
      },
      removeDirectory: async (path) => {
        await inner.removeDirectory(this.onDisk(path))
        this.#release(path)
      }
    }
  }

  /** Returns where a partition directory or one of its files is stored. Any other path is returned unchanged. */
  onDisk(path: string): string {
    if (this.#aliases.size === 0) return path
    const directory = this.#aliases.get(dirname(path))
    return directory === undefined ? (this.#aliases.get(path) ?? path) : join(directory, basename(path))
  }

  /**
   * Returns the usual names of the partition directories in a log dir, and renames each alias that is no longer needed.
   * Call this before using the log dir.
   */
  async listPartitions(dir: string): Promise<string[]> {
    const { fileSystem, random } = this.#options
    this.#logDirs.add(join(dir, '.'))
    const listed = await fileSystem.list(dir)
    const names = new Set(listed.filter((name) => parsePartitionDirectory(name) !== undefined))
    for (const name of names) this.#holders.set(folded(join(dir, name)), join(dir, name))
    for (const entry of listed) {
      const name = parseAliasDirectory(entry)
      if (name === undefined) continue
      // Release 0.3.0 does not see an alias, so a directory that it has created since is the newer one.
      const path = names.has(name) ? join(dir, strayDirectory(name, randomUuid(random))) : join(dir, name)
      if ((await this.#place(path)) === path) await this.#rename(join(dir, entry), path)
      names.add(name)
    }
    return [...names]
  }

  /** Decides where to store a file or directory that is about to get the name `path`. */
  async #place(path: string): Promise<string> {
    const [dir, name] = [dirname(path), basename(path)]
    if (!this.#logDirs.has(dir) || parsePartitionDirectory(name) === undefined) return this.onDisk(path)
    const isTaken = (): boolean => (this.#holders.get(folded(path)) ?? path) !== path
    const hasCapitals = folded(path) !== path
    const disk = hasCapitals || isTaken() ? await this.#handlingOf(dir) : undefined
    if ((disk === 'preserves' && isTaken()) || (disk === 'loses' && hasCapitals)) return this.#alias(path)
    this.#holders.set(folded(path), path)
    this.#aliases.delete(path)
    return path
  }

  #alias(path: string): string {
    const [dir, name] = [dirname(path), basename(path)]
    const alias = aliasDirectory(name)
    if (alias === undefined) {
      throw new Error(
        `${name} cannot be kept apart from other topics in ${dir}, because the disk ignores case and the name is too long for an alias. Use a topic name that is shorter, or that differs from the others in more than case`
      )
    }
    const folder = join(dir, alias)
    this.#options.logger.info({ partition: name, folder }, 'the disk ignores case, so a log is stored under an alias')
    this.#aliases.set(path, folder)
    return folder
  }

  #release(path: string): void {
    if (this.#holders.get(folded(path)) === path) this.#holders.delete(folded(path))
  }

  #handlingOf(dir: string): Promise<CaseHandling> {
    const probe =
      this.#probes.get(dir) ??
      this.#probe(dir).catch((error: unknown) => {
        this.#probes.delete(dir)
        throw error
      })
    this.#probes.set(dir, probe)
    return probe
  }

  async #probe(dir: string): Promise<CaseHandling> {
    const { fileSystem } = this.#options
    await fileSystem.replaceFile(join(dir, CASE_PROBE_FILE), '')
    const ignoresCase = (await fileSystem.stat(join(dir, CASE_PROBE_FILE.toLowerCase()))) !== undefined
    const isPreserved = (await fileSystem.list(dir)).includes(CASE_PROBE_FILE)
    await fileSystem.remove(join(dir, CASE_PROBE_FILE))
    if (!ignoresCase) return 'distinguishes'
    return isPreserved ? 'preserves' : 'loses'
  }

  async #rename(from: string, to: string): Promise<void> {
    await this.#options.fileSystem.rename(from, to)
    await this.#options.fileSystem.syncDirectory(dirname(to))
  }
}
