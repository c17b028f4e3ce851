import type { CommittedOffset } from '@gregor/client'
import type { KafkaRecord, NewRecord } from '@gregor/protocol'
import type { SwitchKind } from './draw-link-run.ts'
import type { KnownPartition, TopicName } from './topics.ts'

/**
 * A term is the time in which one cluster is the primary, and accepts writes. The first cluster is the primary in term
 * 0, and each switch begins the next term.
 */
export interface Origin {
  readonly term: number
  /** True if the request went to the mirror before the switch. */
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
  /** True for a promotion that began after the clients had left the source. Nothing may then be lost or repeated. */
  isClean: boolean
  /** For each topic, the time before which the link has claimed to have every acknowledged record. */
  readonly completeUntilMs: Map<string, number>
}

/** What the clients have sent and read, and what the link has promised. */
export class Ledger {
  readonly sent: Sent[] = []
  /** The switch with index N has ended term N. */
  readonly switches: Switch[] = []
  /** The ids of the records that the consumer group has processed. */
  readonly consumed = new Set<string>()
  /** The offsets that the groups have reached, as `positionText`. */
  readonly positions = new Set<string>()
  /** The requests to delete records of the topic `trimmed`. */
  readonly trims: { readonly offset: number; readonly term: number }[] = []
  /** The ids of records that the mirror was seen to have, before the source lost or deleted them. */
  readonly mirrored = new Map<TopicName, readonly string[]>()
  /** The terms in which the link has reported that it empties the mirror `compacted`, to copy it again. */
  readonly emptiedTerms = new Set<number>()

  /** When the topic `recreated` had been replaced at the source. */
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

/** The id is a header, because a tombstone has no value. */
export const recordOf = ({ id, key, isTombstone }: Sent, timestamp: number): NewRecord => ({
  key: key === undefined ? null : Buffer.from(key),
  value: isTombstone ? null : Buffer.from(id.padEnd(40, '.')),
  headers: [{ key: 'id', value: Buffer.from(id) }],
  timestamp
})

export const positionText = (term: number, group: string, { partition, offset }: CommittedOffset): string =>
  `${term} ${group} ${partition} ${offset}`

export const idOf = ({ headers }: KafkaRecord): string => String(headers[0]?.value)
