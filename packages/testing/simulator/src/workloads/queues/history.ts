import type { KafkaRecord } from '@gregor/protocol'
import { Violation } from '../../types.ts'
import { type GroupSettings, queueTopics } from './settings.ts'

// All times in this file use the clients' wall clock, which does not jump.

export const AcknowledgeType = { accept: 1, release: 2, reject: 3, renew: 4 } as const
export type Verdict = keyof typeof AcknowledgeType

export interface LogRecord extends KafkaRecord {
  aborted: boolean
  /** The time of the first request to delete the record, or Infinity if there was no such request. */
  deletedSinceMs: number
}

export interface Acknowledgement {
  readonly verdict: Verdict
  readonly sentMs: number
  /** 'refused' means that the request had no effect. After other errors or a lost response, the effect is unknown. */
  outcome: 'unknown' | 'confirmed' | 'refused'
  /** When the response arrived, or Infinity if there was none. */
  respondedMs: number
}

/** A ShareFetch that got a response. The leader acquired its records between the request and the response. */
export interface CompletedFetch {
  readonly worker: string
  readonly nodeId: number
  readonly requestedMs: number
  readonly respondedMs: number
  /** The last time at which the share session is known to have been alive. */
  readonly session: { readonly aliveUntilMs: number }
}

export interface Delivery {
  readonly offset: number
  readonly count: number
  readonly leaderEpoch: number
  readonly fetch: CompletedFetch
  /** Undefined if the record's batch was damaged. */
  readonly record: KafkaRecord | undefined
  readonly acknowledgements: Acknowledgement[]
}

/** A group's activity in a partition, counted from the group's creation or from its last offset reset. */
export interface Round {
  /** Undefined in the first round, because `share.auto.offset.reset` determines the start offset in that round. */
  readonly resetTo: number | undefined
  /** Whether a reset request got no response. Such a request may still take effect at any time. */
  readonly mayRestart: boolean
  readonly deliveries: Delivery[]
}

export class QueueHistory {
  readonly group: GroupSettings
  readonly partition: number
  readonly rounds: Round[] = [{ resetTo: undefined, mayRestart: false, deliveries: [] }]
  /** The number of fetches that got no response. Each may have used up one delivery attempt of any given record. */
  unansweredFetches = 0

  constructor(group: GroupSettings, partition: number) {
    this.group = group
    this.partition = partition
  }

  get round(): Round {
    return this.rounds.at(-1)!
  }

  violation(invariant: string, message: string): Violation {
    return new Violation(invariant, `group ${this.group.groupId}, ${queueTopics.jobs}-${this.partition}: ${message}`)
  }
}

export function confirmed({ acknowledgements }: Delivery, ...verdicts: Verdict[]): Acknowledgement | undefined {
  return acknowledgements.find(({ verdict, outcome }) => outcome === 'confirmed' && verdicts.includes(verdict))
}

export function mayHave({ acknowledgements }: Delivery, wanted: Verdict): boolean {
  return acknowledgements.some(({ verdict, outcome }) => verdict === wanted && outcome !== 'refused')
}

export function describeDelivery({ offset, count, leaderEpoch, fetch }: Delivery): string {
  const when = `between ${timeOf(fetch.requestedMs)} and ${timeOf(fetch.respondedMs)}`
  return `offset ${offset} (attempt ${count}, from node ${fetch.nodeId} in epoch ${leaderEpoch} to ${fetch.worker} ${when})`
}

/** Formats the time of day. In the simulator, this is the same as the time since the run started. */
export const timeOf = (wallMs: number): string => new Date(wallMs).toISOString().slice(11, 23)

export function headerText({ headers }: KafkaRecord, name: string): string | undefined {
  return headers.find(({ key }) => key === name)?.value?.toString()
}
