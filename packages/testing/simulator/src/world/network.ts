import type { SeededRandom } from './random.ts'
import type { SimProcess } from './sim-process.ts'
import type { WorldTime } from './world-time.ts'

/** The behavior of the simulated network when there are no faults. */
export interface NetworkProfile {
  /** The range of one-way latencies. Most values are near the low end. */
  readonly delayMs: { readonly least: number; readonly most: number }
  /** Probabilities that a Raft message is lost, duplicated or reordered. Other traffic uses ordered connections. */
  readonly raftLoss: number
  readonly raftDuplication: number
  readonly raftReordering: number
  /** Bytes that can be buffered on a peer stream before the sender is blocked. */
  readonly windowBytes: number
}

interface Route {
  cut: boolean
  /** How many times the route has been cut. A timer uses this to detect any cut made since the timer was set. */
  cuts: number
  extraDelayMs: number
  /** The route's extra latency in the absence of faults, on top of the base latency. */
  distanceMs: number
}

/** A connection between two hosts. It breaks if one side receives nothing from the other for too long. */
export interface Conversation {
  readonly hosts: readonly [number, number]
  /** Breaks the connection. Each side notices independently. */
  breakNow(): void
}

/**
 * How long it takes to detect that a silent connection is dead. The RPC keepalive ping is sent within 4 s and has a 4 s
 * timeout.
 */
export const keepaliveMs = { least: 4_000, most: 8_500 }

/** The retransmission interval for unacknowledged messages. */
const RESEND_MS = 400

export class SimNetwork {
  readonly profile: NetworkProfile
  readonly time: WorldTime
  readonly random: SeededRandom
  readonly #routes = new Map<number, Route>()
  /**
   * Stale DNS entries. Each key combines a connecting host with the node that the host is trying to reach. The value is
   * the host that the connection actually reaches.
   */
  readonly staleNames = new Map<`${number}>${number}`, number>()
  readonly #pipes = new Set<Pipe>()
  readonly #conversations = new Set<Conversation>()

  constructor(options: { readonly time: WorldTime; readonly random: SeededRandom; readonly profile: NetworkProfile }) {
    this.time = options.time
    this.random = options.random
    this.profile = options.profile
  }

  passes(from: number, to: number): boolean {
    return !this.#route(from, to).cut
  }

  delayMs(from: number, to: number): number {
    const { least, most } = this.profile.delayMs
    const { extraDelayMs, distanceMs } = this.#route(from, to)
    return this.random.skewed(least, most) + extraDelayMs + distanceMs
  }

  /** Adds permanent latency in both directions between two hosts. This is not a fault, so `healAll` keeps it. */
  setDistance(one: number, other: number, oneWayMs: number): void {
    this.#route(one, other).distanceMs = oneWayMs
    this.#route(other, one).distanceMs = oneWayMs
  }

  /** Drops all traffic from `from` to `to`. Neither side notices until a keepalive times out. */
  cut(from: number, to: number): void {
    const route = this.#route(from, to)
    if (route.cut) return
    route.cut = true
    route.cuts++
    const cuts = route.cuts
    this.afterKeepalive(
      ({ hosts }) => hosts.includes(from) && hosts.includes(to),
      () => route.cut && route.cuts === cuts
    )
  }

  heal(from: number, to: number): void {
    const route = this.#route(from, to)
    if (!route.cut) return
    route.cut = false
    for (const pipe of this.#pipes) if (pipe.from === from && pipe.to === to) pipe.release()
  }

  resolve(from: number, nodeId: number): number {
    return this.staleNames.get(`${from}>${nodeId}`) ?? nodeId
  }

  healAll(): void {
    this.staleNames.clear()
    for (const [key, route] of this.#routes) {
      route.extraDelayMs = 0
      this.heal(Math.floor(key / HOSTS_MAX), key % HOSTS_MAX)
    }
  }

  /** Adds latency to all traffic on the route. 0 restores normal latency. */
  clog(from: number, to: number, extraDelayMs: number): void {
    this.#route(from, to).extraDelayMs = extraDelayMs
  }

  /**
   * Schedules a keepalive timeout for each connection that matches `concerned`. When the timeout fires, it breaks the
   * connection if `still()` returns true.
   */
  afterKeepalive(concerned: (conversation: Conversation) => boolean, still = (): boolean => true): void {
    const present = [...this.#conversations].filter(concerned)
    for (const conversation of present) {
      this.time.plan({
        delayMs: this.random.between(keepaliveMs.least, keepaliveMs.most),
        process: undefined,
        label: 'keepalive',
        run: () => {
          if (still() && this.#conversations.has(conversation)) conversation.breakNow()
        }
      })
    }
  }

  conversationsOf(host: number): Conversation[] {
    return [...this.#conversations].filter(({ hosts }) => hosts.includes(host))
  }

  begin(conversation: Conversation): void {
    this.#conversations.add(conversation)
  }

  end(conversation: Conversation): void {
    this.#conversations.delete(conversation)
  }

  openPipe(from: number, to: SimProcess): Pipe {
    const pipe = new Pipe(this, from, to)
    this.#pipes.add(pipe)
    return pipe
  }

  closePipe(pipe: Pipe): void {
    this.#pipes.delete(pipe)
  }

  /** Delivers a single message without ordering guarantees. The message is lost if the route is cut. */
  carry(from: number, to: SimProcess, message: Message): void {
    if (!this.passes(from, to.host)) return
    const { label, deliver } = message
    this.time.plan({ delayMs: this.delayMs(from, to.host), process: to, label, run: deliver })
  }

  /**
   * Resends a message until it arrives. This models TCP resets. A lost RST is effectively resent, because a host
   * replies to each packet on a dead connection with another RST.
   */
  carryEventually(from: number, to: SimProcess, message: Message): void {
    if (to.dead) return
    if (this.passes(from, to.host)) return this.carry(from, to, message)
    const again = (): void => this.carryEventually(from, to, message)
    this.time.plan({ delayMs: RESEND_MS, process: undefined, label: 'resend', run: again })
  }

  #route(from: number, to: number): Route {
    const key = from * HOSTS_MAX + to
    let route = this.#routes.get(key)
    if (route === undefined) {
      route = { cut: false, cuts: 0, extraDelayMs: 0, distanceMs: 0 }
      this.#routes.set(key, route)
    }
    return route
  }
}

const HOSTS_MAX = 1_000

interface Message {
  readonly label: string
  readonly deliver: () => void
}

type Packet = Message & { readonly number: number }

/** One direction of a connection. Data may be delayed but arrives in order. It is lost if the connection breaks. */
export class Pipe {
  readonly from: number
  readonly to: number
  readonly #network: SimNetwork
  readonly #receiver: SimProcess
  /** Packets sent while the route was cut. */
  readonly #waiting: Packet[] = []
  /** Packets that arrived out of order. */
  readonly #early = new Map<number, Packet>()
  #sent = 0
  #delivered = 0
  #closed = false

  constructor(network: SimNetwork, from: number, receiver: SimProcess) {
    this.#network = network
    this.from = from
    this.to = receiver.host
    this.#receiver = receiver
  }

  send(label: string, deliver: () => void): void {
    if (!this.#closed) this.#carry({ number: this.#sent++, label, deliver })
  }

  /** Called when the route is restored. */
  release(): void {
    for (const packet of this.#waiting.splice(0)) this.#carry(packet)
  }

  close(): void {
    this.#closed = true
    this.#waiting.length = 0
    this.#early.clear()
    this.#network.closePipe(this)
  }

  #carry(packet: Packet): void {
    const { time } = this.#network
    time.plan({
      delayMs: this.#network.delayMs(this.from, this.to),
      process: this.#receiver,
      label: packet.label,
      run: () => this.#arrived(packet)
    })
  }

  #arrived(packet: Packet): void {
    if (this.#closed) return
    if (!this.#network.passes(this.from, this.to)) {
      this.#waiting.push(packet)
      return
    }
    this.#early.set(packet.number, packet)
    for (let next = this.#early.get(this.#delivered); next !== undefined; next = this.#early.get(this.#delivered)) {
      this.#early.delete(this.#delivered++)
      next.deliver()
    }
  }
}
