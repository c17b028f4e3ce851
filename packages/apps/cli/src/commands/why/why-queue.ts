import type { InputOf, ResultOf, Session } from '@gregor/admin'
import { totalLag } from '@gregor/admin/groups'
import { recordText } from '@gregor/admin/queues'
import { explainQueue, explainRecord, type LeaderReport, recordSentences } from '@gregor/admin/why'
import { count } from '@gregor/base/format'
import { partitionText } from '@gregor/client'
import { table } from '../../format/table.ts'
import type { Report } from '../../report.ts'

type Queue = ResultOf<typeof explainQueue>

/** The maximum number of partitions for which the command explains the first unfinished record. */
const EXPLAINED_MAX = 3

export async function whyQueue(session: Session, question: InputOf<typeof explainQueue>): Promise<Report> {
  const queue = await explainQueue.run(session, question)
  const { offsetReset: _, ...json } = queue
  return reportOf(json, queueLines(queue))
}

export async function whyRecord(session: Session, question: InputOf<typeof explainRecord>): Promise<Report> {
  const json = await explainRecord.run(session, question)
  return reportOf(json, [`${recordText(json)} in group ${json.group}: ${json.status}`, ...json.details])
}

function reportOf(json: Pick<Queue, 'findings' | 'missing'>, lines: readonly string[]): Report {
  const { findings, missing } = json
  const gaps = missing.map((why) => `The leaders' reports are incomplete: ${why}`)
  const advice = findings.length === 0 ? [] : ['What to do:', ...findings.map(({ what, todo }) => `- ${what}: ${todo}`)]
  const healthy = findings.every(({ level }) => level !== 'problem')
  return { json, text: [...lines, ...gaps, ...advice].join('\n'), healthy }
}

function queueLines({ group, members, partitions, offsetReset, findings }: Queue): string[] {
  const hasProblem = findings.some(({ level }) => level === 'problem')
  const isKnown = !hasProblem || (partitions.length > 0 && partitions.every(({ lag }) => lag !== null))
  const unfinished = isKnown ? count(totalLag(partitions), 'record') : 'an unknown number of records'
  const head = `group ${group}: ${count(members.length, 'worker')}, ${unfinished} not done`
  if (partitions.length === 0)
    return hasProblem ? [head] : [head, 'No worker in the group has sent a fetch request yet.']
  const rows = partitions.map((at) => {
    const { acquired, available, scheduled, backoff, blocked, archiving } = at.report?.counts ?? {}
    return [partitionText(at), at.startOffset, at.lag, acquired, available, scheduled, backoff, blocked, archiving]
  })
  const heads = ['partition', 'start', 'not done']
  if (partitions.some(({ report }) => report !== null))
    heads.push('held', 'ready', 'scheduled', 'backoff', 'blocked', 'archiving')
  const oldest = partitions
    .toSorted((a, b) => (b.lagSeconds ?? 0) - (a.lagSeconds ?? 0))
    .flatMap((at) => at.report ?? [])
    .filter(({ startOffset, endOffset }) => startOffset >= 0 && startOffset < endOffset)
  const lines = [head, table(heads, rows), ...oldest.slice(0, EXPLAINED_MAX).map(oldestText)]
  if (offsetReset === 'latest' && isKnown && totalLag(partitions) === 0)
    lines.push(
      'The group has share.auto.offset.reset=latest, so it skips records that were written before its first worker joined.'
    )
  return lines
}

function oldestText(report: LeaderReport): string {
  const { status, details } = recordSentences(report)
  const name = recordText({ ...report, offset: report.record.offset })
  return [`${name} is the oldest unfinished record: ${status}.`, ...details].join('\n  ')
}
