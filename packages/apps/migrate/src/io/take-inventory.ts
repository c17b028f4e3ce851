import { join } from 'node:path'
import { groupBy } from '@gregor/base'
import { coordinatorPartition } from '@gregor/kafka-api'
import { groupRecordCodec, shareStateCodec, transactionRecordCodec } from '@gregor/coordinator'
import { LOG_SUFFIX, offsetFileName } from '@gregor/log'
import { internalTopics, type MetadataImage } from '@gregor/metadata'
import { lastOffsetOf, prepareZstd, Reader } from '@gregor/protocol'
import { compareMetadata, metadataInventory } from '../check/compare-metadata.ts'
import { EntryReplay, type SkippedRecord } from '../check/entry-replay.ts'
import { type Entry, type Inventory, type LogInventory, logName } from '../check/inventory.ts'
import { coordinatorTopics, kafkaPartitionOf } from '../check/kafka-keys.ts'
import { type Findings, abbreviatedList } from '../findings.ts'
import type { FoundLog, KafkaState } from '../plan/found.ts'
import { offsetsOf } from '../plan/plan-files.ts'
import { listFiles } from './read-log-dir.ts'
import type { FoundNode } from './read-node.ts'
import { retryIfDeleted, scanFile } from './scan-file.ts'

/** Kafka 4.0 used these record types to cache topic metadata. Gregor ignores them, as do later versions of Kafka. */
const OBSOLETE_TYPES = new Set([4, 9])

/** A record blocks the migration if the coordinator would be unable to find or read that record. */
export async function takeInventory(
  found: FoundNode,
  options: { readonly nodeId: number; readonly imported: MetadataImage; readonly findings: Findings }
): Promise<Inventory> {
  const { nodeId, imported, findings } = options
  await prepareZstd()
  const logs: LogInventory[] = []
  const skipped: (SkippedRecord & { readonly log: FoundLog })[] = []
  const stranded: string[] = []
  // If streams.version was lowered to 0, neither Kafka nor Gregor describes the streams groups that remain.
  const hasStreams = (found.image.features.get('streams.version') ?? 0) > 0
  for (const { path, log } of found.dirs.flatMap((dir) => dir.logs.map((each) => ({ path: dir.path, log: each })))) {
    const { topic, topicId = '', partition } = log
    const partitions = found.image.topics.get(topicId)?.partitions ?? []
    const state = partitions[partition]
    if (state?.replicas.includes(nodeId) !== true) continue
    const read = await retryIfDeleted(found.state, () => readLog(join(path, log.name), log, found.state))
    if (read.damage !== undefined) {
      findings.obstacle(`${read.damage}. Restore the file, or let Kafka copy this replica from another broker`)
    }
    for (const record of read.skipped) skipped.push({ ...record, log })
    // If partitions were added to an internal topic, Kafka looks in the wrong partition for keys that were written
    // before the change.
    const byPlace = groupBy(read.entries, ({ owner }) => kafkaPartitionOf(owner, partitions.length) === partition)
    for (const { owner } of byPlace.get(false) ?? []) stranded.push(owner)
    const { endOffset } = read
    logs.push({
      topic,
      topicId,
      partition,
      leaderEpoch: state.leaderEpoch,
      committedOffset: state.replicas.length === 1 ? endOffset : Math.min(log.highWatermark, endOffset),
      endOffset,
      wasLeader: state.lastLeader === nodeId,
      entries: (byPlace.get(true) ?? []).filter(({ protocol }) => hasStreams || protocol !== 'streams')
    })
  }
  if (stranded.length > 0) {
    findings.note(
      `The state of ${abbreviatedList([...new Set(stranded)])} is stored in partitions where Kafka does not look for it, probably because partitions were added to an internal topic. This state is not checked`
    )
  }
  reportSkipped(skipped, findings)
  const inventory = { ...metadataInventory(found.image), logs }
  checkImported(inventory, imported, findings)
  return inventory
}

interface ReadLog {
  readonly endOffset: number
  readonly entries: readonly Entry[]
  readonly skipped: readonly SkippedRecord[]
  readonly damage: string | undefined
}

/** Reads a coordinator log in full. For any other log, reads only the unflushed part, and only if Kafka was killed. */
async function readLog(directory: string, log: FoundLog, state: KafkaState): Promise<ReadLog> {
  const { topic, recoveryPoint, logStartOffset = 0 } = log
  const replay = coordinatorTopics.includes(topic) ? new EntryReplay(topic, decoderOf(topic)) : undefined
  if (replay === undefined && log.endOffset !== undefined)
    return { endOffset: log.endOffset, entries: [], skipped: [], damage: undefined }
  const bases = offsetsOf({ files: await listFiles(directory) }, LOG_SUFFIX)
  let endOffset = 0
  let damage: string | undefined
  for (const [index, base] of bases.entries()) {
    const isFlushed = state === 'stopped' || (bases[index + 1] ?? Infinity) <= recoveryPoint
    if (replay === undefined && isFlushed) continue
    const path = join(directory, offsetFileName(base, LOG_SUFFIX))
    endOffset = base
    const tornAt = await scanFile(path, 0, (buffer, at) => {
      replay?.batch(buffer, at, logStartOffset)
      endOffset = lastOffsetOf(buffer, at) + 1
    })
    if (tornAt === undefined) continue
    if (isFlushed) damage = `${path} has no valid batch at byte ${tornAt}`
    break
  }
  return { endOffset, entries: [], skipped: [], ...replay?.finish(), damage }
}

function decoderOf(topic: string): (key: Buffer, value: Buffer | null) => unknown {
  const stateCodec = topic === internalTopics.transactionState ? transactionRecordCodec : shareStateCodec
  const codec = topic === internalTopics.consumerOffsets ? groupRecordCodec : stateCodec
  return (key, value) => codec.decode(key, value)
}

/** Each key starts with its type, followed by the group id or transactional id. */
function ownerOf(key: Buffer): string {
  try {
    return new Reader(key, { start: 2 }).string()
  } catch {
    return `the key ${key.toString('hex')}`
  }
}

function reportSkipped(records: readonly (SkippedRecord & { readonly log: FoundLog })[], findings: Findings): void {
  const reasonOf = ({ log, key, problem }: (typeof records)[number]): string => {
    if (problem !== undefined) return 'unreadable'
    const type = log.topic === internalTopics.consumerOffsets ? key.readInt16BE() : -1
    return OBSOLETE_TYPES.has(type) ? 'obsolete' : 'unknown'
  }
  for (const [reason, some] of groupBy(records, reasonOf)) {
    const owners = abbreviatedList([...new Set(some.map(({ key }) => ownerOf(key)))])
    const { log, offset, key, problem } = some[0]!
    const first = `The first is at offset ${offset} of ${log.name}`
    // Kafka also skips record types from later versions, for example after a downgrade.
    if (reason === 'unknown')
      findings.note(
        `Records of ${owners} have a type that Kafka 4.4 does not define, and are ignored. ${first}, type ${key.readInt16BE()}`
      )
    if (reason === 'unreadable') {
      findings.obstacle(
        `Gregor cannot read records of ${owners}. ${first} (${problem}). Delete that group or offset in Kafka, or use a newer version of Gregor`
      )
    }
  }
}

/** Finds metadata problems before the downtime begins. Otherwise, they would make the post-migration check fail. */
function checkImported(inventory: Inventory, imported: MetadataImage, findings: Findings): void {
  const misplaced = inventory.logs.flatMap((log) =>
    [...new Set(log.entries.map(({ owner }) => owner))]
      .filter((key) => coordinatorPartition(imported, { topic: log.topic, key })?.index !== log.partition)
      .map((key) => `Gregor would not look for ${key} in ${logName(log)}`)
  )
  const mismatches = [...compareMetadata(inventory, imported).mismatches, ...misplaced]
  if (mismatches.length > 0)
    findings.obstacle(
      `The converted metadata does not match Kafka's, which is a bug in Gregor: ${abbreviatedList(mismatches)}`
    )
}
