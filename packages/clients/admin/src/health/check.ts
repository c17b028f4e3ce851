import type { TopicPartition } from '@gregor/client'
import type { ConditionId } from './conditions.ts'
import type { Facts } from './facts.ts'
import type { Subject } from './result.ts'

/** A condition that is currently true. Its messages start in lower case and have no final period. */
export interface Observation {
  readonly condition: ConditionId
  /** Distinguishes observations of the same condition. */
  readonly key?: string | number
  readonly title: string
  /** Describes the cause of the problem or its effect. */
  readonly detail?: string | undefined
  readonly todo: string
  readonly subjects: readonly Subject[]
  /**
   * The nodes involved in this observation. They are used to link causes to consequences. Defaults to the brokers in
   * `subjects`.
   */
  readonly nodes?: readonly number[]
  readonly sinceMs?: number | undefined
}

export interface CheckResult {
  /** Shown if there are no observations. */
  readonly summary: string
  readonly observations: readonly (Observation | false)[]
  /** Why the check is incomplete. */
  readonly unknown?: string | undefined
}

export const notChecked = (unknown: string): CheckResult => ({ summary: '', observations: [], unknown })

/**
 * Brokers of 0.3.0 and 0.4.0 cannot ask each other about jobs and links. While both run, a missing answer is therefore
 * not a problem, which would block the rolling upgrade, but leaves the check incomplete.
 */
export function whyUnanswered({ vitals }: Pick<Facts, 'vitals'>): string | undefined {
  const isMixed = new Set(vitals.value?.map(({ version }) => version)).size > 1
  return isMixed ? 'some brokers did not report, which is expected until all of them run the same release' : undefined
}

export const brokerSubject = (broker: number): Subject => ({ type: 'broker', broker })
export const partitionSubject = ({ topic, partition }: TopicPartition): Subject => ({
  type: 'partition',
  topic,
  partition
})

/** Returns text such as `broker 2` or `brokers 1, 2`. */
export const named = (noun: string, ids: readonly number[]): string =>
  `${noun}${ids.length === 1 ? '' : 's'} ${ids.toSorted((a, b) => a - b).join(', ')}`

/** Returns text such as `broker 2 is` or `brokers 1, 2 are`. */
export const namedAre = (noun: string, ids: readonly number[]): string =>
  `${named(noun, ids)} ${ids.length === 1 ? 'is' : 'are'}`

export function splitAtColon(message: string): [string, string?] {
  const at = message.indexOf(': ')
  return at < 0 ? [message] : [message.slice(0, at), message.slice(at + 2)]
}
