/*
 * A partition's tail consists of the records that are not in the bucket. A transaction is complete in the bucket if no
 * tail has a part of it. All markers of a transaction have the same timestamp, so the producer id and that timestamp
 * identify the transaction in every partition.
 */

/** Some of a producer's commits in a tail: the earliest of their timestamps, and the offset of the last marker. */
export type Commits = readonly [producerId: number, sinceMs: number, lastOffset: number]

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

/** The times from which transactions may be incomplete in the bucket. */
export class Horizon {
  readonly #byProducer = new Map<number, number>()
  /** Nothing is known about the transactions that were committed after the oldest report. */
  #allMs = Infinity

  addTail({ atMs, commits, open }: Tail): void {
    this.limit(atMs)
    for (const [producerId, sinceMs] of [...commits, ...open]) this.add(producerId, sinceMs)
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

  get earliestMs(): number {
    return [...this.#byProducer.values()].reduce((least, ms) => Math.min(least, ms), this.#allMs)
  }

  /** A producer's transactions are complete if their markers are older than this. */
  of(producerId: number): number {
    return Math.min(this.#allMs, this.#byProducer.get(producerId) ?? Infinity)
  }
}
