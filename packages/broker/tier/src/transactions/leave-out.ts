import type { TopicId } from '@gregor/base'
import type { LeftOut, TopicHistory } from '@gregor/metadata'
import type { Bucket } from '../bucket.ts'
import { Footers } from '../read/footers.ts'
import type { TopicPorts } from '../topics/ports.ts'
import type { PartitionSurvey } from '../topics/survey-topic.ts'
import { findIncomplete } from './find-incomplete.ts'
import type { TailReports } from './tail-reports.ts'

export interface Leaving {
  readonly bucket: Bucket
  readonly reports: TailReports
  readonly topicId: TopicId
  readonly surveys: readonly PartitionSurvey[]
  /** What earlier restores of the topic have left out. */
  readonly earlier: TopicHistory['leftOut']
}

/** Decides which transactions a restored topic leaves out, and explains the decision. */
export async function leaveOut(
  { controller, config }: TopicPorts,
  { bucket, reports, topicId, surveys, earlier }: Leaving
): Promise<{ readonly leftOut: TopicHistory['leftOut']; readonly remarks: readonly string[] }> {
  const { horizon, untiered, isReported } = await reports.horizonOf(topicId, controller.image)
  const unreported = surveys.filter((_, partition) => !isReported(partition))
  const isTransactional = surveys.some(({ producers }) => producers.length > 0)
  const elsewhere = isTransactional && unreported.length === surveys.length ? await reports.livePartitions() : []
  // Without a report, any transaction after a producer's last uploaded one may have had a part in the partition's tail.
  for (const { producers } of [...unreported, ...elsewhere])
    for (const { producerId, lastTimestampMs } of producers) horizon.add(producerId, lastTimestampMs + 1)
  const search = {
    bucket,
    footers: new Footers(bucket),
    horizon,
    expirationMs: config.values['producer.id.expiration.ms']
  }
  const leftOut: Record<number, readonly LeftOut[]> = {}
  const remarks: string[] = []
  for (const [partition, survey] of surveys.entries()) {
    const found = await findIncomplete(survey, search)
    const all = [...(earlier?.[partition] ?? []).filter(([, , endOffset]) => endOffset > survey.startOffset), ...found]
    if (all.length > 0) leftOut[partition] = all
    if (found.length > 0)
      remarks.push(`In partition ${partition}, these transactions are left out: ${rangesText(found)}.`)
  }
  if (remarks.length > 0) {
    const producerIds = new Set(Object.values(leftOut).flatMap((ranges) => ranges.map(([producerId]) => producerId)))
    const names = new Set(untiered.flatMap(([producerId, , topic]) => (producerIds.has(producerId) ? topic : [])))
    remarks.push(whyText([...names].sort()))
  }
  if (unreported.length > 0 && isTransactional) remarks.push(unverified)
  return { leftOut: Object.keys(leftOut).length > 0 ? leftOut : undefined, remarks }
}

const RANGES_MAX = 5

function rangesText(ranges: readonly LeftOut[]): string {
  const first = ranges
    .slice(0, RANGES_MAX)
    .map(([producerId, offset]) => `those of producer ${producerId} from offset ${offset}`)
  const more = ranges.length > RANGES_MAX ? `, and those of ${ranges.length - RANGES_MAX} more` : ''
  return `${first.join(', ')}${more}`
}

function whyText(untieredTopics: readonly string[]): string {
  const untiered =
    untieredTopics.length === 0
      ? ''
      : ` Their producers also wrote to topics that were not tiered: ${untieredTopics.join(', ')}.`
  return `The bucket may lack parts of these transactions, so they count as aborted.${untiered} Consumers that use read_uncommitted still receive their records. To restore them as committed instead, use --keep-partial-transactions.`
}

const unverified =
  'The topic was written with transactions, but not all of its leaders reported which ones were not uploaded, as in releases up to 0.3.0. A recent transaction may be only partly restored.'
