import type { SimEvent } from '../world/event-queue.ts'

/** What one node did during a phase of the measurement. */
export interface NodeUsage {
  messagesSent: number
  bytesSent: number
  cpuMs: number
  longestTurnMs: number
}

/** The label of an event that delivers a stream message: the kind of stream, the sender, the receiver and the size. */
const delivery = /^(?:raft|session) (\d+)[<>]\d+ (\d+)$/

/** Attributes messages and CPU time to nodes. Each simulated event is one turn of a node's event loop. */
export class Meter {
  readonly #cpuMs: () => number
  #usage = new Map<number, NodeUsage>()
  #startMs = 0

  constructor(cpuMs: () => number) {
    this.#cpuMs = cpuMs
  }

  beforeEvent({ label }: SimEvent): void {
    const [, sender, bytes] = delivery.exec(label) ?? []
    if (sender !== undefined) {
      const usage = this.#of(Number(sender))
      usage.messagesSent++
      usage.bytesSent += Number(bytes)
    }
    this.#startMs = this.#cpuMs()
  }

  afterEvent({ process }: SimEvent): void {
    if (process === undefined) return
    const turnMs = this.#cpuMs() - this.#startMs
    const usage = this.#of(process.host)
    usage.cpuMs += turnMs
    usage.longestTurnMs = Math.max(usage.longestTurnMs, turnMs)
  }

  /** Returns each node's usage since the previous call. */
  take(): ReadonlyMap<number, NodeUsage> {
    const usage = this.#usage
    this.#usage = new Map()
    return usage
  }

  #of(node: number): NodeUsage {
    const usage = this.#usage.get(node) ?? { messagesSent: 0, bytesSent: 0, cpuMs: 0, longestTurnMs: 0 }
    this.#usage.set(node, usage)
    return usage
  }
}
