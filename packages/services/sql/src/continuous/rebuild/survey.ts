import { logPlace, offsetsAt, partitionText, retry, selectPartitions, unlessCode } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import type { ChildContext } from '@gregor/runtime/child'
import { ask } from '../../tables/calls.ts'
import type { PlanInput } from '../plan/plan.ts'
import type { InputStart, QueryConfig } from '../query-config.ts'
import type { Checkpoint } from '../run/checkpoint.ts'
import { hasLostRecords, truncationOf } from '../run/log-checks.ts'
import { resumedPartition } from '../run/start-offsets.ts'
import { deletedInput, dependenceOf, type InputFacts, type PartitionFacts } from './loss.ts'

/** A query as it is served, and how far its tasks have come. */
export interface Served {
  readonly config: QueryConfig
  readonly checkpoints: readonly Checkpoint[]
}

type Wanted = Pick<QueryConfig, 'options' | 'tables'>

/**
 * Looks up the inputs of a definition, and compares them with what the served query has read. This happens during the
 * statement, so that `start = 'latest'` includes every record that is written after the statement returns.
 */
export function surveyInputs(
  context: ChildContext,
  wanted: Wanted,
  inputs: readonly PlanInput[],
  served?: Served
): Promise<InputFacts[]> {
  return Promise.all(inputs.map((input) => retry(context, () => survey(context, wanted, input, served))))
}

async function survey(context: ChildContext, wanted: Wanted, input: PlanInput, served?: Served): Promise<InputFacts> {
  const { cluster } = context
  const {
    role,
    table: { topic }
  } = input
  const metadata = await unlessCode(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, cluster.topic(topic))
  if (metadata === undefined) throw deletedInput(topic, wanted.options)
  const places = selectPartitions(topic, metadata)
  const offsetsOf = async (place: number, readCommitted: boolean): Promise<number[]> =>
    (await offsetsAt(cluster, places, place, { readCommitted })).map(({ offset }) => offset)
  const known = served?.config.starts.filter((start) => start.topic === topic) ?? []
  const earlier = known.find((start) => start.role === role) ?? known[0]
  const isKept = earlier?.topicId === metadata.topicId
  const logStarts = await offsetsOf(logPlace.earliest, true)
  const isLatest = wanted.options.start === 'latest' && role === 'stream' && (earlier === undefined || isKept)
  const offsets = isLatest ? await offsetsOf(logPlace.latest, true) : logStarts
  const fresh: InputStart = { topic, role, topicId: metadata.topicId, offsets, isLatest }
  const ends = isKept ? await offsetsOf(logPlace.latest, false) : []
  const partitions = ends.map(async (end, partition): Promise<PartitionFacts> => {
    const read = readOf(served!, earlier!, partition)
    const cut = (await truncationOf(context, read, read.last)) ?? (end < read.offset ? end : undefined)
    return { read, logStart: logStarts[partition]!, cut }
  })
  const [{ isCompacted }, ...facts] = await Promise.all([ask(context, 'sql.topic', { topic }), ...partitions])
  // A refreshed view has counted only what its input still has.
  const dependence = served?.config.options.refreshMs === undefined ? dependenceOf(wanted, input) : 'contents'
  return { input, dependence, isCompacted, logStarts, fresh, earlier, partitions: facts }
}

function readOf({ checkpoints }: Served, start: InputStart, partition: number): PartitionFacts['read'] {
  const floor = start.offsets[partition] ?? 0
  const saved = checkpoints.map((checkpoint) => resumedPartition(start, checkpoint, partition)).find(Boolean)
  return saved ?? { topic: start.topic, partition, offset: floor, first: floor, records: 0 }
}

/** Describes the partitions from which compaction has removed records that a query has read as history. */
export async function compactionLosses(
  context: ChildContext,
  inputs: readonly InputFacts[],
  bytesMax?: number
): Promise<string[]> {
  const histories = inputs.filter(({ dependence, isCompacted }) => dependence === 'history' && isCompacted)
  const partitions = histories.flatMap((facts) => facts.partitions)
  const losses: string[] = []
  for (const { read, logStart, cut } of partitions) {
    if (cut !== undefined || logStart > read.first) continue
    if (await hasLostRecords(context, read, read, bytesMax && bytesMax / partitions.length))
      losses.push(`Compaction has removed records of ${partitionText(read)} that the query has read.`)
  }
  return losses
}
