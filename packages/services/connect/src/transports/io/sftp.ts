import { asError } from '@gregor/base'
import type { FileEntryWithStats, Stats } from 'ssh2'
import type { Config, Guard } from '../../kit/index.ts'
import { type ServerSettings, serverSettings } from '../keys.ts'
import { isSafeName, parentsOf, pathIn } from '../paths.ts'
import { type Chunks, failureOf, type FileVersion, type Listing, type Transport } from '../transport.ts'
import { SftpSession } from './sftp-session.ts'

/**
 * Every server accepts requests of this size. Several requests are sent concurrently to hide the round-trip latency.
 */
const REQUEST_BYTES = 32 << 10
const WINDOW_BYTES = 16 * REQUEST_BYTES
const status = { endOfFile: 1, noSuchFile: 2 }

const ignoring =
  (code: number) =>
  (error: unknown): undefined => {
    if ((error as { code?: unknown }).code !== code) throw error
  }
const versionOf = ({ size, mtime }: Stats): FileVersion => ({ size, modifiedMs: mtime * 1000 })
const requestOffsets = (length: number): number[] =>
  Array.from({ length: Math.ceil(length / REQUEST_BYTES) }, (_, index) => index * REQUEST_BYTES)

export class SftpTransport implements Transport {
  readonly label: string
  readonly #settings: ServerSettings
  readonly #config: Config
  readonly #guard: Guard
  #current: { readonly session: SftpSession; readonly connected: Promise<void> } | undefined

  constructor(config: Config, guard: Guard) {
    this.#settings = serverSettings(config)
    this.label = this.#settings.label
    this.#config = config
    this.#guard = guard
  }

  list(isWanted: (name: string) => boolean): Promise<Listing> {
    return this.#run('list the files', async (session) => {
      const handle = await session.call<Buffer>((sftp, done) => sftp.opendir(this.#settings.directory, done))
      const listing: Listing = { files: [], skipped: [] }
      for (;;) {
        const entries = await session
          .call<FileEntryWithStats[]>((sftp, done) => sftp.readdir(handle, done))
          .catch(ignoring(status.endOfFile))
        if (entries === undefined) break
        for (const { filename: name, attrs } of entries) {
          if (attrs.isDirectory() || !isWanted(name)) continue
          if (attrs.isFile() && isSafeName(name)) listing.files.push({ name, ...versionOf(attrs) })
          else listing.skipped.push(name)
        }
      }
      await session.call((sftp, done) => sftp.close(handle, done))
      return listing
    })
  }

  stat(path: string): Promise<FileVersion | undefined> {
    return this.#run(`look up ${path}`, async (session) => {
      const stats = await session
        .call<Stats>((sftp, done) => sftp.lstat(this.#path(path), done))
        .catch(ignoring(status.noSuchFile))
      return stats && versionOf(stats)
    })
  }

  async *read(path: string, start: number, end: number): AsyncGenerator<Buffer> {
    const session = await this.#session()
    let handle: Buffer | undefined
    try {
      const file = (handle = await session.call<Buffer>((sftp, done) => sftp.open(this.#path(path), 'r', done)))
      for (let position = start; position < end;) {
        const window = Buffer.allocUnsafe(Math.min(WINDOW_BYTES, end - position))
        const counts = await Promise.all(
          requestOffsets(window.length).map((at) =>
            session.call<number>((sftp, done) =>
              sftp.read(file, window, at, Math.min(REQUEST_BYTES, window.length - at), position + at, done)
            )
          )
        )
        // A server may return fewer bytes than requested. The responses after such a gap are discarded.
        const short = counts.findIndex((count) => count < REQUEST_BYTES)
        const length = short < 0 ? window.length : short * REQUEST_BYTES + counts[short]!
        if (length === 0) return
        position += length
        yield window.subarray(0, length)
      }
    } catch (error) {
      throw failureOf(this, `read ${path}`, error)
    } finally {
      if (handle)
        await session
          .call((sftp, done) => sftp.close(handle!, done))
          .catch((error: unknown) => session.close(asError(error)))
    }
  }

  write(path: string, chunks: Chunks): Promise<void> {
    return this.#run(`write ${path}`, async (session) => {
      await this.#makeParents(session, path)
      const handle = await session.call<Buffer>((sftp, done) => sftp.open(this.#path(path), 'w', done))
      try {
        let position = 0
        for await (const chunk of chunks) {
          for (let from = 0; from < chunk.length; from += WINDOW_BYTES) {
            const window = Buffer.from(
              chunk.buffer,
              chunk.byteOffset + from,
              Math.min(WINDOW_BYTES, chunk.length - from)
            )
            await Promise.all(
              requestOffsets(window.length).map((at) =>
                session.call((sftp, done) =>
                  sftp.write(handle, window, at, Math.min(REQUEST_BYTES, window.length - at), position + at, done)
                )
              )
            )
            position += window.length
          }
        }
        await session.call((sftp, done) => {
          try {
            sftp.ext_openssh_fsync(handle, done)
          } catch {
            // The server lacks this extension.
            done()
          }
        })
      } finally {
        await session.call((sftp, done) => sftp.close(handle, done))
      }
    })
  }

  rename(from: string, to: string): Promise<boolean> {
    return this.#run(`rename ${from} to ${to}`, async (session) => {
      // The protocol requires a rename to fail if the target exists, but some servers replace the target.
      if ((await this.stat(to)) !== undefined) return false
      await this.#makeParents(session, to)
      try {
        await session.call((sftp, done) => sftp.rename(this.#path(from), this.#path(to), done))
        return true
      } catch (error) {
        if (!session.isClosed && (await this.stat(to)) !== undefined) return false
        throw error
      }
    })
  }

  remove(path: string): Promise<void> {
    return this.#run(`delete ${path}`, (session) =>
      session.call((sftp, done) => sftp.unlink(this.#path(path), done)).catch(ignoring(status.noSuchFile))
    )
  }

  close(): void {
    this.#current?.session.close(new Error('the connector is stopping'))
  }

  #path(path: string): string {
    return pathIn(this.#settings.directory, path)
  }

  async #makeParents(session: SftpSession, path: string): Promise<void> {
    for (const parent of parentsOf(path)) {
      await session
        .call((sftp, done) => sftp.mkdir(this.#path(parent), done))
        .catch(async (error: unknown) => {
          if (session.isClosed || (await this.stat(parent)) === undefined) throw error
        })
    }
  }

  async #session(): Promise<SftpSession> {
    if (this.#current === undefined || this.#current.session.isClosed) {
      const session = new SftpSession(this.#settings)
      this.#current = { session, connected: session.connect(this.#config, this.#guard) }
    }
    const { session, connected } = this.#current
    await connected
    return session
  }

  async #run<Value>(action: string, work: (session: SftpSession) => Promise<Value>): Promise<Value> {
    const session = await this.#session()
    return work(session).catch((error: unknown) => {
      throw failureOf(this, action, error)
    })
  }
}
