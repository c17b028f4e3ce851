import { plural, roughly } from '@gregor/base/format'
import { partitionText } from '@gregor/client'
import type { OpenTransaction } from '../transactions/answers.ts'
import { type Finding, unknown, type Verdict, verdict } from './conditions.ts'

/** `transactions`: oldest first. */
export function checkTransactions(transactions: readonly OpenTransaction[], missing: readonly string[]): Verdict {
  const hanging = transactions.filter((transaction) => transaction.hanging && transaction.holds.length > 0)
  const findings = hanging.length === 0 ? [] : [findingOf(hanging)]
  if (missing.length > 0) return unknown('Transactions', 'Some coordinators or leaders did not answer', findings)
  const [oldest] = transactions
  const proof =
    oldest === undefined ? 'None is open' : `${transactions.length} open, the oldest for ${roughly(oldest.ageMs)}`
  return verdict('Transactions', findings, proof)
}

function findingOf(hanging: readonly OpenTransaction[]): Finding {
  const held = new Map(hanging.flatMap(({ holds }) => holds.map((hold) => [partitionText(hold), hold] as const)))
  const who = hanging.length === 1 ? 'An open transaction holds' : `${hanging.length} open transactions hold`
  return {
    condition: 'transaction-hangs',
    title: `${who} back ${held.size === 1 ? [...held.keys()].join() : plural(held.size, 'partition')}`,
    detail: `Consumers with read_committed have received no newer records for ${roughly(hanging[0]!.ageMs)}.`,
    sinceMs: hanging[0]!.startMs,
    subjects: [
      { type: 'transactions' },
      ...Array.from(held.values(), ({ topic, partition }) => ({ type: 'partition' as const, topic, partition }))
    ]
  }
}
