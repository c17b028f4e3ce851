import { CompressionCodec } from '@gregor/protocol'
import type { Session } from '../../session.ts'
import { PartitionQueues } from '../produce/partition-queues.ts'
import { partitionOfKey } from '../produce/partitioner.ts'
import { PartitionWriter } from '../produce/writer.ts'
import type { OpenedLetter } from './letter-text.ts'
import { type DeadLetter, redriven } from './letters.ts'
import { partitionsOfQueue } from './queue.ts'
import type { SourceRecords } from './source-records.ts'

/** Below the default of max.message.bytes. A batch that a topic refuses is split. */
const batchBytesMax = 1_000_000

/** Appends the jobs of dead letters to the partitions that they came from. */
export class Resender {
  readonly #session: Session
  readonly #sources: SourceRecords
  readonly #queues = new Map<string, PartitionQueues>()

  constructor(session: Session, sources: SourceRecords) {
    this.#session = session
    this.#sources = sources
  }

  /** Resolves when all replicas have the jobs. */
  async send(lot: readonly OpenedLetter[]): Promise<void> {
    const timestamp = this.#session.clock.wallMs()
    for (const { letter, job } of lot) {
      if (job === undefined) continue
      const partition = await this.#partitionFor(letter, job.key)
      this.#queuesOf(letter.source.topic).add(partition, { ...redriven(job, timestamp), timestamp })
    }
    await Promise.all(Array.from(this.#queues.values(), (queues) => queues.end()))
  }

  /** A topic that was made again may have fewer partitions. */
  async #partitionFor({ source }: DeadLetter, key: Buffer | null): Promise<number> {
    const { topic, partition } = source
    const partitions =
      (await this.#sources.partitionsOf(topic)) || (await partitionsOfQueue(this.#session.cluster, topic)).length
    return partition < partitions || key === null ? partition % partitions : partitionOfKey(key, partitions)
  }

  #queuesOf(topic: string): PartitionQueues {
    const known = this.#queues.get(topic)
    if (known !== undefined) return known
    const writer = new PartitionWriter(this.#session, topic, { acks: -1, compression: CompressionCodec.NONE })
    const queues = new PartitionQueues({
      write: async (partition, batch) => void (await writer.write(partition, batch)),
      batchBytesMax,
      inFlightMax: 1
    })
    this.#queues.set(topic, queues)
    return queues
  }
}
