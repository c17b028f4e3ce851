import { groupBy } from '@gregor/base'
import type { DescribedGroup } from '@gregor/protocol/messages/streams-group-describe'
import { Violation } from '../../types.ts'
import { Owners } from '../consumer-groups/owners.ts'
import { describeTransaction, type Transaction } from '../transactions/transaction.ts'
import { TransactionHistory } from '../transactions/transaction-history.ts'
import { inAnyRole, namesOf, STREAMS_GROUP } from './settings.ts'

export const violation = (invariant: string, message: string): Violation =>
  new Violation(invariant, `group ${STREAMS_GROUP}: ${message}`)

/** A transaction that counts one record for a task, by advancing the committed offset from `offset` to `offset` + 1. */
interface Increment {
  readonly task: string
  readonly offset: number
  readonly transaction: Transaction
}

export class StreamsHistory {
  /** Checks C2: each active task has only one owner. */
  readonly owners = new Owners((message) => violation('C2', message))
  readonly transactions = new TransactionHistory({ topics: [] })
  readonly increments: Increment[] = []
  readonly counts = {
    streamsJoins: 0,
    streamsRevocations: 0,
    streamsStandbys: 0,
    streamsWarmups: 0,
    streamsFenced: 0,
    streamsLostResponses: 0,
    streamsCommits: 0
  }

  /** C7: the committed offset of a task equals the number of committed transactions for that task. */
  checkCount(task: string, committedOffset: number): void {
    const byOffset = groupBy(
      this.increments.filter((one) => one.task === task && one.transaction.outcome !== 'aborted'),
      ({ offset }) => offset
    )
    for (const [offset, increments] of byOffset) {
      const committed = increments
        .map(({ transaction }) => transaction)
        .filter(({ outcome }) => outcome === 'committed')
      if (committed.length <= (offset < committedOffset ? 1 : 0)) continue
      const who = committed.map(describeTransaction).join(' and ')
      throw violation('C7', `the offset of ${task} is ${committedOffset}, but record ${offset} was counted by ${who}`)
    }
    for (let offset = 0; offset < committedOffset; offset++) {
      if (!byOffset.has(offset))
        throw violation('C7', `the offset of ${task} is ${committedOffset}, but nobody counted record ${offset}`)
    }
  }
}

/** Checks C2 and C6 in every group state. If the group is stable, also checks that all `tasks` are assigned (C5). */
export function checkDescription({ groupState, members }: DescribedGroup, tasks: readonly string[]): void {
  const active = members.flatMap(({ assignment }) => namesOf(assignment.activeTasks))
  const twice = repeatedIn(active)
  if (twice !== undefined) throw violation('C2', `${twice} is described with two owners`)
  for (const [processId, threads] of groupBy(members, (member) => member.processId)) {
    const held = repeatedIn(threads.flatMap(({ assignment }) => inAnyRole(assignment)))
    if (held !== undefined) throw violation('C6', `${held} is listed twice in the description of process ${processId}`)
  }
  const idle = groupState === 'Stable' ? tasks.find((task) => !active.includes(task)) : undefined
  if (idle !== undefined) throw violation('C5', `it is described as stable, but no member runs ${idle}`)
}

const repeatedIn = (names: readonly string[]): string | undefined =>
  names.find((name, index) => names.indexOf(name) !== index)
