import { type Clock, LruMap } from '@gregor/base'
import { clientKey, type OffsetLookup, type PartitionClient, SIMULTANEOUS_MS } from './offset-lookups.ts'
import { byLeader, type CommittedPosition, type LagPorts } from './ports.ts'

/** A partition that is assigned to a member and has no committed offset. */
export interface UncommittedPartition extends PartitionClient {
  readonly topic: string
  readonly memberId: string
  /** The time of the member's first assignment, or undefined if the group's history does not go back that far. */
  readonly assignedAtMs: number | undefined
}

const STARTS_MAX = 20_000

/**
 * Returns the offset at which a member started: the first offset that its client looked up after the assignment.
 * ListOffsets does not identify the member, so the result is undefined if conflicting lookups could have come from
 * different members.
 */
export function startIn(lookups: readonly OffsetLookup[], assignedAgoMs: number | undefined): OffsetLookup | undefined {
  const since = lookups.filter(({ ageMs }) => ageMs <= (assignedAgoMs ?? Infinity))
  const [first] = since
  if (first === undefined || first.offset < 0) return undefined
  const rivals = since.filter(({ ageMs }) => assignedAgoMs === undefined || first.ageMs - ageMs <= SIMULTANEOUS_MS)
  return rivals.every(({ offset }) => offset === first.offset) ? first : undefined
}

/**
 * Asks partition leaders for the offsets at which members started consuming. Results are cached, so they remain known
 * after a leader change.
 */
export class MemberStarts {
  readonly #ports: LagPorts
  readonly #clock: Clock
  readonly #offsets = new LruMap<number>(STARTS_MAX)

  constructor(ports: LagPorts, clock: Clock) {
    this.#ports = ports
    this.#clock = clock
  }

  /**
   * Returns the offset at which the member started in each partition. Partitions for which that offset is unknown are
   * omitted.
   */
  async of(partitions: readonly UncommittedPartition[]): Promise<CommittedPosition[]> {
    const offsets = new Map(partitions.map((held) => [held, this.#offsets.get(keyOf(held))]))
    const unknown = partitions.filter((held) => offsets.get(held) === undefined)
    await Promise.all(
      byLeader(this.#ports, unknown).map(async ([leader, own]) => {
        const lookups = await this.#ports.lookupsOf(leader, own).catch(() => [])
        // Add 2 ms of slack, because lookup ages are rounded and a lookup may happen in the same millisecond as the
        // assignment.
        const nowMs = this.#clock.wallMs() + 2
        for (const [index, held] of own.entries()) {
          const start = startIn(lookups[index] ?? [], held.assignedAtMs && nowMs - held.assignedAtMs)
          offsets.set(held, start?.offset)
          if (start !== undefined && start.ageMs > SIMULTANEOUS_MS) this.#offsets.set(keyOf(held), start.offset)
        }
      })
    )
    return [...offsets].flatMap(([{ topic, partition }, offset]) =>
      offset === undefined ? [] : [{ topic, partition, offset }]
    )
  }
}

const keyOf = (held: UncommittedPartition): string => `${held.memberId} ${clientKey(held)}`
