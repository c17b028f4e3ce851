import type { Clock, Lease, Scheduler, Timer } from '@gregor/base'
import type { ConnectionMemory } from '../memory/connection-memory.ts'
import { CloseConnection, type ClientConnection } from './request-context.ts'
import type { PreparedRequest, RequestOrigin, RequestServer, ResponseFrame } from './dispatcher.ts'

/** A request that has started. Its response is sent after all earlier responses. */
interface Slot {
  readonly request: PreparedRequest
  /** The size of the request. The request stays in memory at least until it completes. */
  readonly bytes: number
  /** How many of these bytes are reserved in the broker's memory. */
  readonly reservedBytes: number
  /** Set if the request is in a pooled buffer. */
  readonly lease: Lease | undefined
  done: boolean
  response: ResponseFrame
}

export interface PipelineEffects {
  /** Sends one complete response. Calls `onSent` when the chunks are no longer needed and can be reused. */
  send(response: readonly Buffer[], onSent?: () => void): void
  /** `why` completes the sentence "The client …", or is undefined if the reason has already been logged. */
  close(why: string | undefined): void
  /** Signals that the pipeline can take another frame. */
  ready(): void
}

/**
 * Starts and completes a connection's requests in order. Requests run one at a time, which is what clients expect. Only
 * requests for a pipelined API may overlap. The pipeline stops accepting frames when `requestsMax` requests or
 * `bytesMax` bytes are in flight, or when a request must wait for earlier ones. The socket is not read during that
 * time.
 */
export class RequestPipeline {
  /** True once a pipelined request has been taken. */
  hasProduced = false
  private readonly dispatcher: RequestServer
  private readonly effects: PipelineEffects
  private readonly origin: RequestOrigin
  private readonly requestsMax: number
  private readonly bytesMax: number
  private readonly memory: ConnectionMemory
  private bytes = 0
  private readonly slots: Slot[] = []
  private readonly goneTasks = new Set<() => void>()
  /** A request that will start once all earlier requests have completed. */
  private held: Slot | undefined
  /** True if every request that has started is for a pipelined API. */
  private pipelined = true
  private closed = false
  private readonly clock: Clock
  private readonly scheduler: Scheduler
  private pauseTimer: Timer | undefined
  private pauseEndMs = -Infinity

  constructor(options: {
    dispatcher: RequestServer
    connection: ClientConnection
    memory: ConnectionMemory
    requestsMax: number
    bytesMax: number
    effects: PipelineEffects
    clock: Clock
    scheduler: Scheduler
  }) {
    this.dispatcher = options.dispatcher
    this.effects = options.effects
    this.requestsMax = options.requestsMax
    this.bytesMax = options.bytesMax
    this.memory = options.memory
    this.clock = options.clock
    this.scheduler = options.scheduler
    this.origin = {
      connection: options.connection,
      memory: options.memory,
      onGone: (task) => {
        this.goneTasks.add(task)
        return () => this.goneTasks.delete(task)
      },
      pause: (delayMs) => this.pause(delayMs)
    }
  }

  get takes(): boolean {
    const space = this.slots.length < this.requestsMax && this.bytes < this.bytesMax && !this.memory.isWaitingForLists
    return !this.closed && this.held === undefined && this.pipelined && space && this.pauseTimer === undefined
  }

  /** The time at which the latest pause ends. The client is not considered idle before that time. */
  get pausedUntilMs(): number {
    return this.pauseEndMs
  }

  get idle(): boolean {
    return this.slots.length === 0 && this.held === undefined
  }

  /** Whether pipelined requests are in progress. Unlike other requests, they continue after `abort`. */
  get isProducing(): boolean {
    return this.pipelined && this.slots.length > 0
  }

  /** Whether a request is in progress that ends with its connection, such as a fetch that waits for records. */
  get isServing(): boolean {
    return !this.pipelined && this.slots.length > 0
  }

  /** The current load: the number of queued requests, the number of queued responses, and the total request size. */
  get load(): { readonly requestsQueued: number; readonly responsesQueued: number; readonly bytes: number } {
    const { held } = this
    const responsesQueued = this.slots.reduce((sum, { done }) => sum + (done ? 1 : 0), 0)
    return { requestsQueued: held === undefined ? 0 : 1, responsesQueued, bytes: this.bytes + (held?.bytes ?? 0) }
  }

  /** When the request completes, `reservedBytes` are released from the broker's memory. */
  take(frame: Buffer, reservedBytes = 0, lease?: Lease): void {
    const request = this.dispatcher.prepare(frame, this.origin)
    const slot = { request, bytes: frame.length, reservedBytes, lease, done: false, response: undefined }
    this.hasProduced ||= request.pipelined
    if (this.slots.length === 0 || request.pipelined) this.start(slot)
    else this.held = slot
  }

  readonly resume = (): void => {
    if (this.pauseTimer === undefined) return
    this.pauseTimer.cancel()
    this.pauseTimer = undefined
    this.pauseEndMs = Math.min(this.pauseEndMs, this.clock.monotonicMs())
    this.proceed()
  }

  /** Called when the connection has closed. Handlers stop waiting, and nothing more is sent. */
  abort(): void {
    if (this.closed) return
    this.closed = true
    this.held = undefined
    this.pauseTimer?.cancel()
    const tasks = [...this.goneTasks]
    this.goneTasks.clear()
    for (const task of tasks) task()
  }

  private start(slot: Slot): void {
    const { request, bytes } = slot
    this.slots.push(slot)
    this.bytes += bytes
    this.pipelined = request.pipelined
    if (request.pipelined) this.memory.beginAppend()
    try {
      const response = request.run()
      if (response instanceof Promise)
        response.then(
          (later) => this.settle(slot, later),
          (error: unknown) => this.fail(slot, error)
        )
      else this.settle(slot, response)
    } catch (error) {
      this.fail(slot, error)
    }
  }

  private settle(slot: Slot, response: ResponseFrame): void {
    if (slot.request.pipelined) this.memory.endAppend()
    slot.done = true
    slot.response = response
    if (this.slots[0] === slot) this.flush()
  }

  private fail({ request, done }: Slot, error: unknown): void {
    if (request.pipelined && !done) this.memory.endAppend()
    if (this.closed) return
    if (!(error instanceof CloseConnection)) return this.effects.close(`sent a request that failed: ${String(error)}`)
    if (error.response !== undefined) this.effects.send(error.response)
    this.effects.close(error.isLogged ? undefined : error.message)
  }

  private flush(): void {
    while (!this.closed && this.slots[0]?.done === true) {
      const { request, response, bytes, reservedBytes, lease } = this.slots.shift()!
      // Only Produce requests are pipelined, and their records have already been copied. Other handlers may still hold
      // views of the request buffer.
      if (request.pipelined && request.hasThrown !== true) lease?.release()
      this.bytes -= bytes
      request.leaving?.()
      if (response === undefined) request.sent?.()
      else this.effects.send(response, () => request.sent?.())
      if (!request.pipelined) this.memory.releaseSmall()
      if (reservedBytes > 0) this.memory.releaseRequest(reservedBytes)
    }
    this.proceed()
  }

  private proceed(): void {
    if (this.closed || this.pauseTimer !== undefined) return
    if (this.slots.length === 0) this.startHeld()
    if (this.takes) this.effects.ready()
  }

  /** Stops starting new requests for `delayMs`. Requests that are in progress still complete. */
  private pause(delayMs: number): void {
    const endMs = this.clock.monotonicMs() + delayMs
    if (this.closed || endMs <= this.pauseEndMs) return
    this.pauseTimer?.cancel()
    this.pauseTimer = this.scheduler.after(delayMs, this.resume)
    this.pauseEndMs = endMs
  }

  private startHeld(): void {
    const { held } = this
    this.held = undefined
    this.pipelined = true
    if (held !== undefined) this.start(held)
  }
}
