import { count, plural } from '@gregor/base/format'
import { brokerSubject, type CheckResult, named, type Observation, partitionSubject } from './check.ts'
import { connectorOffsetAdvice } from './check-jobs.ts'
import type { Facts } from './facts.ts'
import { some } from './finding.ts'

/** Reports the result of the check that each broker runs after `gregor migrate`. */
export function checkMigration({ vitals }: Facts): CheckResult | undefined {
  const results = (vitals.value ?? []).flatMap(({ id, migration }) => (migration ? { id, ...migration } : []))
  const failed = results.filter(({ differences }) => differences > 0)
  const waiting = results.filter(({ pending }) => pending > 0).map(({ id }) => id)
  if (failed.length + waiting.length === 0) return undefined
  // Replicas report the same differences, so the counts of different brokers cannot be added up.
  const describe = ({ id, differences, lostOffsets, file }: (typeof failed)[number]): string =>
    `broker ${id} lists ${count(differences, 'difference')} in ${file}${lostOffsets > 0 ? `, including ${count(lostOffsets, 'committed offset')}` : ''}`
  const observation: Observation | false = failed.length > 0 && {
    condition: 'migration-failed',
    title: `the migration from Kafka lost ${failed.some(({ lostOffsets }) => lostOffsets > 0) ? 'committed offsets' : 'data'}`,
    detail: failed.map(describe).join('; '),
    todo: "keep Kafka's files, and either roll back or repair each difference. Then delete the files that list the differences",
    subjects: failed.map(({ id }) => brokerSubject(id))
  }
  const unknown = waiting.length > 0 ? `the migration check has not finished on ${named('broker', waiting)}` : undefined
  return { summary: '', observations: [observation], unknown }
}

/**
 * Finds groups whose committed offset is beyond the log end. Such a group shows a lag of 0, but it will skip any
 * records that are written below that offset.
 */
export function checkOffsets({ groups, jobs }: Facts): CheckResult | undefined {
  const ahead = (groups.value?.items ?? []).flatMap(({ id, beyondEnd }) => (beyondEnd ? { id, ...beyondEnd } : []))
  if (ahead[0] === undefined) return undefined
  const { id, topic, committedOffset, endOffset } = ahead[0]
  const who = ahead.length === 1 ? `group ${id} has` : `${plural(ahead.length, 'group')} have`
  const names = ahead.length === 1 ? '' : `. The groups are ${some(ahead.map((group) => group.id))}`
  const observation: Observation = {
    condition: 'offsets-beyond-end',
    title: `${who} committed offsets beyond the end of the log`,
    detail: `group ${id} is at offset ${committedOffset}, but the log ends at ${endOffset}. Records were lost, or the offsets come from another cluster, so consumers may skip records${names}`,
    todo:
      connectorOffsetAdvice({ jobs }, id) ??
      `stop the consumers, and choose new offsets with \`gregor groups reset-offsets ${id} --topic ${topic}\``,
    subjects: [...ahead.map((group) => ({ type: 'group', group: group.id }) as const), partitionSubject(ahead[0])]
  }
  return { summary: '', observations: [observation] }
}
