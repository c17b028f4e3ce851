/*
 * A partition's tail consists of the records that are not in the bucket. A transaction is complete in the bucket if no
 * tail has a part of it. All markers of a transaction have the same timestamp, so the producer id and that timestamp
 * identify the transaction in every partition. See boundary.ts for the markers of older releases.
 */

/**
 * Some of a producer's commits in a tail: the earliest of their timestamps, the offset of the last marker, and whether
 * that timestamp is the time of the decision.
 */
export type Commits = readonly [producerId: number, sinceMs: number, lastOffset: number, isDecisionTime: boolean]

/** A transaction that has no marker yet. It cannot have been committed before `sinceMs`. */
export type OpenTransaction = readonly [producerId: number, sinceMs: number, firstOffset: number]

/** The transactions in the tail of one tiered partition, as its leader saw them at `atMs`. */
export interface Tail {
  readonly topicId: string
  readonly partition: number
  readonly nodeId: number
  readonly leaderEpoch: number
  readonly atMs: number
  /** A later leader has to read only the records from this offset onward. */
  readonly checkedOffset: number
  readonly commits: readonly Commits[]
  readonly open: readonly OpenTransaction[]
}

/** A transactional producer that has been writing to a topic that is not tiered since `sinceMs` at the earliest. */
export type UntieredWriter = readonly [producerId: number, sinceMs: number, topic: string]

/** What one broker reports about the partitions that it leads. */
export interface TailNote {
  readonly atMs: number
  /** How much the broker's clock has recently differed from the active controller's. */
  readonly skewMs: number
  /** The partition counts of all tiered topics in the cluster, by topic id. */
  readonly partitions: Readonly<Record<string, number>>
  readonly tails: readonly Tail[]
  readonly untiered: readonly UntieredWriter[]
}

export const placeOf = ({ topicId, partition }: Pick<Tail, 'topicId' | 'partition'>): string =>
  `${topicId}/${partition}`

/** Returns the latest report on each partition, keyed by `placeOf`. */
export function latestTails(notes: readonly TailNote[]): Map<string, Tail> {
  const oldestFirst = notes
    .flatMap(({ tails }) => tails)
    .sort((left, right) => left.leaderEpoch - right.leaderEpoch || left.atMs - right.atMs)
  return new Map(oldestFirst.map((tail) => [placeOf(tail), tail]))
}

/** The clock of a broker that has been gone for this long has no part in the transactions of the last reports. */
const GONE_MS = 60 * 60_000

/** The most by which the clocks of two brokers differed at the time of these reports. */
export function skewOf(notes: readonly TailNote[], tails: readonly Tail[]): number {
  const oldestMs = tails.reduce((least, { atMs }) => Math.min(least, atMs), Infinity)
  const largestMs = notes.reduce((most, { skewMs }) => Math.max(most, skewMs), 0)
  const [first = 0, second = 0] = notes
    .filter(({ atMs }) => atMs + 2 * largestMs + GONE_MS >= oldestMs)
    .map(({ skewMs }) => skewMs)
    .sort((left, right) => right - left)
  return first + second
}

/** The times from which transactions may be incomplete in the bucket. */
export class Horizon {
  readonly #byProducer = new Map<number, number>()
  /** Nothing is known about the transactions that were committed after the oldest report. */
  #allMs = Infinity
  readonly #lateMarkers = new Map<number, number>()

  /** Markers have a coordinator's time and reports have a leader's, which can be ahead by up to `skewMs`. */
  addTail({ atMs, commits, open }: Tail, skewMs: number): void {
    this.limit(atMs - skewMs)
    for (const [producerId, sinceMs] of open) this.add(producerId, sinceMs - skewMs)
    for (const [producerId, sinceMs, , isDecisionTime] of commits)
      if (isDecisionTime) this.add(producerId, sinceMs)
      else this.addLateMarker(producerId, sinceMs)
  }

  /** Notes a missing marker from `atMs` or later, whose transaction may have earlier markers in other partitions. */
  addLateMarker(producerId: number, atMs: number): void {
    this.add(producerId, atMs)
    this.#lateMarkers.set(producerId, Math.min(atMs, this.lateMarkerOf(producerId)))
  }

  lateMarkerOf(producerId: number): number {
    return this.#lateMarkers.get(producerId) ?? Infinity
  }

  limit(unknownFromMs: number): void {
    this.#allMs = Math.min(this.#allMs, unknownFromMs)
  }

  add(producerId: number, sinceMs: number): void {
    this.#byProducer.set(producerId, Math.min(sinceMs, this.#byProducer.get(producerId) ?? Infinity))
  }

  /** The producers that are known to have an incomplete transaction. */
  get producers(): number[] {
    return [...this.#byProducer.keys()]
  }

  /** The horizon of all other producers. */
  get allMs(): number {
    return this.#allMs
  }

  get earliestMs(): number {
    return [...this.#byProducer.values()].reduce((least, ms) => Math.min(least, ms), this.#allMs)
  }

  /** A producer's transactions are complete if their markers are older than this. */
  of(producerId: number): number {
    return Math.min(this.#allMs, this.#byProducer.get(producerId) ?? Infinity)
  }
}
