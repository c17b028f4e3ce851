import { mkdir, open, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { offsetFileName } from '@gregor/log'
import { buildRecordBatch } from '@gregor/protocol'
import { topicIdOf } from './kafka-records.ts'

export const clusterId = 'MkU3OEVBNTcwNTJENDM2Qg'

/** Partition 0 of a topic. */
export interface LogSpec {
  /** The record values in each segment. */
  readonly segments: readonly (readonly string[])[]
  /** Defaults to the log end offset. */
  readonly highWatermark?: number
  readonly recoveryPoint?: number
  readonly logStartOffset?: number
  readonly leaderEpoch?: number
  /** Each segment has a hole of this size before its last batch. */
  readonly holeBytes?: number
}

export interface DirectorySpec {
  readonly nodeId?: number
  /** The records of the metadata log, one per batch. Undefined if the metadata log is in another directory. */
  readonly metadata?: readonly Buffer[]
  /** The records of a snapshot that precedes the metadata log and ends at offset 100. */
  readonly snapshot?: readonly Buffer[]
  readonly voters?: Buffer
  readonly quorumEpoch?: number
  readonly logs?: Readonly<Record<string, LogSpec>>
  /** Defaults to a clean shutdown whose broker epoch matches the one in the `broker` record. */
  readonly ended?: 'killed' | { readonly brokerEpoch: number }
}

export function batchOf(
  baseOffset: number,
  value: string | Buffer,
  { leaderEpoch = 5, timestamp = Date.now() } = {}
): Buffer {
  return buildRecordBatch({ baseOffset, leaderEpoch, records: [{ key: null, value: Buffer.from(value), timestamp }] })
}

/** A producer snapshot: version, checksum, and an empty list. */
const noProducers = Buffer.from('000148674bc700000000', 'hex')

const control = (baseOffset: number, type: number, value: Buffer): Buffer =>
  buildRecordBatch({ baseOffset, control: true, records: [{ key: Buffer.from([0, 0, 0, type]), value, timestamp: 0 }] })

/** Creates a log directory that looks as if Apache Kafka had written it. */
export async function writeKafkaDirectory(dir: string, spec: DirectorySpec): Promise<void> {
  const { nodeId = 1, logs = {}, ended = { brokerEpoch: 10 + nodeId } } = spec
  await mkdir(dir, { recursive: true })
  await writeFile(join(dir, 'meta.properties'), `#\ncluster.id=${clusterId}\nnode.id=${nodeId}\nversion=1\n`)
  if (typeof ended === 'string') await writeFile(join(dir, '.lock'), '')
  else await writeFile(join(dir, '.kafka_cleanshutdown'), JSON.stringify({ version: 0, ...ended }))
  if (spec.metadata !== undefined) await writeMetadata(join(dir, '__cluster_metadata-0'), spec)
  for (const [name, log] of Object.entries(logs)) await writeLog(join(dir, `${name}-0`), name, log)
  for (const [file, key] of [
    ['replication-offset-checkpoint', 'highWatermark'],
    ['recovery-point-offset-checkpoint', 'recoveryPoint'],
    ['log-start-offset-checkpoint', 'logStartOffset']
  ] as const) {
    const lines = Object.entries(logs).map(
      ([name, log]) => `${name} 0 ${log[key] ?? (key === 'logStartOffset' ? 0 : log.segments.flat().length)}\n`
    )
    await writeFile(join(dir, file), `0\n${lines.length}\n${lines.join('')}`)
  }
}

async function writeMetadata(
  directory: string,
  { metadata, snapshot, voters, quorumEpoch = 1, ended }: DirectorySpec
): Promise<void> {
  await mkdir(directory, { recursive: true })
  const start = snapshot === undefined ? 0 : 100
  if (snapshot !== undefined || voters !== undefined) {
    const records = (snapshot ?? []).map((value) => batchOf(0, value))
    const batches = [...(voters ? [control(0, 6, voters)] : []), ...records, control(0, 4, Buffer.alloc(3))]
    await writeFile(join(directory, offsetFileName(start, '-0000000001.checkpoint')), batches)
  }
  // If Kafka was killed, the timestamp of its last record is later than the creation time of the segment file.
  const timestamp = Date.now() + (ended === 'killed' ? 600_000 : 0)
  const batches = metadata!.map((value, index) =>
    batchOf(start + index, value, { leaderEpoch: quorumEpoch, timestamp })
  )
  await writeFile(join(directory, offsetFileName(start, '.log')), batches)
}

async function writeLog(
  directory: string,
  name: string,
  { segments, leaderEpoch = 5, holeBytes = 0 }: LogSpec
): Promise<void> {
  await mkdir(directory, { recursive: true })
  await writeFile(join(directory, 'partition.metadata'), `version: 0\ntopic_id: ${topicIdOf(name)}`)
  await writeFile(join(directory, 'leader-epoch-checkpoint'), `0\n1\n${leaderEpoch} 0\n`)
  let base = 0
  for (const values of segments) {
    const path = (suffix: string): string => join(directory, offsetFileName(base, suffix))
    const timestamp = Date.now()
    const batches = values.map((value, index) => batchOf(base + index, value, { leaderEpoch, timestamp }))
    const position = Buffer.concat(batches.slice(0, -1)).length + holeBytes
    await writeFile(path('.log'), batches.slice(0, -1))
    const file = await open(path('.log'), 'r+')
    await file.writev(batches.slice(-1), position)
    await file.close()
    const [index, timeIndex] = [Buffer.alloc(8), Buffer.alloc(12)]
    index.writeInt32BE(values.length - 1)
    index.writeInt32BE(position, 4)
    timeIndex.writeBigInt64BE(BigInt(timestamp))
    await writeFile(path('.index'), position === 0 ? '' : index)
    await writeFile(path('.timeindex'), values.length === 0 ? '' : timeIndex)
    base += values.length
    await writeFile(path('.snapshot'), noProducers)
  }
}
