import { setTimeout as pause } from 'node:timers/promises'
import { ZERO_TOPIC_ID } from '../../packages/shared/base/dist/index.js'
import { ErrorCode } from '../../packages/shared/protocol/dist/index.js'
import { CreateTopicsApi } from '../../packages/shared/protocol/dist/messages/create-topics.js'
import { DeleteTopicsApi } from '../../packages/shared/protocol/dist/messages/delete-topics.js'
import { ListOffsetsApi } from '../../packages/shared/protocol/dist/messages/list-offsets.js'
import { MetadataApi } from '../../packages/shared/protocol/dist/messages/metadata.js'
import { openConnection, withConnection } from './connection.mjs'

const LEADERS_MS_MAX = 120_000

/** With these broker configs, the disk space of expired segments and deleted topics is freed within two seconds. */
export const promptDeletion = {
  'log.initial.task.delay.ms': '0',
  'log.retention.check.interval.ms': '1000',
  'log.segment.delete.delay.ms': '500'
}

/**
 * Creates a topic and waits until its leaders serve it. By default, it has six partitions, three replicas and
 * `min.insync.replicas=2`. `byLeader` maps each broker's port to the partitions that it leads. `assignments` optionally
 * sets each partition's replicas.
 */
export function createTopic(
  cluster,
  { name, assignments = [], partitions = assignments.length || 6, replicas = 3, configs = {} }
) {
  return withConnection(cluster.ports[0], async (connection) => {
    const settings = { 'min.insync.replicas': String(Math.max(1, replicas - 1)), ...configs }
    const topic = {
      name,
      numPartitions: assignments.length > 0 ? -1 : partitions,
      replicationFactor: assignments.length > 0 ? -1 : replicas,
      assignments: assignments.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds })),
      configs: Object.entries(settings).map(([key, value]) => ({ name: key, value }))
    }
    const asked = { topics: [topic], timeoutMs: 60_000, validateOnly: false }
    const { errorCode, errorMessage } = (await connection.request(CreateTopicsApi, 7, asked)).topics[0]
    // Even if the response says that the topic already exists, this request may have created it. A broker resends the
    // request to the next controller if the first controller dies.
    const exists = errorCode === 0 || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS
    if (!exists) throw new Error(`cannot create ${name}: ${errorMessage}`)
    for (const deadline = performance.now() + LEADERS_MS_MAX; performance.now() < deadline; await pause(50)) {
      const { topicId, byLeader } = await topicOf(connection, name)
      const led = Array.from(byLeader.values()).flat().length
      if (led === partitions && (await allLead(name, byLeader))) return { topicId, name, partitions, byLeader }
    }
    throw new Error(`some partitions of ${name} have no leader after ${LEADERS_MS_MAX / 1000} s`)
  })
}

export function deleteTopic({ ports }, { topicId, name }) {
  return withConnection(ports[0], async (connection) => {
    const request = { topics: [{ name: null, topicId }], timeoutMs: 60_000 }
    const [{ errorCode }] = (await connection.request(DeleteTopicsApi, 6, request)).responses
    // A broker may resend the request after the first attempt has succeeded. The topic is gone, so the run can continue.
    if (errorCode === ErrorCode.UNKNOWN_TOPIC_ID)
      console.error(`The broker on port ${ports[0]} reports that ${name} was already deleted.`)
    else if (errorCode !== 0) throw new Error(`cannot delete ${name}: error ${errorCode}`)
  })
}

/** Returns `{ port, partition }` for each partition of the topic. `port` is the leader's port. */
export const leadersOf = ({ byLeader }) =>
  Array.from(byLeader).flatMap(([port, partitions]) => partitions.map((partition) => ({ port, partition })))

/**
 * Returns whether every leader is serving its partitions. A new leader may learn of its role later than the other
 * brokers do.
 */
async function allLead(name, byLeader) {
  const responses = await Promise.all(
    Array.from(byLeader, ([port, partitions]) =>
      withConnection(port, (connection) => {
        const asked = partitions.map((partitionIndex) => ({ partitionIndex, timestamp: -1 }))
        const topics = [{ name, partitions: asked }]
        return connection.request(ListOffsetsApi, 7, { replicaId: -1, isolationLevel: 0, topics })
      })
    )
  )
  return responses.flatMap(({ topics }) => topics[0]?.partitions ?? []).every(({ errorCode }) => errorCode === 0)
}

/** Describes a topic as the connected broker sees it. `byLeader` omits leaderless partitions. */
async function topicOf(connection, name) {
  const asked = { topics: [{ topicId: ZERO_TOPIC_ID, name }], allowAutoTopicCreation: false }
  const { brokers, topics } = await connection.request(MetadataApi, 12, asked)
  const [{ topicId, partitions }] = topics
  const portOf = new Map(brokers.map(({ nodeId, port }) => [nodeId, port]))
  const byLeader = new Map(brokers.map(({ port }) => [port, []]))
  for (const { leaderId, partitionIndex } of partitions) byLeader.get(portOf.get(leaderId))?.push(partitionIndex)
  return { topicId, byLeader }
}

/** Returns whether all replicas of all partitions are in sync. */
export function isInSync({ ports }, { name }) {
  return withConnection(ports[0], async (connection) => {
    const asked = { topics: [{ topicId: ZERO_TOPIC_ID, name }], allowAutoTopicCreation: false }
    const { topics } = await connection.request(MetadataApi, 12, asked)
    return topics[0].partitions.every(({ replicaNodes, isrNodes }) => isrNodes.length === replicaNodes.length)
  })
}

/** Connects to the broker that considers itself the partition's leader. */
export async function connectToLeader(ports, { name }, partition) {
  let reason = 'no broker responded'
  for (const port of ports) {
    try {
      const { byLeader } = await withConnection(port, (connection) => topicOf(connection, name))
      if (byLeader.get(port)?.includes(partition)) return await openConnection(port)
      reason = `the broker on port ${port} reports a different leader or none`
    } catch (error) {
      reason = error.message
    }
  }
  throw new Error(`partition ${partition} has no leader: ${reason}`)
}
