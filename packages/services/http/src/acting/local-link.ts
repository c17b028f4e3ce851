import type { Timer } from '@gregor/base'
import { type BrokerInside, ConnectionMemory, RequestPipeline } from '@gregor/kafka-api'
import { brokerPrincipal } from '@gregor/metadata'
import { frameOf, type Link, type LinkHandlers } from '@gregor/runtime/link-wire'
import type { HttpNode } from '../http-node.ts'
import type { Client } from './link.ts'

export interface LocalLinkPorts {
  readonly node: Pick<HttpNode, 'clock' | 'scheduler' | 'config'>
  readonly broker: Pick<BrokerInside, 'dispatcher' | 'ownDispatcher' | 'memory'>
  /**
   * For each client, the time at which its quota throttling ends. A Kafka client is throttled per connection. An HTTP
   * client gets a new in-process connection for each request, so these connections have to share the throttle state.
   */
  readonly pauses: Map<string, number>
}

/** Smaller requests do not wait for memory, so that the console still responds when producers have used it all. */
const SMALL_BYTES_MAX = 16 * 1024

/** Passes a client's requests to this broker's dispatcher, just as a connection to the Kafka port does. */
export class LocalLink implements Link {
  readonly #ports: LocalLinkPorts
  readonly #name: string
  readonly #memory: ConnectionMemory
  readonly #pipeline: RequestPipeline
  readonly #frames: Buffer[] = []
  /** The memory reserved for the first queued frame. */
  #reservedBytes = 0
  #isWaiting = false
  #timer: Timer | undefined

  constructor(client: Client, { onFrame, onEnd }: LinkHandlers, ports: LocalLinkPorts) {
    const { node, broker } = ports
    this.#ports = ports
    this.#name = `${client.clientId} ${client.principal}`
    this.#memory = new ConnectionMemory(broker.memory)
    this.#pipeline = new RequestPipeline({
      ...node,
      dispatcher: client.principal === brokerPrincipal ? broker.ownDispatcher : broker.dispatcher,
      connection: { ...client, id: -1 },
      memory: this.#memory,
      requestsMax: node.config.values['queued.max.requests'],
      bytesMax: node.config.values['socket.request.max.bytes'],
      effects: {
        send: (response, onSent) => {
          this.#notePause()
          onFrame(frameOf(response))
          this.#memory.recordsRead(0)
          onSent?.()
        },
        close: (why) => {
          this.close()
          onEnd(`the client ${why ?? 'was refused'}`)
        },
        ready: () => this.#schedule()
      }
    })
  }

  send(frame: Buffer): void {
    this.#frames.push(frame)
    this.#schedule()
  }

  close(): void {
    this.#frames.length = 0
    this.#timer?.cancel()
    this.#pipeline.abort()
    this.#memory.close()
  }

  /** Each request gets its own event-loop iteration, so that a looping handler cannot starve other clients. */
  #schedule(): void {
    if (this.#isWaiting || this.#frames.length === 0) return
    this.#isWaiting = true
    this.#ports.node.scheduler.defer(this.#takeNext)
  }

  readonly #takeNext = (): void => {
    const [frame] = this.#frames
    this.#isWaiting = frame !== undefined && (this.#waitsForQuota() || this.#waitsForMemory(frame.length))
    if (frame === undefined || this.#isWaiting || !this.#pipeline.takes) return
    const reservedBytes = this.#reservedBytes
    this.#reservedBytes = 0
    this.#frames.shift()
    this.#pipeline.take(frame, reservedBytes)
    this.#schedule()
  }

  #waitsForQuota(): boolean {
    const { node, pauses } = this.#ports
    const leftMs = (pauses.get(this.#name) ?? -Infinity) - node.clock.monotonicMs()
    if (leftMs > 0) this.#timer = node.scheduler.after(leftMs, this.#takeNext)
    else pauses.delete(this.#name)
    return leftMs > 0
  }

  #waitsForMemory(bytes: number): boolean {
    if (bytes <= SMALL_BYTES_MAX || this.#reservedBytes > 0) return false
    this.#reservedBytes = bytes
    if (this.#memory.tryRequest(bytes)) return false
    this.#memory.waitForRequest(bytes, this.#takeNext)
    return true
  }

  #notePause(): void {
    const { node, pauses } = this.#ports
    const untilMs = this.#pipeline.pausedUntilMs
    if (untilMs > (pauses.get(this.#name) ?? node.clock.monotonicMs())) pauses.set(this.#name, untilMs)
  }
}
