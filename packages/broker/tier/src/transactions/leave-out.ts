import type { TopicId } from '@gregor/base'
import { time } from '@gregor/base/format'
import type { LeftOut, TopicHistory } from '@gregor/metadata'
import type { TopicPorts } from '../topics/ports.ts'
import type { PartitionSurvey } from '../topics/survey-topic.ts'
import { readCommits } from './read-commits.ts'
import type { Judgement, TailReports } from './tail-reports.ts'

export interface Leaving {
  readonly reports: TailReports
  readonly topicId: TopicId
  readonly name: string
  readonly surveys: readonly PartitionSurvey[]
  /** What earlier restores of the topic have left out. */
  readonly earlier: TopicHistory['leftOut']
}

/** Decides which transactions a restored topic leaves out, and explains the decision. */
export async function leaveOut(
  ports: TopicPorts,
  { reports, topicId, name, surveys, earlier }: Leaving
): Promise<{ readonly leftOut: TopicHistory['leftOut']; readonly remarks: readonly string[] }> {
  const judgement = await reports.judge(ports, { topicId, name, chains: surveys.map(({ chain }) => chain) })
  const leftOut: Record<number, readonly LeftOut[]> = {}
  const remarks: string[] = []
  for (const [partition, survey] of surveys.entries()) {
    const found = await findIncomplete(survey, judgement)
    const all = [...(earlier?.[partition] ?? []).filter(([, , endOffset]) => endOffset > survey.startOffset), ...found]
    if (all.length > 0) leftOut[partition] = all
    if (found.length > 0)
      remarks.push(`In partition ${partition}, these transactions are left out: ${rangesText(found)}.`)
  }
  if (remarks.length > 0) remarks.push(whyText(judgement, Object.values(leftOut).flat()))
  if (remarks.length > 0 || surveys.some(({ producers }) => producers.length > 0)) remarks.push(...clockText(judgement))
  return { leftOut: Object.keys(leftOut).length > 0 ? leftOut : undefined, remarks }
}

/**
 * Finds each producer's first committed transaction that may be incomplete. The producer's later transactions are left
 * out with it, so that what remains is a state that the application once had.
 */
async function findIncomplete(survey: PartitionSurvey, { horizon, source }: Judgement): Promise<LeftOut[]> {
  const { chain, endOffset, cutTransactions } = survey
  const commits = await readCommits(chain, { ...source, horizon, beforeMs: 0, isWanted: () => true })
  const firstOffsets = new Map(Array.from(commits, ([producerId, [first]]) => [producerId, first!.firstOffset]))
  for (const { producerId, firstOffset, isCommitted } of cutTransactions)
    if (isCommitted && !firstOffsets.has(producerId)) firstOffsets.set(producerId, firstOffset)
  return Array.from(firstOffsets, ([producerId, firstOffset]) => [producerId, firstOffset, endOffset])
}

const RANGES_MAX = 5

function rangesText(ranges: readonly LeftOut[]): string {
  const first = ranges
    .slice(0, RANGES_MAX)
    .map(([producerId, offset]) => `those of producer ${producerId} from offset ${offset}`)
  const more = ranges.length > RANGES_MAX ? `, and those of ${ranges.length - RANGES_MAX} more` : ''
  return `${first.join(', ')}${more}`
}

function whyText(
  { horizon, source: { skewMs }, isLost, untiered, unreported }: Judgement,
  ranges: readonly LeftOut[]
): string {
  const producerIds = new Set(ranges.map(([producerId]) => producerId))
  const names = [...new Set(untiered.flatMap(([producerId, , topic]) => (producerIds.has(producerId) ? topic : [])))]
  const sentences = ['The bucket may lack parts of these transactions, so they count as aborted.']
  if (!isLost) sentences.push('Other topics keep their parts.')
  if (names.length > 0)
    sentences.push(`Their producers also wrote to topics that were not tiered: ${names.sort().join(', ')}.`)
  if (unreported?.endMs === horizon.allMs) {
    const { partition, endMs } = unreported
    sentences.push(
      `No leader reported which transactions ${partition} had not uploaded, and the bucket has none of its records${endMs > 0 ? ` after ${time(endMs)}` : ''}.`
    )
  }
  if (skewMs > 0)
    sentences.push(`The brokers' clocks differed by up to ${skewMs} ms, so that much more time is left out.`)
  const advice =
    'Consumers that use read_uncommitted still receive their records. To restore them as committed instead, use --keep-partial-transactions.'
  return [...sentences, advice].join(' ')
}

/** Says what the bucket cannot show. */
function clockText({ isLost, unreported, hasOldMarkers }: Judgement): string[] {
  if (hasOldMarkers || (unreported?.endMs ?? 0) > 0)
    return [
      'Releases up to 0.3.0 did not record which transactions were uploaded, so these were judged by their timestamps. If the clocks of the brokers or producers differed, or records had timestamps in the future, check the last transactions of each producer.'
    ]
  return isLost
    ? [
        "If a broker's clock was set back after its last report to the bucket, normally in the last 30 seconds, check the transactions of that time."
      ]
    : []
}
