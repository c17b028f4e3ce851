import type { Timer } from '@gregor/base'
import { FRAME_SIZE_BYTES, decodeResponse, encodeRequest, type Api } from '@gregor/protocol'
import type { ClientConnection, ClientWorld } from '../../types.ts'

interface Pending {
  readonly deadlineMs: number
  readonly answer: (frame: Buffer) => void
  readonly fail: () => void
}

export interface LinkRequest<Request, RequestInput, Response, ResponseInput> {
  readonly api: Api<Request, RequestInput, Response, ResponseInput>
  readonly version: number
  readonly message: RequestInput
  readonly timeoutMs: number
}

/**
 * A client's connection to one broker, opened on first use. As in real clients, a request timeout closes the
 * connection, so that a late response is not mistaken for the response to another request. All in-flight requests then
 * fail, and the next request reconnects.
 */
export class BrokerLink {
  readonly #world: ClientWorld
  readonly #nodeId: number
  readonly #clientId: string
  #connection: ClientConnection | undefined
  #pending = new Map<number, Pending>()
  #correlationId = 0
  #timer: Timer | undefined

  constructor(world: ClientWorld, nodeId: number, clientId: string) {
    this.#world = world
    this.#nodeId = nodeId
    this.#clientId = clientId
  }

  /** Calls `done` exactly once, with the response or with undefined if the outcome of the request is unknown. */
  request<Request, RequestInput, Response, ResponseInput>(
    { api, version, message, timeoutMs }: LinkRequest<Request, RequestInput, Response, ResponseInput>,
    done: (response: Response | undefined) => void
  ): void {
    const correlationId = ++this.#correlationId
    const chunks = encodeRequest(api, { correlationId, clientId: this.#clientId, version, message })
    const connection = (this.#connection ??= this.#open())
    this.#pending.set(correlationId, {
      deadlineMs: this.#world.clock.monotonicMs() + timeoutMs,
      answer: (frame) => done(decodeResponse(api, frame, version).message),
      fail: () => done(undefined)
    })
    this.#watch(timeoutMs)
    connection.send(Buffer.concat(chunks).subarray(FRAME_SIZE_BYTES))
  }

  close(): void {
    this.#connection?.close()
    this.#drop()
  }

  #open(): ClientConnection {
    const connection: ClientConnection = this.#world.connect(this.#nodeId, {
      onFrame: (frame) => {
        if (this.#connection === connection) this.#receive(frame)
      },
      onClosed: () => {
        if (this.#connection === connection) this.#drop()
      }
    })
    return connection
  }

  #receive(frame: Buffer): void {
    const correlationId = frame.readInt32BE(0)
    const pending = this.#pending.get(correlationId)
    if (pending === undefined) return
    this.#pending.delete(correlationId)
    pending.answer(frame)
  }

  #drop(): void {
    this.#connection = undefined
    this.#timer?.cancel()
    this.#timer = undefined
    const lost = this.#pending
    this.#pending = new Map()
    for (const { fail } of lost.values()) fail()
  }

  /**
   * One timer checks the deadlines of all requests. After each check, the timer is rescheduled for the earliest
   * remaining deadline.
   */
  #watch(delayMs: number): void {
    this.#timer ??= this.#world.scheduler.after(delayMs, () => {
      this.#timer = undefined
      const nowMs = this.#world.clock.monotonicMs()
      let nextMs = Infinity
      for (const { deadlineMs } of this.#pending.values()) nextMs = Math.min(nextMs, deadlineMs)
      if (nextMs <= nowMs) this.close()
      else if (nextMs < Infinity) this.#watch(Math.max(1, nextMs - nowMs))
    })
  }
}
