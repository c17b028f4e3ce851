import type { TaskContext } from '../../kit/index.ts'
import type { ChangeStream, Session } from './io/session.ts'
import type { Message } from './pgoutput.ts'

const SLOT_IN_USE = '55006'
const RELEASE_ATTEMPTS = 100
const RELEASE_PAUSE_MS = 100

/** A replication stream that can go on through a new connection, between two transactions. */
export class RenewableStream implements ChangeStream {
  readonly #open: () => Promise<Session>
  readonly #pause: TaskContext['pause']
  #session!: Session
  #stream!: ChangeStream
  /** Every transaction that committed before this LSN has been delivered. */
  #lsn: number
  #isInTransaction = false
  readonly #renewals: (() => void)[] = []

  private constructor(open: () => Promise<Session>, pause: TaskContext['pause'], lsn: number) {
    this.#open = open
    this.#pause = pause
    this.#lsn = lsn
  }

  static async open(open: () => Promise<Session>, pause: TaskContext['pause'], lsn: number): Promise<RenewableStream> {
    const stream = new RenewableStream(open, pause, lsn)
    await stream.#connect(0)
    return stream
  }

  /** Resolves once the remaining messages come from a new connection. That needs calls to `take`. */
  renew(): Promise<void> {
    return new Promise((resolve) => this.#renewals.push(resolve))
  }

  async take(): Promise<Message[]> {
    if (this.#renewals.length > 0 && !this.#isInTransaction) {
      const renewals = this.#renewals.splice(0)
      this.#session.close()
      await this.#connect(RELEASE_ATTEMPTS)
      for (const resolve of renewals) resolve()
    }
    const messages = await this.#stream.take()
    for (const [index, message] of messages.entries()) {
      if (message.tag === 'begin') this.#isInTransaction = true
      if (message.tag !== 'commit' && (message.tag !== 'keepalive' || this.#isInTransaction)) continue
      this.#isInTransaction = false
      this.#lsn = Math.max(this.#lsn, message.lsn)
      // The new connection sends the rest again.
      if (this.#renewals.length > 0) return messages.slice(0, index + 1)
    }
    return messages
  }

  confirm(lsn: number): void {
    this.#stream.confirm(lsn)
  }

  /** The server needs a moment to notice that the previous connection has ended. */
  async #connect(retries: number): Promise<void> {
    this.#session = await this.#open()
    try {
      this.#stream = await this.#session.replicate(this.#lsn)
    } catch (error) {
      this.#session.close()
      if (retries === 0 || (error as { code?: string }).code !== SLOT_IN_USE) throw error
      await this.#pause(RELEASE_PAUSE_MS)
      await this.#connect(retries - 1)
    }
  }
}
