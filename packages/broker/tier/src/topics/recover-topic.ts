import type { TopicId } from '@gregor/base'
import { brokerConfigSources } from '@gregor/config'
import { inheritedRetention, type KeptTopic, type TopicManifest, withOwnTerms } from '@gregor/metadata'
import type { Bucket } from '@gregor/s3'
import { configsToRestore } from '../core/recovery.ts'
import { leaveOut } from '../transactions/leave-out.ts'
import type { TailReports } from '../transactions/tail-reports.ts'
import { latestHistory } from './history-notes.ts'
import type { TopicPorts } from './ports.ts'
import type { RecoveredPartition, RecoveredTopic, RecoveryOptions } from './recovery-reports.ts'
import { type PartitionSurvey, surveyTopic } from './survey-topic.ts'

/**
 * If any leaders were elected after the last upload, they had higher epochs. The restored topic must skip those epochs,
 * because clients remember them. Skipping those epochs also prevents late uploads from being mistaken for new records.
 */
const EPOCH_MARGIN = 1000

const keptPartial =
  'Transactions are restored as they are, so consumers that use read_committed may receive only a part of one.'

export interface Candidate {
  readonly topicId: TopicId
  readonly manifest: TopicManifest
  /** Undefined unless this cluster deleted the topic. */
  readonly kept: KeptTopic | undefined
}

export interface RecoverySource {
  readonly bucket: Bucket
  readonly reports: TailReports
}

/** Recreates a topic from its objects. This is a single metadata change, so a crash cannot leave it half done. */
export async function recoverTopic(
  ports: TopicPorts,
  { topicId, manifest, kept }: Candidate,
  { bucket, reports, dryRun, acceptLoss, keepPartialTransactions }: RecoveryOptions & RecoverySource
): Promise<RecoveredTopic> {
  const inherited = kept?.inherited ?? (await latestHistory(bucket, topicId))
  const history = kept?.inherited === undefined ? inherited : withOwnTerms(ports.controller.image, kept.inherited)
  const surveys = await surveyTopic(bucket, topicId, {
    partitions: manifest.partitions,
    history
  })
  const found = { name: manifest.name, topicId, partitions: surveys.map(describe) }
  const gaps = surveys.flatMap((survey, partition) => gapText(survey, partition) ?? [])
  if (gaps.length > 0 && !acceptLoss) {
    const advice =
      'Restore the missing objects, or accept the loss. If you accept the loss, the records before the gaps are permanently discarded.'
    return { ...found, outcome: 'failed', remarks: [...gaps, advice] }
  }
  const { fitted, changes } = fit(ports, manifest, surveys)
  const highest = (of: (survey: PartitionSurvey) => number): number =>
    surveys.reduce((most, survey) => Math.max(most, of(survey)), 0)
  const lastEpoch = highest((survey) => survey.lastEpoch)
  const epoch = Math.max(kept?.epoch ?? 0, lastEpoch) + EPOCH_MARGIN
  const { leftOut, remarks } =
    keepPartialTransactions === true
      ? { leftOut: undefined, remarks: surveys.some(({ producers }) => producers.length > 0) ? [keptPartial] : [] }
      : await leaveOut(ports, { reports, topicId, name: manifest.name, surveys, earlier: inherited?.leftOut })
  const rejection = await ports.controller.client.changeTier({
    kind: 'restore',
    topicId,
    manifest: fitted,
    origin: {
      epoch,
      partitions: surveys.map(({ startOffset, endOffset, epochs }) => ({ startOffset, endOffset, epochs })),
      history: { terms: {}, uncheckedBelowEpoch: epoch, ...inherited, leftOut }
    },
    nextProducerId: highest(({ nextProducerId }) => nextProducerId),
    deletedMs: kept?.deletedMs,
    validateOnly: dryRun
  })
  if (rejection !== undefined) return { ...found, outcome: 'failed', remarks: [`${rejection}.`] }
  return { ...found, outcome: 'restored', remarks: [...gaps, ...remarks, ...changes] }
}

function fit(
  { controller: { image }, nodeId, config, clock }: TopicPorts,
  manifest: TopicManifest,
  surveys: readonly PartitionSurvey[]
): { readonly fitted: TopicManifest; readonly changes: readonly string[] } {
  const nowMs = clock.wallMs()
  const oldestMs = surveys.reduce((ms, { chain }) => Math.min(ms, chain[0]?.object.maxTimestampMs ?? ms), nowMs)
  const { configs, changes } = configsToRestore(manifest, {
    inherited: inheritedRetention(manifest.configs, brokerConfigSources(image, nodeId, config)),
    oldestAgeMs: nowMs - oldestMs
  })
  const replicationFactor = Math.min(manifest.replicationFactor, image.brokers.size)
  const fewer = `Its replication factor is ${replicationFactor} instead of ${manifest.replicationFactor}, because the cluster does not have enough brokers.`
  return {
    fitted: { ...manifest, configs, replicationFactor },
    changes: replicationFactor < manifest.replicationFactor ? [...changes, fewer] : changes
  }
}

function describe({ startOffset, endOffset, chain, gaps }: PartitionSurvey, partition: number): RecoveredPartition {
  const bytes = chain.reduce((sum, { object }) => sum + object.recordBytes, 0)
  return { partition, startOffset, endOffset, bytes, newestMs: chain.at(-1)?.object.maxTimestampMs ?? null, gaps }
}

function gapText({ gaps, startOffset }: PartitionSurvey, partition: number): string | undefined {
  if (gaps.length === 0) return undefined
  const ranges = gaps.map((gap) => `${gap.startOffset} to ${gap.endOffset - 1}`).join(', ')
  return `The bucket is missing offsets ${ranges} of partition ${partition}, so the partition can only start at ${startOffset}.`
}
