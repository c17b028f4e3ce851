import { constants } from 'node:fs'
import { link, lstat, mkdir, open, readdir, rename, unlink, writeFile } from 'node:fs/promises'
import { basename, dirname } from 'node:path'
import type { Guard } from '../../kit/index.ts'
import { isSafeName, parentsOf, pathIn } from '../paths.ts'
import type { Chunks, FileVersion, Listing, Transport } from '../transport.ts'

const CHUNK_BYTES = 256 << 10
const codeOf = (error: unknown): string => (error as NodeJS.ErrnoException).code ?? ''

/** Returns a rejection handler that turns one error code into undefined. */
const ignoring =
  (code: string) =>
  (error: unknown): undefined => {
    if (codeOf(error) !== code) throw error
  }

async function versionOf(file: string): Promise<FileVersion | undefined> {
  const stats = await lstat(file).catch(ignoring('ENOENT'))
  return stats && { size: stats.size, modifiedMs: Math.floor(stats.mtimeMs) }
}

async function syncDirectory(directory: string): Promise<void> {
  const handle = await open(directory, 'r')
  try {
    // Some network file systems cannot sync a directory.
    await handle.sync().catch(ignoring('EINVAL'))
  } finally {
    await handle.close()
  }
}

/** Links are resolved again for each operation, because other users can change the directory at any time. */
export class LocalTransport implements Transport {
  readonly label: string
  readonly #guard: Guard

  constructor(directory: string, guard: Guard) {
    this.label = directory
    this.#guard = guard
  }

  async list(isWanted: (name: string) => boolean): Promise<Listing> {
    const directory = await this.#guard.path(this.label)
    const entries = await readdir(directory, { withFileTypes: true }).catch(ignoring('ENOENT'))
    if (entries === undefined)
      throw new Error(`The directory ${this.label} does not exist on this broker. Create it first.`)
    const listing: Listing = { files: [], skipped: [] }
    const names: string[] = []
    for (const entry of entries.filter((other) => !other.isDirectory() && isWanted(other.name)))
      (entry.isFile() && isSafeName(entry.name) ? names : listing.skipped).push(entry.name)
    for (let at = 0; at < names.length; at += 256) {
      const group = names.slice(at, at + 256)
      const versions = await Promise.all(group.map((name) => versionOf(pathIn(directory, name))))
      listing.files.push(...versions.flatMap((version, index) => (version ? { name: group[index]!, ...version } : [])))
    }
    return listing
  }

  async stat(path: string): Promise<FileVersion | undefined> {
    return versionOf(await this.#resolve(path))
  }

  async *read(path: string, start: number, end: number): AsyncGenerator<Buffer> {
    // Without O_NONBLOCK, opening a named pipe would block one of Node's threads.
    const handle = await open(
      await this.#resolve(path),
      constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK
    )
    try {
      for (let position = start; position < end;) {
        const buffer = Buffer.allocUnsafe(Math.min(CHUNK_BYTES, end - position))
        const { bytesRead } = await handle.read(buffer, 0, buffer.length, position)
        if (bytesRead === 0) return
        position += bytesRead
        yield buffer.subarray(0, bytesRead)
      }
    } finally {
      await handle.close()
    }
  }

  async write(path: string, chunks: Chunks): Promise<void> {
    await this.#makeParents(path)
    const file = await this.#resolve(path)
    // Truncating an existing file would also change the content of its other hard links.
    await unlink(file).catch(ignoring('ENOENT'))
    const handle = await open(file, 'wx')
    try {
      await writeFile(handle, chunks)
      await handle.sync()
    } finally {
      await handle.close()
    }
  }

  async rename(from: string, to: string): Promise<boolean> {
    await this.#makeParents(to)
    const [source, target] = [await this.#resolve(from), await this.#resolve(to)]
    try {
      // Unlike a rename, creating a hard link fails if the target exists.
      await link(source, target)
    } catch (error) {
      if ((await versionOf(target)) !== undefined) return false
      // Some file systems do not support hard links, and Linux forbids them for files owned by other users.
      if (!['EPERM', 'ENOTSUP', 'ENOSYS'].includes(codeOf(error))) throw error
      await rename(source, target)
      await syncDirectory(dirname(target))
      return true
    }
    await syncDirectory(dirname(target))
    await unlink(source)
      .catch(ignoring('ENOENT'))
      .catch(async (error: unknown) => {
        await unlink(target)
        throw error
      })
    return true
  }

  async remove(path: string): Promise<void> {
    await unlink(await this.#resolve(path)).catch(ignoring('ENOENT'))
  }

  close(): void {}

  /** Resolves symbolic links in the parent directories. If the file itself is a link, it is never followed. */
  async #resolve(path: string): Promise<string> {
    const directory = await this.#guard.path(this.label)
    const file = pathIn(directory, path)
    if (!path.includes('/')) return file
    const parent = await this.#guard.path(dirname(file))
    if (!`${parent}/`.startsWith(directory.replace(/\/?$/, '/')))
      throw new Error(
        `${dirname(file)} is a symbolic link that points outside the directory ${this.label}. Replace it with a directory.`
      )
    return pathIn(parent, basename(file))
  }

  async #makeParents(path: string): Promise<void> {
    for (const parent of parentsOf(path)) {
      const directory = await this.#resolve(parent)
      await mkdir(directory).then(() => syncDirectory(dirname(directory)), ignoring('EEXIST'))
    }
  }
}
