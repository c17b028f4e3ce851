import type { BrokerEpoch, BrokerId } from '@gregor/base'
import { RoundTrip } from './round-trip.ts'

/** Live peers send a message at least this often. Heartbeats are due every 200 ms, but timers are batched. */
const USUAL_GAP_MS = 300
/** When timers fire this late on average, all timeouts are doubled. */
const DOUBLING_DELAY_MS = 25
/** The delay is averaged over this many timer firings. The effect of one process pause wears off within seconds. */
const DELAYS_AVERAGED = 20
/** Upper limit of the timeout multiplier. */
const SLOWNESS_MAX = 10
/** The longest gap is remembered for at least this long and at most twice this long. */
const MEMORY_MS = 30_000
/** A longer gap means that the peer's process was stopped. Such a gap says nothing about how slow the peer is. */
const GAP_MS_MAX = 10_000
/**
 * A gap between heartbeats counts as an outage if it lasts at least this long. The peer must also have been responsive
 * for at least this long since the previous gap.
 */
const OUTAGE_MS = 3_000
/** Opening a connection with TLS and getting the first response takes this many round trips. */
const ROUND_TRIPS_PER_TIMEOUT = 4
/**
 * The range of round-trip times that extend the timeouts. The default timeouts already cover anything below `least`.
 * Anything above `most` is caused by load, which `slowness` covers.
 */
const addedRoundTripMs = { least: 10, most: 250 }

/**
 * Estimates how slow each peer is, so that a slow peer is not mistaken for a dead one. Liveness timeouts are multiplied
 * by `slowness`. The estimate has two inputs. The first is the length of the gaps between heartbeats, including gaps in
 * which a peer was wrongly declared dead. The second is the delay of this process's timers. Late timers mean that this
 * machine is busy, so messages from peers may be waiting to be read. A single gap or late timer at most doubles the
 * timeouts, so that an outage does not slow down the next failover.
 */
export class FailureDetector {
  readonly #peers = new Map<BrokerId, Peer>()
  /** Kept separate from `#peers`, because a peer's restart does not change the network latency to it. */
  readonly #roundTrips = new Map<BrokerId, RoundTrip>()
  #delayMs = 0

  /**
   * Called for each message from a peer that sends messages at regular intervals. `gapMs` is the time since the
   * previous message on the channel.
   */
  heard(
    peer: BrokerId,
    { gapMs, nowMs, channel = '' }: { readonly gapMs: number; readonly nowMs: number; readonly channel?: string }
  ): void {
    const known = this.#peer(peer)
    const silentSinceMs = known.silentSinceMs.get(channel)
    const gap = silentSinceMs === undefined ? gapMs : nowMs - silentSinceMs
    if (silentSinceMs !== undefined) known.silentSinceMs.delete(channel)
    known.heardMs = nowMs
    if (gap > USUAL_GAP_MS && gap < GAP_MS_MAX) known.gaps.note(gap, nowMs)
  }

  /** Called when the peer responds to a message from this node. This proves that the peer is alive and reachable. */
  answered(peer: BrokerId, nowMs: number): void {
    this.#peer(peer).respondedMs = nowMs
  }

  hasRespondedSince(peer: BrokerId, sinceMs: number): boolean {
    return (this.#peers.get(peer)?.respondedMs ?? -Infinity) > sinceMs
  }

  /**
   * Called when the peer is declared dead because it was silent on a channel. The gap lasts until a message arrives on
   * that same channel. Otherwise, if one channel were down and another still worked, each retry would count as a new
   * gap.
   */
  gaveUp(peer: BrokerId, sinceMs: number, channel = ''): void {
    const { silentSinceMs } = this.#peer(peer)
    if (!silentSinceMs.has(channel)) silentSinceMs.set(channel, sinceMs)
  }

  /** Stores the peer's registration epoch. Discards any measurements from an earlier process with the same id. */
  registered(peer: BrokerId, epoch: BrokerEpoch): void {
    if (this.#peer(peer).epoch === epoch) return
    this.#peers.set(peer, { ...unknownPeer(), epoch })
  }

  delayed(delayMs: number): void {
    const averageMs = this.#delayMs + (Math.min(delayMs, GAP_MS_MAX) - this.#delayMs) / DELAYS_AVERAGED
    this.#delayMs = Math.min(averageMs, 2 * this.#delayMs + DOUBLING_DELAY_MS)
  }

  /** Returns the factor by which the peer's timeouts are extended, from 1 to `SLOWNESS_MAX`. */
  slowness(peer: BrokerId, nowMs: number): number {
    const gapMs = this.#peers.get(peer)?.gaps.longest(nowMs) ?? 0
    return Math.min(Math.max(1 + this.#delayMs / DOUBLING_DELAY_MS, gapMs / USUAL_GAP_MS), SLOWNESS_MAX)
  }

  /** Called with the time between a message to the peer and its response. */
  measured(peer: BrokerId, roundTripMs: number, nowMs: number): void {
    if (!this.#roundTrips.has(peer)) this.#roundTrips.set(peer, new RoundTrip())
    this.#roundTrips.get(peer)!.note(roundTripMs, nowMs)
  }

  /** The round-trip time in milliseconds to each peer, or undefined for a peer that has not been measured lately. */
  roundTrips(nowMs: number): Map<BrokerId, number | undefined> {
    return new Map(Array.from(this.#roundTrips, ([peer, trip]) => [peer, trip.isCurrent(nowMs) ? trip.ms : undefined]))
  }

  /** Returns the time that is added to each of the peer's timeouts to allow for network latency. */
  marginMs(peer: BrokerId): number {
    const roundTripMs = this.#roundTrips.get(peer)?.ms ?? 0
    const { least, most } = addedRoundTripMs
    return roundTripMs < least ? 0 : ROUND_TRIPS_PER_TIMEOUT * Math.min(roundTripMs, most)
  }

  /** Takes the timeout for a nearby, idle peer and extends it to allow for this peer's slowness and network latency. */
  timeoutMs(peer: BrokerId, usualMs: number, nowMs: number): number {
    return usualMs * this.slowness(peer, nowMs) + this.marginMs(peer)
  }

  /** True if there are other peers and all of them have been silent since `sinceMs`. This suggests a local problem. */
  othersAreSilent(peer: BrokerId, sinceMs: number): boolean {
    const others = [...this.#peers].filter(([id, { heardMs }]) => id !== peer && heardMs > sinceMs - GAP_MS_MAX)
    return others.length > 0 && others.every(([, { heardMs }]) => heardMs <= sinceMs)
  }

  #peer(id: BrokerId): Peer {
    const known = this.#peers.get(id)
    if (known !== undefined) return known
    const peer = unknownPeer()
    this.#peers.set(id, peer)
    return peer
  }
}

interface Peer {
  /** Undefined until this node has seen the peer's registration. */
  readonly epoch: BrokerEpoch | undefined
  heardMs: number
  respondedMs: number
  readonly silentSinceMs: Map<string, number>
  readonly gaps: LongestGap
}

function unknownPeer(): Peer {
  return {
    epoch: undefined,
    heardMs: -Infinity,
    respondedMs: -Infinity,
    silentSinceMs: new Map(),
    gaps: new LongestGap()
  }
}

/**
 * Tracks the longest gap within a recent window. The length of the window varies between `MEMORY_MS` and twice
 * `MEMORY_MS`. A new gap can at most double the result.
 */
class LongestGap {
  #sinceMs = -Infinity
  #now = 0
  #before = 0
  /**
   * When the latest gap ended, how long the peer was responsive before that gap, and the length of the longest earlier
   * gap.
   */
  #latest = { endMs: -Infinity, punctualMs: Infinity, longestMs: 0 }

  note(gapMs: number, nowMs: number): void {
    const longestMs = this.longest(nowMs)
    // The same gap is reported once for each channel to the peer.
    const isNew = nowMs - gapMs / 2 > this.#latest.endMs
    if (isNew) this.#latest = { endMs: nowMs, punctualMs: nowMs - gapMs - this.#latest.endMs, longestMs }
    const isOutage = gapMs >= OUTAGE_MS && this.#latest.punctualMs >= OUTAGE_MS
    const limitMs = 2 * Math.max(USUAL_GAP_MS, isOutage ? 0 : this.#latest.longestMs)
    this.#now = Math.max(this.#now, Math.min(gapMs, limitMs))
  }

  longest(nowMs: number): number {
    this.#age(nowMs)
    return Math.max(this.#now, this.#before)
  }

  #age(nowMs: number): void {
    const ageMs = nowMs - this.#sinceMs
    if (ageMs < MEMORY_MS) return
    this.#before = ageMs < 2 * MEMORY_MS ? this.#now : 0
    this.#now = 0
    this.#sinceMs = nowMs
  }
}
