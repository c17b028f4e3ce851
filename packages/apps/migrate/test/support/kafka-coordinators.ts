// Builds Apache Kafka's internal topics with the default 50 partitions. test/interop verifies the formats against
// Kafka.
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { partitionFor } from '@gregor/coordinator'
import { offsetFileName } from '@gregor/log'
import { buildEndTransactionBatch, buildRecordBatch, ControlRecordType, Writer } from '@gregor/protocol'
import { partition, topic, topicIdOf } from './kafka-records.ts'

const PARTITIONS = 50
export const [OFFSETS, TRANSACTIONS] = ['__consumer_offsets', '__transaction_state']

/** A single-record batch. `owner` selects the partition. */
export interface Stored {
  readonly topic: string
  readonly owner: string
  readonly batch: (baseOffset: number) => Buffer
}

function bytesOf(prefix: number, write: (writer: Writer) => void): Buffer {
  const writer = new Writer()
  writer.int16(prefix)
  write(writer)
  return writer.toBuffer()
}

export const keyOf = (type: number, ...names: string[]): Buffer =>
  bytesOf(type, (writer) => names.forEach((name) => writer.string(name)))

export function stored(owner: string, record: { key: Buffer; value: Buffer | null }, producerId?: number): Stored {
  const ofProducer = producerId !== undefined && { producerId, producerEpoch: 0, transactional: true }
  const records = [{ ...record, timestamp: Date.now() }]
  return {
    topic: OFFSETS,
    owner,
    batch: (baseOffset) => buildRecordBatch({ baseOffset, leaderEpoch: 5, records, ...ofProducer })
  }
}

/** An offset commit for partition 0 of topic `t`. A null offset produces a tombstone. */
export function offset(group: string, committed: number | null, producerId?: number): Stored {
  const value = bytesOf(3, (writer) => {
    writer.int64(committed ?? 0)
    writer.int32(-1)
    writer.string('')
    writer.int64(Date.now())
  })
  const key = Buffer.concat([keyOf(1, group, 't'), Buffer.alloc(4)])
  return stored(group, { key, value: committed === null ? null : value }, producerId)
}

export function endOfTransaction(group: string, producerId: number, type: keyof typeof ControlRecordType): Stored {
  const marker = { type: ControlRecordType[type], producerId, producerEpoch: 0, coordinatorEpoch: 0, timestamp: 0 }
  const batch = (baseOffset: number): Buffer => {
    const bytes = buildEndTransactionBatch(marker)
    bytes.writeBigInt64BE(BigInt(baseOffset))
    bytes.writeInt32BE(5, 12)
    return bytes
  }
  return { topic: OFFSETS, owner: group, batch }
}

/** A consumer group (KIP-848) with the single member `m`. `version` is the version of the member record. */
export function consumerGroup(group: string, version = 0): Stored[] {
  const member = bytesOf(version, (writer) => writer.raw(Buffer.from('000002630268020274000000ea600001000100', 'hex')))
  return [
    stored(group, { key: keyOf(5, group, 'm'), value: member }),
    stored(group, { key: keyOf(3, group), value: Buffer.from('00000000000100', 'hex') })
  ]
}

/** A transaction in partition 0 of the topic `t`. */
export function transaction(id: string, producerId: number, state: 'Empty' | 'Ongoing'): Stored {
  const value = bytesOf(0, (writer) => {
    writer.int64(producerId)
    writer.int16(0)
    writer.int32(900_000)
    writer.int8(state === 'Empty' ? 0 : 1)
    writer.raw(Buffer.from(state === 'Empty' ? 'ffffffff' : '000000010001740000000100000000', 'hex'))
    for (const timestamp of [Date.now(), Date.now()]) writer.int64(timestamp)
  })
  return { ...stored(id, { key: keyOf(0, id), value }), topic: TRANSACTIONS }
}

export const internalTopicRecords = (...names: readonly string[]): Buffer[] =>
  names.flatMap((name) => [
    topic(name),
    ...Array.from({ length: PARTITIONS }, (_, index) => partition(name, [1], { index }))
  ])

export const segmentOf = (dir: string, { topic: name, owner }: Pick<Stored, 'topic' | 'owner'>): string =>
  join(dir, `${name}-${partitionFor(owner, PARTITIONS)}`, offsetFileName(0, '.log'))

/** Writes all partitions of the internal topics to a log directory. The topics contain the given records. */
export async function writeInternalTopics(dir: string, records: readonly Stored[]): Promise<void> {
  for (const name of new Set(records.map((record) => record.topic))) {
    for (let index = 0; index < PARTITIONS; index++) {
      const directory = join(dir, `${name}-${index}`)
      const own = records.filter((record) => record.topic === name && partitionFor(record.owner, PARTITIONS) === index)
      await mkdir(directory, { recursive: true })
      await writeFile(join(directory, 'partition.metadata'), `version: 0\ntopic_id: ${topicIdOf(name)}`)
      await writeFile(join(directory, 'leader-epoch-checkpoint'), '0\n1\n5 0\n')
      await writeFile(
        join(directory, offsetFileName(0, '.log')),
        own.map(({ batch }, baseOffset) => batch(baseOffset))
      )
    }
  }
}

/** Generates names with both positive and negative hash codes. */
export const manyNames = (prefix: string, count: number): string[] =>
  Array.from({ length: count }, (_, index) => `${prefix}-${(index * 2_654_435_761).toString(36)}`)
