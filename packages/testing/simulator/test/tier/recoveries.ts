import { ZERO_TOPIC_ID } from '@gregor/base'
import { batchesOf, buildRecordBatch, createAbortedFilter, ErrorCode, isControl, recordsOf } from '@gregor/protocol'
import { DeleteRecordsApi } from '@gregor/protocol/messages/delete-records'
import { DeleteTopicsApi } from '@gregor/protocol/messages/delete-topics'
import { ElectLeadersApi } from '@gregor/protocol/messages/elect-leaders'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import type { RecoveredTopic, RecoveryOptions } from '@gregor/tier'
import type { Stage } from '../support/stage.ts'
import { leaderOf, settled } from './histories.ts'
import { endTransaction, fetch, newProducer, type Producer, untilDone } from './tiered-stage.ts'

const activeId = ({ cluster }: Stage): number => cluster.nodes.find(({ running }) => running?.controller.isActive)!.id

export async function trim(stage: Stage, offset: number, topic = 't'): Promise<number> {
  const topics = [{ name: topic, partitions: [{ partitionIndex: 0, offset }] }]
  const response = await stage.ask(DeleteRecordsApi, { topics, timeoutMs: 5000 }, { node: leaderOf(stage, topic) })
  return response!.topics[0]!.partitions[0]!.errorCode
}

export async function deleteTopic(stage: Stage, name = 't'): Promise<void> {
  const request = { topics: [{ name, topicId: ZERO_TOPIC_ID }], timeoutMs: 10_000 }
  await stage.ask(DeleteTopicsApi, request, { node: activeId(stage) })
}

export async function undelete(stage: Stage, options: Partial<RecoveryOptions> = {}): Promise<RecoveredTopic> {
  const { recovery } = stage.node(activeId(stage)).tier!
  const undeleting = recovery.undelete(recovery.deletedTopics()[0]!, { dryRun: false, acceptLoss: false, ...options })
  return (await settled(stage, undeleting))!
}

export async function electUncleanly(stage: Stage, node: number): Promise<void> {
  const topicPartitions = [{ topic: 't', partitions: [0] }]
  await stage.ask(ElectLeadersApi, { electionType: 1, topicPartitions, timeoutMs: 10_000 }, { node })
  await stage.until(() => leaderOf(stage) > 0)
}

/** Makes the follower of `t` miss everything that happens `meanwhile`, and then elects it. Returns the old leader. */
export async function electStaleReplica(stage: Stage, meanwhile: () => Promise<void>): Promise<number> {
  const { cluster } = stage
  const partition = () => cluster.active?.controller.image.topicByName('t')!.partitions[0]
  await stage.until(() => partition()?.isr.length === 2)
  const first = leaderOf(stage)
  const stale = partition()!.replicas.find((id) => id !== first)!
  cluster.node(stale).kill()
  await stage.until(() => partition()?.isr.length === 1)
  await meanwhile()
  cluster.node(first).kill()
  cluster.node(stale).boot()
  await stage.until(
    () => partition()?.leader === -1 && cluster.active!.controller.image.brokers.get(stale)?.fenced === false
  )
  await electUncleanly(stage, stale)
  return first
}

export interface Write {
  readonly topic: string
  /** A record of the default size fills a segment. */
  readonly bytes?: number
}

/** A transactional producer. All records of a transaction have the same key. */
export class Teller {
  readonly #stage: Stage
  #producer: Producer

  private constructor(stage: Stage, producer: Producer) {
    this.#stage = stage
    this.#producer = producer
  }

  static async start(stage: Stage, name: string): Promise<Teller> {
    return new Teller(stage, await newProducer(stage, name))
  }

  async transact(
    key: string,
    writes: readonly Write[],
    end: 'commit' | 'abort' | 'leave open' = 'commit'
  ): Promise<void> {
    const stage = this.#stage
    const { transactionalId, ...id } = this.#producer
    for (const [at, { topic, bytes = 600 }] of writes.entries()) {
      const record = { timestamp: stage.cluster.clock.wallMs(), key: Buffer.from(key), value: Buffer.alloc(bytes) }
      const baseSequence = writes.slice(0, at).filter((one) => one.topic === topic).length
      await untilDone(stage, async () => {
        const records = buildRecordBatch({ records: [record], ...id, baseSequence, transactional: true })
        const topicData = [{ name: topic, topicId: ZERO_TOPIC_ID, partitionData: [{ index: 0, records }] }]
        const options = { node: leaderOf(stage, topic), version: 12 }
        const response = await stage.ask(ProduceApi, { transactionalId, acks: -1, timeoutMs: 5000, topicData }, options)
        return response?.responses[0]!.partitionResponses[0]
      })
    }
    if (end === 'leave open') return
    await endTransaction(stage, this.#producer, end === 'commit')
    this.#producer = { ...this.#producer, producerEpoch: id.producerEpoch + 1 }
  }
}

/** Returns the key of each offset that a read_committed consumer receives. Fails if a transaction blocks the consumer. */
export async function committedIn(stage: Stage, topic = 't'): Promise<Map<number, string>> {
  await stage.pass(1000)
  const node = leaderOf(stage, topic)
  const { logStartOffset, logEndOffset } = stage.log(topic, node)
  const keys = new Map<number, string>()
  for (let offset: number = logStartOffset, idle = 0; offset < logEndOffset; idle++) {
    const { errorCode, records, abortedTransactions } = (
      await fetch(stage, { [topic]: offset }, { node, isolationLevel: 1 })
    )[0]!
    if (errorCode !== ErrorCode.NONE || idle > 10)
      throw new Error(`${topic} is stuck at ${offset} with code ${errorCode}`)
    const isAborted = createAbortedFilter(records!, abortedTransactions ?? [])
    for (const batch of batchesOf(records!)) {
      if (!isAborted(batch) && !isControl(batch.attributes))
        for (const record of recordsOf(records!, { at: batch.position, decompressedBytesMax: 1 << 20 }))
          if (record.offset >= offset) keys.set(record.offset, String(record.key))
      offset = batch.lastOffset + 1
      idle = 0
    }
  }
  return keys
}

export const committedKeys = async (stage: Stage, topic = 't'): Promise<string[]> => [
  ...(await committedIn(stage, topic)).values()
]
