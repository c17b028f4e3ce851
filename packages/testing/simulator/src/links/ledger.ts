import type { CommittedOffset } from '@gregor/client'
import type { KafkaRecord, NewRecord } from '@gregor/protocol'
import type { SwitchKind } from './draw-link-run.ts'
import type { KnownPartition, TopicName } from './topics.ts'

/**
 * A term is a period during which one cluster is the primary and accepts writes. The first cluster is the primary in
 * term 0, and each switchover starts a new term.
 */
export interface Origin {
  readonly term: number
  /** True if the request was sent to the mirror before the switchover, so that the mirror had to forward it. */
  readonly isForwarded: boolean
}

export interface Transaction {
  outcome: 'open' | 'unknown' | 'committed'
}

export interface Sent extends KnownPartition {
  readonly id: string
  readonly sentMs: number
  readonly key: string | undefined
  readonly isTombstone: boolean
  readonly transaction: Transaction | undefined
  /** The id of the record from which the job has derived this record. */
  readonly input: string | undefined
  ack?: Origin & { readonly atMs: number; readonly offset: number }
}

export interface Switch {
  readonly kind: SwitchKind
  /**
   * True for a promotion that began after the clients had stopped using the source. In that case, no record may be lost
   * or duplicated.
   */
  isClean: boolean
  /** For each topic, the link claims to have copied every record that was acknowledged before this time. */
  readonly completeUntilMs: Map<string, number>
}

/** What the clients have sent and read, and the guarantees that the link has reported. */
export class Ledger {
  readonly sent: Sent[] = []
  /** Element N is the switchover that ended term N. */
  readonly switches: Switch[] = []
  /** The ids of the records that the consumer groups have processed. */
  readonly consumed = new Set<string>()
  /** The offsets that the groups have reached, formatted by `positionText`. */
  readonly positions = new Set<string>()
  /** The requests to delete records of the topic `trimmed`. */
  readonly trims: { readonly offset: number; readonly term: number }[] = []
  /** The ids of the records that were observed in the mirror before the source lost or deleted them. */
  readonly mirrored = new Map<TopicName, readonly string[]>()
  /** The terms in which the link reported that it was emptying the `compacted` mirror in order to re-copy it. */
  readonly emptiedTerms = new Set<number>()

  /** The offsets from which the failover that ended a term has listed a partition's transactions as unproven. */
  readonly unproven: { readonly name: string; readonly offset: number; readonly term: number }[] = []

  /** The time at which the `recreated` topic was replaced at the source. */
  recreatedMs = Infinity

  get term(): number {
    return this.switches.length
  }

  isCleanSince(term: number): boolean {
    return this.switches.slice(term).every(({ isClean }) => isClean)
  }

  add(fields: KnownPartition & Pick<Sent, 'sentMs'> & Partial<Omit<Sent, 'id'>>): Sent {
    const defaults = { key: undefined, isTombstone: false, transaction: undefined, input: undefined }
    const sent = { ...defaults, ...fields, id: `r${this.sent.length}` }
    this.sent.push(sent)
    return sent
  }

  get(id: string): Sent | undefined {
    return this.sent[Number(id.slice(1))]
  }
}

/** The id is stored in a header, because a tombstone has no value. */
export const recordOf = ({ id, key, isTombstone }: Sent, timestamp: number): NewRecord => ({
  key: key === undefined ? null : Buffer.from(key),
  value: isTombstone ? null : Buffer.from(id.padEnd(40, '.')),
  headers: [{ key: 'id', value: Buffer.from(id) }],
  timestamp
})

export const positionText = (term: number, group: string, { partition, offset }: CommittedOffset): string =>
  `${term} ${group} ${partition} ${offset}`

export const idOf = ({ headers }: KafkaRecord): string => String(headers[0]?.value)
