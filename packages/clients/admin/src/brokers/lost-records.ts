import { byTopic, checked, type Cluster, KafkaError, partitionText } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { AlterPartitionReassignmentsApi } from '@gregor/protocol/messages/alter-partition-reassignments'
import { ElectLeadersApi } from '@gregor/protocol/messages/elect-leaders'
import { movesOf } from '../moves/moves.ts'
import * as s from '../schema.ts'
import { topicStates } from '../topics/partitions.ts'
import { knownBrokers } from './known.ts'

export const lostRecordsSchema = s.object(
  {
    ...s.partitionFields,
    replicas: s.array(s.integer()),
    incomplete: s.array(
      s.integer(),
      'The running brokers that have some of the records. If this list is empty, all records are lost.'
    ),
    complete: s.array(s.integer(), 'Other brokers that have all records but are also down.')
  },
  'A partition that has no leader, because every broker with a complete copy is down.'
)

export type LostRecords = s.Infer<typeof lostRecordsSchema>

/** Returns the partitions that would lose records if the stopped broker never came back. */
export async function lostRecords(cluster: Cluster, id: number): Promise<LostRecords[]> {
  const { topics } = await cluster.metadata(null)
  const waiting = topics
    .filter(({ partitions }) =>
      partitions.some(({ leaderId, replicaNodes }) => leaderId < 0 && replicaNodes.includes(id))
    )
    .map(({ name }) => name ?? '')
  if (waiting.length === 0) return []
  const { brokers } = await knownBrokers(cluster)
  const running = new Set(brokers.filter(({ fenced }) => !fenced).map((broker) => broker.id))
  const moves = await movesOf(cluster)
  const states = await topicStates(cluster, waiting)
  return states.flatMap(({ name: topic, partitions }) =>
    partitions
      .filter(({ leader, replicas }) => leader < 0 && replicas.includes(id))
      .map(({ partition, replicas: all, isr, elr, lastKnownElr }): LostRecords => {
        const adding = moves.get(partitionText({ topic, partition }))?.adding ?? []
        const replicas = all.filter((broker) => !adding.includes(broker))
        const complete = new Set([...isr, ...(elr ?? []), ...(lastKnownElr ?? [])])
        return {
          topic,
          partition,
          replicas,
          incomplete: replicas.filter((broker) => running.has(broker)),
          complete: replicas.filter((broker) => broker !== id && complete.has(broker) && !running.has(broker))
        }
      })
  )
}

/** For example `orders-0: all records`. */
export function lossText(lost: LostRecords): string {
  const { incomplete, complete } = lost
  const what =
    incomplete.length === 0 ? 'all records' : `the records that broker ${incomplete.join(', ')} has not copied`
  const advice =
    complete.length === 0 ? '' : `; broker ${complete.join(', ')} also has them, so start it first if you can`
  return `${partitionText(lost)}: ${what}${advice}`
}

/** Elects new leaders even though records will be lost. A running replica is preferred over a new, empty one. */
export async function giveUpRecords(cluster: Cluster, id: number, lost: readonly LostRecords[]): Promise<void> {
  const connection = await cluster.any()
  const { brokers } = await knownBrokers(cluster)
  const running = brokers.filter((broker) => !broker.fenced && broker.id !== id).map((broker) => broker.id)
  const gone = lost.filter(({ incomplete }) => incomplete.length === 0)
  if (gone.length > 0) {
    const topics = byTopic(gone).map(({ name, items }) => ({
      name,
      partitions: items.map(({ partition, replicas }) => ({
        partitionIndex: partition,
        replicas: newReplicas(replicas, running, partition)
      }))
    }))
    const request = { timeoutMs: REQUEST_MS, topics }
    const { errorCode, errorMessage, responses } = await connection.request(AlterPartitionReassignmentsApi, request)
    checked(errorCode, 'new replicas', errorMessage)
    for (const { name, partitions } of responses) {
      for (const one of partitions) checked(one.errorCode, `${name}-${one.partitionIndex}`, one.errorMessage)
    }
  }
  const { errorCode, replicaElectionResults } = await connection.request(ElectLeadersApi, {
    electionType: UNCLEAN,
    topicPartitions: byTopic(lost).map(({ name, items }) => ({
      topic: name,
      partitions: items.map((at) => at.partition)
    })),
    timeoutMs: REQUEST_MS
  })
  checked(errorCode, 'the leader election')
  for (const { topic, partitionResult } of replicaElectionResults) {
    for (const { partitionId, errorCode: code, errorMessage } of partitionResult) {
      if (code !== ErrorCode.ELECTION_NOT_NEEDED) checked(code, `${topic}-${partitionId}`, errorMessage)
    }
  }
}

/** Replaces stopped brokers with running ones where possible, varying the choice to spread leaders across brokers. */
function newReplicas(replicas: readonly number[], running: readonly number[], partition: number): number[] {
  if (running.length === 0) throw new KafkaError('there is no other running broker that could lead the partitions')
  const start = partition % running.length
  const free = [...running.slice(start), ...running.slice(0, start)]
  return replicas.map((broker) => free.shift() ?? broker)
}

/** Kafka's election type for an unclean election, in which any replica may become the leader. */
const UNCLEAN = 1
const REQUEST_MS = 30_000
