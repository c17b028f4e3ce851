import type { Report, Session } from '@gregor/admin'
import { table } from '@gregor/admin/format/table'
import { totalLag } from '@gregor/admin/groups'
import type { Finding } from '@gregor/admin/health'
import { recordText } from '@gregor/admin/queues'
import {
  type LeaderReport,
  queueFacts,
  type QueueFacts,
  queueFindings,
  recordSentences,
  type ReportQuestion
} from '@gregor/admin/why'
import { count } from '@gregor/base/format'
import { type Address, partitionText } from '@gregor/client'

/** Of so many partitions the first record that is not done is explained. */
const EXPLAINED_MAX = 3

/** `gregor why [TOPIC-PARTITION] --group GROUP`. */
export async function explainQueue(
  session: Session,
  question: ReportQuestion,
  admin: Address | undefined
): Promise<Report> {
  const facts = await queueFacts(session, question, admin)
  const findings = queueFindings(facts)
  const { state, partitions, reports } = facts
  const reportAt = new Map(reports.partitions.map((report) => [partitionText(report), report]))
  return {
    json: {
      group: state.id,
      members: state.members,
      partitions: partitions.map((at) => ({ ...at, report: reportAt.get(partitionText(at)) ?? null })),
      findings,
      missing: reports.missing
    },
    text: [...queueLines(facts, reportAt), ...adviceLines(facts, findings)].join('\n'),
    healthy: findings.every(({ level }) => level !== 'problem')
  }
}

function queueLines(facts: QueueFacts, reportAt: ReadonlyMap<string, LeaderReport>): string[] {
  const { state, partitions, offsetReset } = facts
  const head = `group ${state.id}: ${count(state.members.length, 'worker')}, ${count(totalLag(partitions), 'record')} not done`
  if (partitions.length === 0) return [head, 'No worker of the group has read here yet.']
  const rows = partitions.map((at) => {
    const { acquired, available, scheduled, backoff, blocked, archiving } =
      reportAt.get(partitionText(at))?.counts ?? {}
    return [partitionText(at), at.startOffset, at.lag, acquired, available, scheduled, backoff, blocked, archiving]
  })
  const heads = [
    'partition',
    'start',
    'not done',
    ...(reportAt.size === 0 ? [] : ['held', 'ready', 'scheduled', 'backoff', 'behind key', 'dying'])
  ]
  const oldest = partitions
    .toSorted((a, b) => (b.lagSeconds ?? 0) - (a.lagSeconds ?? 0))
    .flatMap((at) => reportAt.get(partitionText(at)) ?? [])
    .filter(({ startOffset, endOffset }) => startOffset >= 0 && startOffset < endOffset)
  const skips = offsetReset === 'latest' && totalLag(partitions) === 0
  return [
    head,
    table(heads, rows),
    ...oldest.slice(0, EXPLAINED_MAX).map(oldestText),
    ...(skips
      ? [
          'The group has share.auto.offset.reset=latest: it skips records that were written before its first worker came.'
        ]
      : [])
  ]
}

function oldestText(report: LeaderReport): string {
  const { status, details } = recordSentences(report)
  return [
    `${recordText({ ...report, offset: report.record.offset })} is the first that is not done: ${status}.`,
    ...details
  ].join('\n  ')
}

/** What could not be found out, what is wrong, and what to do. */
export function adviceLines({ reports }: QueueFacts, findings: readonly Finding[]): string[] {
  const lines = reports.missing.map((why) => `What the leaders know is missing: ${why}`)
  if (findings.length === 0) return lines
  return [...lines, 'What to do:', ...findings.map(({ what, todo }) => `- ${what}: ${todo}`)]
}
