import { groupBy } from '@gregor/base'
import { plural } from '@gregor/base/format'
import { eventsOf, sum } from '../vitals/history.ts'
import type { Vitals } from '../vitals/vitals.ts'
import { brokerSubject, type Finding, type Verdict } from './conditions.ts'

/** The limit of the alert. */
const RETENTION_USED_MAX = 0.8

/** Locks are no reason here: workers that hold all that they may are busy. */
const stallDetails: Readonly<Record<string, string>> = {
  'waiting-records': 'Too many records wait for their time, their key, another try or the dead-letter topic.',
  memory: 'The broker has no memory for more records that wait.',
  coordinator: 'The broker cannot save the progress of the group.'
}

/** What goes wrong in the share groups that the caller may see. */
export function checkQueues(vitals: readonly Vitals[], maySee: (group: string) => boolean): Verdict {
  const ofGroups = [...expiring(vitals), ...stalled(vitals)].filter(({ group }) => maySee(group))
  const findings = ofGroups.map(({ group, ...finding }): Finding => ({
    ...finding,
    subjects: [{ type: 'group', group }]
  }))
  return { findings: [...findings, ...vitals.flatMap(droppedLetters)] }
}

type GroupFinding = Omit<Finding, 'subjects'> & { readonly group: string }

function expiring(vitals: readonly Vitals[]): GroupFinding[] {
  return vitals
    .flatMap(({ retentionUsed = [] }) => retentionUsed)
    .filter(([, part]) => part > RETENTION_USED_MAX)
    .map(([group, part]) => ({
      condition: 'queue-expires',
      group,
      of: group,
      title: `A record of queue ${group} has waited for ${Math.round(part * 100)} % of retention.ms`,
      detail: 'Retention does not wait for queues: a record that it deletes is never delivered.'
    }))
}

function stalled(vitals: readonly Vitals[]): GroupFinding[] {
  const all = vitals.flatMap(({ stalls = [] }) => stalls).filter(({ reason }) => reason in stallDetails)
  return Array.from(
    groupBy(all, ({ group }) => group),
    ([group, own]) => ({
      condition: 'queue-stalled',
      group,
      of: group,
      title: `Queue ${group} gets no new records from ${plural(sum(own.map(({ partitions }) => partitions)), 'partition')}`,
      detail: [...new Set(own.map(({ reason }) => stallDetails[reason]))].join(' ')
    })
  )
}

function droppedLetters(own: Vitals): Finding[] {
  const { count, sinceMs } = eventsOf(own, 'droppedLetters', 15)
  if (count === 0) return []
  return [
    {
      condition: 'dead-letters-dropped',
      of: own.id,
      sinceMs,
      title: `Broker ${own.id} has dropped ${plural(count, 'dead letter')}`,
      detail: 'The dead-letter topic of a share group does not take them.',
      subjects: [brokerSubject(own.id)]
    }
  ]
}
