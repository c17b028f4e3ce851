import type { KafkaRecord } from '@gregor/protocol'
import { Violation } from '../../types.ts'
import { type GroupSettings, queueTopics } from './settings.ts'

// All times here are of the clients' wall clock, which does not jump.

export const AcknowledgeType = { accept: 1, release: 2, reject: 3, renew: 4 } as const
export type Verdict = keyof typeof AcknowledgeType

/** A record as it is in its log. */
export interface LogRecord extends KafkaRecord {
  aborted: boolean
  /** When somebody first asked for its deletion; Infinity = nobody did. */
  deletedSinceMs: number
}

export interface Acknowledgement {
  readonly verdict: Verdict
  readonly sentMs: number
  /** 'refused' has changed nothing. After any other error, or without an answer, it may have taken effect. */
  outcome: 'unknown' | 'confirmed' | 'refused'
  /** Infinity = it never was. */
  respondedMs: number
}

/** A ShareFetch that was answered: the leader acquired its records somewhere between the two times. */
export interface CompletedFetch {
  readonly worker: string
  readonly nodeId: number
  readonly requestedMs: number
  readonly respondedMs: number
  /** Its share session certainly lasted until then. */
  readonly session: { readonly aliveUntilMs: number }
}

/** One record, as one worker got it once. */
export interface Delivery {
  readonly offset: number
  readonly count: number
  readonly leaderEpoch: number
  readonly fetch: CompletedFetch
  /** Undefined = its batch was damaged. */
  readonly record: KafkaRecord | undefined
  readonly acknowledgements: Acknowledgement[]
}

/** What a group did in a partition from its beginning, or from a reset of its offsets, on. */
export interface Round {
  /** Undefined = in the first round, `share.auto.offset.reset` decides. */
  readonly resetTo: number | undefined
  /** A request for the reset was not answered: it may be carried out once more, at any time. */
  readonly mayRestart: boolean
  readonly deliveries: Delivery[]
}

/** What the workers of one share group did in one partition, and were told. */
export class QueueHistory {
  readonly group: GroupSettings
  readonly partition: number
  readonly rounds: Round[] = [{ resetTo: undefined, mayRestart: false, deliveries: [] }]
  /** Each of them may have used up one delivery of any record, which nobody saw. */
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

/** The acknowledgement with one of these verdicts that was confirmed. */
export function confirmed({ acknowledgements }: Delivery, ...verdicts: Verdict[]): Acknowledgement | undefined {
  return acknowledgements.find(({ verdict, outcome }) => outcome === 'confirmed' && verdicts.includes(verdict))
}

/** Whether an acknowledgement with this verdict may have taken effect. */
export function mayHave({ acknowledgements }: Delivery, wanted: Verdict): boolean {
  return acknowledgements.some(({ verdict, outcome }) => verdict === wanted && outcome !== 'refused')
}

export function describeDelivery({ offset, count, leaderEpoch, fetch }: Delivery): string {
  const when = `between ${timeOf(fetch.requestedMs)} and ${timeOf(fetch.respondedMs)}`
  return `offset ${offset} (attempt ${count}, from node ${fetch.nodeId} in epoch ${leaderEpoch} to ${fetch.worker} ${when})`
}

/** The time of day, which in the simulator is the time since the run began. */
export const timeOf = (wallMs: number): string => new Date(wallMs).toISOString().slice(11, 23)

export function headerText({ headers }: KafkaRecord, name: string): string | undefined {
  return headers.find(({ key }) => key === name)?.value?.toString()
}
