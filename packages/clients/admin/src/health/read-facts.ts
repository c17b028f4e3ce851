// These functions read their data through Kafka requests, so they work both in the CLI and inside a broker.
import { Semaphore } from '@gregor/base'
import { ifAllowed, KafkaError, partitionText } from '@gregor/client'
import { DescribeClusterApi } from '@gregor/protocol/messages/describe-cluster'
import { brokerValues } from '../brokers/broker-values.ts'
import { drainStatus } from '../brokers/drain-status.ts'
import { isDraining } from '../brokers/draining.ts'
import { type KnownBroker, knownBrokers } from '../brokers/known.ts'
import { configsOf } from '../configs/resources.ts'
import { allGroups } from '../groups/all-groups.ts'
import { logDirsOf } from '../brokers/log-dirs.ts'
import { progressOf } from '../moves/copies.ts'
import { metadataWithMoves, movingPartitions, requiredReplicas } from '../moves/moves.ts'
import { isRedriveGroup } from '../queues/dead-letter-reader.ts'
import type { Session } from '../session.ts'
import { queueFacts } from '../why/queue-facts.ts'
import type { BrokerProbe, Fact, PartitionFacts } from './facts.ts'
import { hasOpenNodePort, securityKeys } from './node-security.ts'

/** How long to observe reassignments to see whether they are making progress. */
const WATCH_MS = 2000
const CONCURRENT_QUEUES_MAX = 8
const tieredKey = 'remote.log.storage.system.enable'

/** If an expected failure occurs, returns a result that marks the data as unavailable. */
export async function attempt<Value>(reading: Promise<Value>): Promise<Fact<Value>> {
  try {
    const value = await ifAllowed(reading)
    return value === undefined ? { failure: 'the user is not authorized to read this', isUnknown: true } : { value }
  } catch (error) {
    if (error instanceof KafkaError) return { failure: error.message }
    throw error
  }
}

export async function probeBroker({ cluster }: Session, broker: KnownBroker): Promise<BrokerProbe> {
  const connection = await cluster.at(broker)
  const seen = await connection.request(DescribeClusterApi, { includeClusterAuthorizedOperations: false })
  const configs = await brokerValues(cluster, broker.id, [...securityKeys, tieredKey])
  return {
    clusterId: seen.clusterId,
    liveBrokers: seen.brokers.map(({ brokerId }) => brokerId).toSorted((a, b) => a - b),
    apis: JSON.stringify([...connection.served].toSorted(([a], [b]) => a - b)),
    dirs: await logDirsOf(connection, []),
    hasOpenNodePort: hasOpenNodePort(configs),
    isTiered: configs.get(tieredKey) === 'true'
  }
}

export async function readPartitions({ cluster }: Session): Promise<PartitionFacts[]> {
  const { topics, moves } = await metadataWithMoves(cluster)
  const resources = topics.map(({ name }) => ({ kind: 'topic' as const, name: name ?? '' }))
  const configs = await configsOf(cluster, resources, ['min.insync.replicas'])
  return topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex: partition, leaderId: leader, replicaNodes: replicas, isrNodes: isr }) => {
      const topic = name ?? ''
      const required = requiredReplicas(replicas, moves.get(partitionText({ topic, partition })))
      const minIsr = Number(configs.get(`topic ${topic}`)?.[0]?.value ?? 1)
      return { topic, partition, leader, replicas, isr, required, minIsr }
    })
  )
}

export async function readMoves(session: Session) {
  const drainOf = async (broker: KnownBroker) =>
    (await isDraining(session.cluster, broker)) ? [await drainStatus(session, broker.id)] : []
  const moves = await progressOf(session, await movingPartitions(session.cluster), WATCH_MS)
  const { brokers } = await knownBrokers(session.cluster)
  // A broker that does not respond is reported in a separate finding.
  const drains = await Promise.all(brokers.map((broker) => attempt(drainOf(broker))))
  return { moves, drains: drains.flatMap(({ value }) => value ?? []) }
}

export async function readQueues(session: Session) {
  const { groups } = await allGroups(session.cluster)
  const queues = groups.filter(({ id, type }) => type === 'share' && !isRedriveGroup(id))
  const permits = new Semaphore(CONCURRENT_QUEUES_MAX)
  const read = await Promise.all(queues.map(({ id }) => permits.run(() => attempt(queueFacts(session, { group: id })))))
  return { items: read.flatMap(({ value }) => value ?? []), missing: read.flatMap(({ failure }) => failure ?? []) }
}
