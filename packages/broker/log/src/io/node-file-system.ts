import fs from 'node:fs'
import * as fsPromises from 'node:fs/promises'
import { dirname } from 'node:path'
import type { FileHandle, FileSystem } from '@gregor/base'
import { Coalesced } from '../concurrency.ts'
import { ignoreMissing } from '../errors.ts'
import { syncAfterWrites } from '../files/wrap-files.ts'
import { readSome, settled, writeSome } from './descriptor-calls.ts'
import { DirectReader } from './direct-reader.ts'
import { DirectWriter } from './direct-writer.ts'
import { diskSpace } from './disk-space.ts'
import { FileSender } from './file-sender.ts'
import { copyOnWrite } from './own-copy.ts'
import { PageCacheProbe } from './page-cache.ts'

/** Maximum number of buffers per writev call (IOV_MAX on Linux and macOS). */
const VECTOR_MAX = 1024

/**
 * Whether a write with O_DSYNC is durable. Windows has no such flag. On macOS the flag leaves the data in the drive's
 * cache. Only F_FULLFSYNC flushes that cache, and Node's `fdatasync` uses F_FULLFSYNC.
 */
const hasDurableFlag = (): boolean => process.platform !== 'win32' && process.platform !== 'darwin'

const CREATE_FLAGS = fs.constants.O_RDWR | fs.constants.O_CREAT

const openFlags = { read: 'r', write: 'r+', create: CREATE_FLAGS, durable: CREATE_FLAGS | fs.constants.O_DSYNC }

/** Uses raw file descriptors and callbacks, which halves the cost of an operation compared with Node's FileHandle. */
export const nodeFileSystem: FileSystem = {
  async open(path, mode) {
    if (mode === 'durable' && !hasDurableFlag()) return syncAfterWrites(await nodeFileSystem.open(path, 'create'))
    const descriptor = await opened(path, openFlags[mode])
    const file = nodeFileHandle(descriptor)
    const reopen = async (): Promise<FileHandle> => nodeFileHandle(await opened(path, openFlags[mode]))
    return mode !== 'read' && (await isShared(descriptor)) ? copyOnWrite(file, path, reopen) : file
  },

  readFile: (path) => settled((done) => fs.readFile(path, done)),

  async replaceFile(path, content) {
    const temporary = `${path}.tmp`
    const file = nodeFileHandle(await opened(temporary, 'w'))
    try {
      await file.write([typeof content === 'string' ? Buffer.from(content) : content], 0)
      await file.sync()
    } finally {
      await file.close()
    }
    await fsPromises.rename(temporary, path)
    await syncDirectory(dirname(path))
  },

  rename: (from, to) => fsPromises.rename(from, to),

  remove: (path) => fsPromises.rm(path, { force: true }),

  async removeDirectory(path) {
    try {
      // For an empty directory, `rm` makes four times as many system calls as `rmdir`.
      await settled((done) => fs.rmdir(path, done))
    } catch {
      await fsPromises.rm(path, { recursive: true, force: true })
    }
  },

  async makeDirectory(path) {
    const first = await fsPromises.mkdir(path, { recursive: true })
    if (first === undefined) return
    for (let made = path; made.length >= first.length; made = dirname(made)) await syncDirectory(dirname(made))
  },

  freeBytes: async (path) => (await diskSpace(path)).freeBytes,

  diskSize: (path) => diskSpace(path),

  async list(path) {
    return (await fsPromises.readdir(path)).sort()
  },

  async stat(path) {
    const found = await ignoreMissing(fsPromises.stat(path))
    return found && { size: found.size, folder: found.isDirectory(), modifiedMs: found.mtimeMs }
  },

  syncDirectory
}

/** The directory syncs that are running or pending. */
const directorySyncs = new Map<string, { readonly sync: Coalesced; users: number }>()

/** Syncs a directory. Concurrent callers share a sync, so that thousands of new logs need only a few syncs. */
async function syncDirectory(path: string): Promise<void> {
  const shared = directorySyncs.get(path) ?? { sync: new Coalesced(() => syncDirectoryNow(path)), users: 0 }
  directorySyncs.set(path, shared)
  shared.users++
  try {
    await shared.sync.run()
  } finally {
    shared.users--
    if (shared.users === 0) directorySyncs.delete(path)
  }
}

/** On Windows, a directory cannot be opened and does not need to be synced. */
async function syncDirectoryNow(path: string): Promise<void> {
  if (process.platform === 'win32') return
  const descriptor = await opened(path, 'r')
  try {
    await settled((done) => fs.fsync(descriptor, done))
  } finally {
    await settled((done) => fs.close(descriptor, done))
  }
}

function opened(path: string, flags: string | number): Promise<number> {
  return settled((done) => fs.open(path, flags, 0o644, done))
}

/**
 * Whether the file has another hard link. Returns true if the check fails, which is safe because the check is repeated
 * before a write.
 */
function isShared(descriptor: number): Promise<boolean> {
  return new Promise((resolve) => {
    fs.fstat(descriptor, (error, found) => resolve(error !== null || found.nlink > 1))
  })
}

function nodeFileHandle(descriptor: number): FileHandle {
  let reader: DirectReader | undefined
  let writer: DirectWriter | undefined
  const pages = new PageCacheProbe(descriptor)
  const sender = new FileSender(descriptor, pages)
  const write = async (chunks: readonly Uint8Array[], position: number): Promise<void> => {
    let at = position
    let rest = dropWritten(chunks, 0)
    while (rest.length > 0) {
      const written = await writeSome(descriptor, rest.length > VECTOR_MAX ? rest.slice(0, VECTOR_MAX) : rest, at)
      at += written
      rest = dropWritten(rest, written)
    }
  }
  return {
    async read(target, position, hint) {
      let filled = 0
      if (hint !== undefined) filled = await (reader ??= new DirectReader(descriptor, pages)).read(target, position)
      while (filled < target.length) {
        const count = await readSome(descriptor, target, filled, position + filled)
        if (count === 0) break
        filled += count
      }
      return filled
    },

    write(chunks, position, hint) {
      if (hint !== undefined) return (writer ??= new DirectWriter(descriptor, write)).write(chunks, position)
      writer?.forgetLastBlock()
      return write(chunks, position)
    },

    truncate(size) {
      writer?.forgetLastBlock()
      return settled((done) => fs.ftruncate(descriptor, size, done))
    },

    sync: () => settled((done) => fs.fdatasync(descriptor, done)),
    isSendable: (position, length) => sender.isSendable(position, length),
    readSendable: async (target, position) => sender.readSendable(target, position),
    sendTo: (socket, position, length) => sender.sendTo(socket, position, length),
    async close() {
      sender.close()
      pages.close()
      reader?.close()
      writer?.close()
      await settled((done) => fs.close(descriptor, done))
    },
    size: async () => (await settled<fs.Stats>((done) => fs.fstat(descriptor, done))).size
  }
}

/** Returns the part of `chunks` that follows the first `written` bytes. This is needed after a partial write. */
function dropWritten(chunks: readonly Uint8Array[], written: number): Uint8Array[] {
  let left = written
  let index = 0
  while (index < chunks.length && left >= chunks[index]!.length) left -= chunks[index++]!.length
  const rest = chunks.slice(index)
  if (left > 0) rest[0] = rest[0]!.subarray(left)
  return rest
}
