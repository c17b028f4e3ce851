import type { ResultOf, Session } from '@gregor/admin'
import { failOverLink, promoteLink, refusalOf, reverseLink } from '@gregor/admin/links'
import { groupBy } from '@gregor/base'
import { count, duration, printable, time } from '@gregor/base/format'
import { bullets, table } from '../../format/table.ts'
import type { Report } from '../../report.ts'
import {
  type ChangeOptions,
  changeReport,
  namesText,
  problemText,
  selection,
  type SourceOptions,
  topicsText
} from './shared.ts'

type Failover = ResultOf<typeof failOverLink>

const nothingToDo = (name: string): string =>
  `None of these topics is a read-only mirror. \`gregor link status ${name}\` shows their states.`

const wayBack = (name: string): string =>
  `If the old source is a Gregor cluster, run \`gregor link reverse ${name}\` against it to make it a mirror of this cluster.`

export async function promote(
  session: Session,
  name: string,
  topics: string[],
  options: ChangeOptions & { readonly fence?: boolean; readonly wait?: number; readonly accept?: string[] }
): Promise<Report> {
  const input = {
    ...selection(name, topics, options),
    fence: options.fence,
    waitMs: options.wait,
    accept: options.accept
  }
  const json = await promoteLink.run(session, input)
  if (json.topics.length === 0) return changeReport(json, nothingToDo(name))
  if (json.dryRun)
    return changeReport(json, `Link ${name} has caught up. The command would promote ${topicsText(json)}.`)
  return changeReport(
    json,
    `Promoted ${topicsText(json)}. This cluster has all of the source's records, and accepts writes.`,
    json.fenced ? 'The source now denies the Write permission on these topics to everyone except super users.' : '',
    `Point the clients of these topics at this cluster. ${wayBack(name)}`
  )
}

/** The refusals that `--yes` overrides. */
const QUESTIONS = new Set(['source-answers', 'removes-much'])

export async function failover(
  confirm: (question: string) => Promise<boolean>,
  session: Session,
  name: string,
  topics: string[],
  options: ChangeOptions & { readonly yes?: boolean; readonly allowTorn?: boolean }
): Promise<Report> {
  const input = { ...selection(name, topics, options), confirmed: options.yes, allowTorn: options.allowTorn }
  const json = await failOverLink.run(session, input).catch(async (error: unknown) => {
    const problems = refusalOf(error)?.problems
    const isQuestion = problems?.every(({ code }) => QUESTIONS.has(code)) === true
    if (!isQuestion || !(await confirm(`${problems.map(problemText).join('\n')}\nFail over now?`))) throw error
    return failOverLink.run(session, { ...input, confirmed: true })
  })
  if (json.topics.length === 0) return changeReport(json, nothingToDo(name))
  const { dryRun } = json
  return changeReport(
    json,
    dryRun
      ? `Link ${name} can fail over ${topicsText(json)}.`
      : `Failed over ${topicsText(json)}. This cluster accepts writes.`,
    lossText(json),
    ...removedLines(json),
    ...transactionLines(json),
    ...unprovenLines(json),
    dryRun
      ? ''
      : `Point the clients of these topics at this cluster. ${wayBack(name)} That command first saves any records that this cluster is missing.`
  )
}

function lossText({ lostSeconds, completeUntilMs }: Failover): string {
  if (lostSeconds === null || completeUntilMs === null) return 'Recovery point: unknown.'
  return `Recovery point: ${duration(lostSeconds * 1000)}. Records that the source accepted after ${time(completeUntilMs)} may be lost.`
}

function removedLines({ removed, dryRun }: Failover): string[] {
  if (removed.length === 0) return []
  const rows = Array.from(
    groupBy(removed, ({ topic }) => topic),
    ([topic, partitions]) => [
      topic,
      String(partitions.reduce((sum, one) => sum + one.records, 0)),
      partitions[0]!.savedIn
    ]
  )
  return [
    `So that no transaction is torn, these records ${dryRun ? 'would be' : 'were'} saved and then removed:`,
    table(['topic', 'records', 'saved to'], rows)
  ]
}

function transactionLines({ transactions, dryRun }: Failover): string[] {
  if (transactions.length === 0) return []
  const lineOf = ({ producerId, producerEpoch, abortedIn, committedIn }: Failover['transactions'][number]): string =>
    committedIn.length === 0
      ? `producer ${producerId} (epoch ${producerEpoch}): aborted in ${namesText(abortedIn)}`
      : printable(
          `producer ${producerId} (epoch ${producerEpoch}): aborted in ${abortedIn.join(', ')}, but COMMITTED in ${committedIn.join(', ')}`
        )
  // Only the list of the transactions that are aborted everywhere may be shortened.
  return [
    `The failover ${dryRun ? 'would abort' : 'aborts'} ${count(transactions.length, 'open transaction')}:`,
    ...transactions.filter(({ committedIn }) => committedIn.length > 0).map((torn) => `- ${lineOf(torn)}`),
    ...bullets(transactions.filter(({ committedIn }) => committedIn.length === 0).map(lineOf))
  ]
}

function unprovenLines({ unproven }: Failover): string[] {
  if (unproven.length === 0) return []
  return [
    'The transactions that end at or after these offsets may be torn:',
    ...unproven.map(({ topic, partition, offset }) => printable(`- ${topic}-${partition}: ${offset}`))
  ]
}

export async function reverse(
  session: Session,
  name: string,
  topics: string[],
  options: SourceOptions
): Promise<Report> {
  const { source: bootstrap, client, rate: bytesPerSecond } = options
  const json = await reverseLink.run(session, {
    ...selection(name, topics, options),
    bootstrap,
    client,
    bytesPerSecond
  })
  if (json.topics.length === 0) return changeReport(json, `These topics are already mirrors of link ${name}.`)
  const rows = Array.from(
    groupBy(json.diverged, ({ topic }) => topic),
    ([topic, partitions]) => {
      const records = partitions.reduce((sum, one) => sum + one.records, 0)
      return [
        topic,
        partitions.every(({ isExact }) => isExact) ? String(records) : `up to ${records}`,
        `${topic}.diverged`
      ]
    }
  )
  const what = `${topicsText(json)} from cluster ${json.sourceClusterId}`
  return changeReport(
    json,
    json.dryRun
      ? `Link ${name} would copy ${what}.`
      : `Link ${name} now copies ${what}. The topics are read-only here.`,
    ...(rows.length === 0
      ? ['No records have diverged.']
      : [
          'Only this cluster has the following records. They are saved before the logs are truncated:',
          table(['topic', 'records', 'saved to'], rows)
        ]),
    json.dryRun ? '' : `To move the clients back, stop the producers and run \`gregor link promote ${name}\` here.`
  )
}
