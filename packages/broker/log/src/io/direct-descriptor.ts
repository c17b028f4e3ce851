import fs from 'node:fs'

/** These descriptors are part of the broker's reserve. The limit also bounds the memory for stages. */
export const OPEN_MAX = 16
/** At most half of the descriptors may be idle, so that other files can still get one. */
export const IDLE_MAX = OPEN_MAX / 2
const IDLE_MS = 50

let openCount = 0

/** A second descriptor for using an open file with O_DIRECT. It stays open between closely spaced reads or writes. */
export class DirectDescriptor {
  readonly #path: string
  readonly #flags: number
  #idle: number | undefined
  #timer: NodeJS.Timeout | undefined
  #isClosed = false

  constructor(path: string, mode: 'read' | 'write') {
    this.#path = path
    this.#flags = (mode === 'read' ? fs.constants.O_RDONLY : fs.constants.O_WRONLY) | fs.constants.O_DIRECT
  }

  /** Returns undefined if no descriptor is available. Otherwise, the caller must pass the result to `release`. */
  acquire(): number | undefined {
    const idle = this.#idle
    this.#idle = undefined
    if (idle !== undefined || this.#isClosed || openCount >= OPEN_MAX) return idle
    try {
      // The file is already open, so opening it again does not wait for the disk.
      const descriptor = fs.openSync(this.#path, this.#flags)
      openCount++
      return descriptor
    } catch {
      return undefined
    }
  }

  release(descriptor: number): void {
    this.#closeIdle()
    this.#idle = descriptor
    if (this.#isClosed || openCount > IDLE_MAX) this.#closeIdle()
    else this.#timer = this.#timer?.refresh() ?? setTimeout(() => this.#closeIdle(), IDLE_MS).unref()
  }

  /** A descriptor that is in use is closed when it is released. */
  close(): void {
    this.#isClosed = true
    clearTimeout(this.#timer)
    this.#closeIdle()
  }

  #closeIdle(): void {
    // Closing may wait for the disk, for example on XFS. The writer's sync reports any write error.
    if (this.#idle !== undefined) fs.close(this.#idle, () => openCount--)
    this.#idle = undefined
  }
}
