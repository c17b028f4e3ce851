import { existsSync } from 'node:fs'
import { stat } from 'node:fs/promises'
import { join } from 'node:path'
import { parseProperties } from '@gregor/config'
import { CLEAN_SHUTDOWN_FILE, LOCK_FILE, nodeDirectoryLocks, parseCleanShutdown } from '@gregor/log'
import { kafkaIncarnationId } from '@gregor/metadata'
import type { Findings } from '../findings.ts'
import { KAFKA_METADATA_DIRECTORY, type Origin } from '../marker.ts'
import { type KafkaNode, kafkaDirectoriesOf } from '../node.ts'
import type { FoundDir, KafkaState } from '../plan/found.ts'
import { refuse, restartKafka } from '../refusal.ts'
import { readLogDir, readText } from './read-log-dir.ts'
import { type KafkaMetadata, readMetadataLog } from './read-metadata-log.ts'
import { retryIfDeleted } from './scan-file.ts'

export interface FoundNode extends KafkaMetadata {
  readonly state: KafkaState
  readonly clusterId: string
  readonly run: Origin['run']
  readonly dirs: readonly FoundDir[]
}

/** Returns the lock file that a running Kafka process holds, if there is one. */
export async function heldLock(node: KafkaNode): Promise<string | undefined> {
  for (const directory of kafkaDirectoriesOf(node)) {
    const lock = join(directory, LOCK_FILE)
    if (existsSync(lock) && (await nodeDirectoryLocks.isHeld(lock))) return lock
  }
  return undefined
}

export async function checkStopped(node: KafkaNode): Promise<void> {
  const lock = await heldLock(node)
  if (lock === undefined) return
  refuse(
    `Kafka is still running: a process has locked ${lock}. Stop all nodes of the cluster, wait until they have exited, and try again. Only --dry-run works while Kafka is running`
  )
}

/** Reads a node's directories without opening any file for writing. */
export async function readNode(
  node: KafkaNode,
  { isRunning, findings }: { readonly isRunning: boolean; readonly findings: Findings }
): Promise<FoundNode> {
  const directories = kafkaDirectoriesOf(node)
  const clusters = new Set<string>()
  for (const directory of directories) clusters.add(await clusterOf(directory, node))
  if (clusters.size > 1)
    refuse(
      `The directories ${directories.join(', ')} belong to different clusters (${[...clusters].join(', ')}). Correct log.dirs`
    )
  if (!existsSync(join(node.metadataDir, KAFKA_METADATA_DIRECTORY))) {
    refuse(
      `${node.metadataDir} has no ${KAFKA_METADATA_DIRECTORY}: Kafka has never used this directory, or metadata.log.dir is wrong`
    )
  }
  const logDirs = node.roles.broker ? node.logDirs : []
  const markers = await Promise.all(logDirs.map((dir) => readText(join(dir, CLEAN_SHUTDOWN_FILE))))
  const isClean = node.roles.broker ? !markers.includes(undefined) : !existsSync(join(node.metadataDir, LOCK_FILE))
  const state = isRunning ? 'running' : isClean ? 'stopped' : 'killed'
  const metadata = await retryIfDeleted(state, () => readMetadataLog(node.metadataDir, state))
  if (state === 'killed') await checkKilled(node, metadata, findings)
  const run = node.roles.broker
    ? lastRun(node, metadata, state === 'stopped' ? markers.map((text) => parseCleanShutdown(text!)) : undefined)
    : undefined
  const dirs = await Promise.all(
    directories.map(async (path) =>
      logDirs.includes(path) ? readLogDir(path, state) : { path, logs: [], leftovers: [] }
    )
  )
  return { ...metadata, state, clusterId: [...clusters][0]!, run, dirs }
}

async function clusterOf(directory: string, { nodeId }: KafkaNode): Promise<string> {
  const path = join(directory, 'meta.properties')
  const text = await readText(path)
  if (text === undefined) {
    refuse(
      `${directory} contains no Kafka data: ${existsSync(directory) ? 'meta.properties is missing' : 'the directory does not exist'}. Run this command on the host of node ${nodeId}, with all its disks mounted`
    )
  }
  const values = new Map(parseProperties(text).map(({ key, value }) => [key, value]))
  if (values.has('gregor.quorum.member'))
    refuse(`${directory} is already a Gregor directory. There is nothing to migrate`)
  if (values.get('version') === '0')
    refuse(
      `${directory} belongs to a ZooKeeper-based Kafka cluster. Migrate that cluster to KRaft first, with Kafka 3.9`
    )
  if (values.get('node.id') !== String(nodeId)) {
    refuse(
      `${directory} belongs to node ${values.get('node.id')} according to ${path}, but node.id is ${nodeId}. Use that node's config file`
    )
  }
  return values.get('cluster.id') ?? refuse(`${path} has no cluster.id. Restore the file`)
}

/** The margin covers clock skew between hosts, as well as records that were written during a slow copy. */
const marginMs = (fileBytes: number): number => 1_000 + fileBytes / 1_000

/**
 * Distinguishes the original files of a killed Kafka node from a copy that was made while Kafka was running. The
 * originals contain every acknowledged record, whereas a copy is missing the records that arrived later. The two cannot
 * be told apart by their contents. However, a copied file either is a hard link or was created after its last record
 * was written.
 */
async function isOriginal({ lastWrite }: KafkaMetadata): Promise<boolean> {
  if (lastWrite === undefined) return false
  const { birthtimeMs, size, nlink } = await stat(lastWrite.path)
  return nlink === 1 && birthtimeMs > 0 && birthtimeMs < lastWrite.timestampMs - marginMs(size)
}

async function checkKilled(
  { metadataDir, roles }: KafkaNode,
  metadata: KafkaMetadata,
  findings: Findings
): Promise<void> {
  if (!(await isOriginal(metadata))) {
    refuse(
      `There is no sign of a Kafka shutdown in ${metadataDir}: the directory appears to have been copied while Kafka was running, and may be missing acknowledged records. ` +
        'Shut Kafka down cleanly and migrate its original directories'
    )
  }
  if (!roles.broker) return
  findings.note(
    'Kafka was killed on this node. Gregor verifies the tail of each log on first start, and prefers cleanly shut down replicas as leaders'
  )
}

/** `cleanEpochs` holds the broker epoch that each log directory recorded if it was shut down cleanly (KIP-966). */
function lastRun({ nodeId }: KafkaNode, { image }: KafkaMetadata, cleanEpochs?: readonly number[]): Origin['run'] {
  const broker = image.brokers.get(nodeId)
  if (broker === undefined) refuse(`Broker ${nodeId} is not registered in Kafka's metadata. ${restartKafka}`)
  if (cleanEpochs?.some((epoch) => epoch !== broker.epoch)) {
    refuse(
      `The log directories do not match Kafka's metadata log: they were closed in broker epoch ${[...new Set(cleanEpochs)].join(' and ')}, but the metadata has epoch ${broker.epoch}. ` +
        `A directory was restored from a backup or truncated, or the broker could not join its cluster when it last started. ${restartKafka}`
    )
  }
  return { incarnationId: kafkaIncarnationId(broker.incarnationId), wasKilled: cleanEpochs === undefined }
}
