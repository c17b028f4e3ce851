import { LeaderEpoch, Offset, PartitionEpoch } from '@gregor/base'
import type { PartitionLog } from '@gregor/log'
import { kinds, type Link, type MetadataRecord, type MirrorState, type PromotionPoint } from '@gregor/metadata'
import { batchesOf, type NewBatch } from '@gregor/protocol'
import type { MirrorLog } from '../../src/index.ts'
import { batchOf, p0, SimCluster, type SimClusterOptions, topicId } from './sim-cluster.ts'

export const AMBIGUOUS_END = 1000

export const link: Link = {
  name: 'east',
  bootstrap: ['source:9092'],
  sourceClusterId: 'source',
  state: 'running',
  topics: ['*'],
  excludedTopics: [],
  groups: [],
  copiesAcls: false,
  schemas: 'none',
  keepsRecords: false,
  forwardsWrites: false
}

/** Commits the metadata entry that the controller writes when the mirror's state changes. */
export function moveMirror(
  { controller, image }: SimCluster,
  state: MirrorState,
  {
    addedEpochs = 0,
    point,
    ...fields
  }: { readonly addedEpochs?: number; readonly point?: PromotionPoint; readonly sourceProducerIdsEnd?: number } = {}
): void {
  const mirror = { link: link.name, topicId, hasSourceId: true, state, sinceMs: 0, promotionPoints: point && [point] }
  const { topic: _, ...partition } = image
  const leaderEpoch = LeaderEpoch(image.leaderEpoch + addedEpochs)
  const partitionEpoch = PartitionEpoch(image.partitionEpoch + 1)
  const raise: MetadataRecord = { type: 'partition', ...partition, leaderEpoch, partitionEpoch }
  controller.commit([kinds.mirrors.record(topicId, { ...mirror, ...fields }), raise])
}

export async function promote(cluster: SimCluster, offset: number, sourceEpoch: number): Promise<void> {
  const { logEndOffset } = cluster.log(cluster.image.leader)
  const gapOffset = logEndOffset < offset ? logEndOffset : undefined
  moveMirror(cluster, 'promoted', { addedEpochs: 1000, point: { offset, sourceEpoch, gapOffset } })
  await cluster.settle()
}

export async function startWithLink(options: SimClusterOptions = {}): Promise<SimCluster> {
  const cluster = await SimCluster.start(options)
  cluster.controller.commit([kinds.links.record(link.name, link), kinds.ambiguousProducerIdsEnd.record(AMBIGUOUS_END)])
  return cluster
}

/** Starts a cluster whose topic is an empty mirror, led by broker 1 in epoch 100. */
export async function startMirror(options: SimClusterOptions = {}): Promise<SimCluster> {
  const cluster = await startWithLink(options)
  moveMirror(cluster, 'copying', { addedEpochs: 100 })
  await cluster.settle()
  return cluster
}

export function mirrorLogOf(cluster: SimCluster): MirrorLog {
  const log = cluster.node(cluster.image.leader).manager.mirrorLog(topicId, p0)
  if (!log.ok) throw new Error(`the leader has no mirror log: error ${log.error}`)
  return log.value
}

export const sourceBatch = (baseOffset: number, leaderEpoch: number, values: string, batch: Partial<NewBatch> = {}) =>
  batchOf(values.split(' '), { baseOffset, leaderEpoch, ...batch })

/** Appends the batches on the leader, without waiting for the followers. */
export function appendCopies(cluster: SimCluster, ...batches: Buffer[]): void {
  const appended = mirrorLogOf(cluster).append(Buffer.concat(batches))
  if (!appended.ok) throw new Error(appended.error.message)
}

export async function copy(cluster: SimCluster, ...batches: Buffer[]): Promise<void> {
  appendCopies(cluster, ...batches)
  await cluster.settle()
}

/** Runs the cluster until `work` has finished. */
export async function finish(cluster: SimCluster, work: Promise<unknown>): Promise<void> {
  await cluster.settle()
  await work
  await cluster.settle()
}

/** Truncates the mirror and bumps its epoch, as a link does. */
export async function cut(cluster: SimCluster, offset: number): Promise<void> {
  await finish(cluster, mirrorLogOf(cluster).cut(Offset(offset)))
  moveMirror(cluster, 'copying', { addedEpochs: 1 })
  await cluster.settle()
}

export const epochsOf = (log: PartitionLog): string[] =>
  log.mirror.epochs.map(({ epoch, startOffset }) => `${epoch}@${startOffset}`)

/** Returns the offset and the bytes of each batch. */
export async function batchesFrom(log: PartitionLog, start: Offset, upTo = log.logEndOffset): Promise<string[]> {
  const batches: string[] = []
  for (let next = start; next < upTo;) {
    const { records, nextOffset } = await log.read(next, { maxBytes: 1 << 20, upTo, minOneBatch: true })
    if (nextOffset <= next) throw new Error(`nothing at offset ${next}`)
    for (const { baseOffset, position, sizeBytes } of batchesOf(records))
      batches.push(`${baseOffset} ${records.toString('base64', position, position + sizeBytes)}`)
    next = nextOffset
  }
  return batches
}
