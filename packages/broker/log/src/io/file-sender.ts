import { readSync } from 'node:fs'
import type { SocketDescriptor } from '@gregor/base'
import { fileSystemType } from './file-system-type.ts'
import { type Libc, withLibc } from './libc.ts'
import type { PageCacheProbe } from './page-cache.ts'

/** From fcntl(2) and open(2). */
const [F_SETFL, O_NOATIME] = [4, 0o1_000_000]

/** Sends a file's cached pages with sendfile(2). The call runs on the event loop, so it must never wait for the disk. */
export class FileSender {
  /** Undefined once the file has been closed, because the descriptor may have been reused for another file. */
  #descriptor: number | undefined
  readonly #pages: PageCacheProbe
  #isSupported: Promise<boolean> | undefined

  constructor(descriptor: number, pages: PageCacheProbe) {
    this.#descriptor = descriptor
    this.#pages = pages
  }

  async isSendable(position: number, length: number): Promise<boolean> {
    const isSupported = await (this.#isSupported ??= this.#prepare())
    return isSupported && this.#pages.isCached(position, length) === true
  }

  /** For a few bytes, handing the read to the thread pool would cost much more than the read itself. */
  readSendable(target: Uint8Array, position: number): number {
    try {
      return this.#descriptor === undefined ? 0 : readSync(this.#descriptor, target, 0, target.length, position)
    } catch {
      // The caller falls back to an ordinary read, which reports the error.
      return 0
    }
  }

  async sendTo(socket: SocketDescriptor, position: number, length: number): Promise<number> {
    if (!(await this.isSendable(position, length))) return 0
    const target = socket()
    if (target === undefined) return 0
    const at = BigInt64Array.of(BigInt(position))
    const sent = this.#withFile(({ functions }, file) => functions.sendfile(target, file, at, BigInt(length)))
    return Math.max(0, Number(sent ?? 0))
  }

  close(): void {
    this.#descriptor = undefined
  }

  async #prepare(): Promise<boolean> {
    // On other file systems, even a read of cached pages may block. For example, XFS blocks reads during a write.
    if ((await fileSystemType(`/proc/self/fd/${this.#descriptor}`)) !== 'ext4') return false
    // Updating the file's access time could block on the file system's journal.
    return this.#withFile(({ functions }, file) => functions.fcntl(file, F_SETFL, O_NOATIME)) === 0
  }

  #withFile<Value>(work: (libc: Libc, file: number) => Value): Value | undefined {
    const file = this.#descriptor
    return file === undefined ? undefined : withLibc((libc) => work(libc, file))
  }
}
