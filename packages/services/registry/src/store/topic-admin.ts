import { responseText, type Cluster, KafkaError } from '@gregor/client'
import { ConfigResourceType } from '@gregor/config'
import type { HttpNode } from '@gregor/http'
import { ErrorCode } from '@gregor/protocol'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { IncrementalAlterConfigsApi } from '@gregor/protocol/messages/incremental-alter-configs'
import { ListGroupsApi } from '@gregor/protocol/messages/list-groups'
import { errors } from '../core/errors.ts'
import { schemasTopic, Unavailable } from './schemas-log.ts'

const TIMEOUT_MS = 5000
const SET = 0
/** Confluent's registry and Karapace elect their leaders in groups with this protocol type. */
const registryProtocol = 'sr'

/** Without these configs, schemas could be lost and their ids could be reused. */
const neededConfigs = Object.entries({ 'cleanup.policy': 'compact', 'unclean.leader.election.enable': 'false' })
/** Defaults that operators may override. */
const defaultConfigs = Object.entries({
  'compression.type': 'producer',
  'max.message.bytes': String(8 * 1024 * 1024),
  'retention.ms': '-1'
})
const protection = 'gregor.protected'

/** Queries the active controller, because it learns about a new topic before this broker does. */
export async function topicExists(node: HttpNode): Promise<boolean> {
  const { errorCode, errorMessage } = await requestCreation(node, 1, { validateOnly: true })
  if (errorCode === ErrorCode.REQUEST_TIMED_OUT || errorCode === ErrorCode.NOT_CONTROLLER) {
    throw new Unavailable(responseText(errorCode, errorMessage))
  }
  return errorCode === ErrorCode.TOPIC_ALREADY_EXISTS
}

export async function createTopic(node: HttpNode): Promise<void> {
  const replicationFactor = Math.min(
    node.config.values['offsets.topic.replication.factor'],
    node.metadata.image.brokers.size
  )
  const { errorCode, errorMessage } = await requestCreation(node, replicationFactor)
  if (errorCode === ErrorCode.NONE || errorCode === ErrorCode.TOPIC_ALREADY_EXISTS) return
  throw new Unavailable(`it cannot be created: ${responseText(errorCode, errorMessage)}`)
}

function requestCreation(node: HttpNode, replicationFactor: number, { validateOnly = false } = {}) {
  const configs = [...neededConfigs, ...defaultConfigs].map(([name, value]) => ({ name, value }))
  const topics = [{ name: schemasTopic, numPartitions: 1, replicationFactor, assignments: [], configs }]
  return asBroker(node, async (cluster) => {
    const connection = await cluster.any()
    return (await connection.request(CreateTopicsApi, { topics, timeoutMs: TIMEOUT_MS, validateOnly })).topics[0]!
  })
}

/**
 * `_schemas` is an ordinary topic until this registry first writes to it. Before that, another registry may use the
 * topic, or an operator may copy records into it. After the first write, the topic is protected.
 */
export async function claimTopic(node: HttpNode): Promise<void> {
  const set = node.metadata.image.configOverrides(ConfigResourceType.topic, schemasTopic)
  if (set.get(protection) !== 'true') await requireFree(node)
  const missing = [
    ...neededConfigs.filter(([name, value]) => set.get(name) !== value),
    ...defaultConfigs.filter(([name]) => !set.has(name))
  ]
  if (missing.length > 0) await configure(node, missing)
  if (!set.has(protection)) await configure(node, [[protection, 'true']])
}

async function requireFree(node: HttpNode): Promise<void> {
  const count = node.metadata.image.topicByName(schemasTopic)?.partitions.length ?? 1
  if (count > 1) {
    throw errors.store(
      `Topic ${schemasTopic} has ${count} partitions, but a schema registry needs exactly one. Recreate it with one partition.`
    )
  }
  const group = await otherRegistry(node)
  if (group === undefined) return
  throw errors.notPermitted(
    `Another schema registry is running on this cluster (group ${group}), and two registries would assign the same ids. ` +
      `Send changes to that registry, or stop it. If it does not use topic ${schemasTopic}, set ${protection}=true for that topic.`
  )
}

function otherRegistry(node: HttpNode): Promise<string | undefined> {
  return asBroker(node, async (cluster) => {
    for (const broker of (await cluster.brokers()).values()) {
      const connection = await cluster.at(broker)
      const { errorCode, groups } = await connection.request(ListGroupsApi, {})
      if (errorCode !== ErrorCode.NONE) throw new Unavailable(responseText(errorCode))
      const found = groups.find(
        ({ protocolType, groupState }) => protocolType === registryProtocol && groupState !== 'Empty'
      )
      if (found !== undefined) return found.groupId
    }
    return undefined
  })
}

function configure(node: HttpNode, values: readonly (readonly [string, string])[]): Promise<void> {
  const configs = values.map(([name, value]) => ({ name, value, configOperation: SET }))
  const resources = [{ resourceType: ConfigResourceType.topic, resourceName: schemasTopic, configs }]
  return asBroker(node, async (cluster) => {
    const connection = await cluster.any()
    const { responses } = await connection.request(IncrementalAlterConfigsApi, { resources, validateOnly: false })
    const { errorCode, errorMessage } = responses[0]!
    if (errorCode === ErrorCode.NONE) return
    throw new Unavailable(`its config cannot be set: ${responseText(errorCode, errorMessage)}`)
  })
}

async function asBroker<Value>(node: HttpNode, use: (cluster: Cluster) => Promise<Value>): Promise<Value> {
  const session = node.self.openSession({ clientId: 'schema-registry', timeoutMs: 2 * TIMEOUT_MS })
  try {
    return await use(session.cluster)
  } catch (cause) {
    throw cause instanceof KafkaError ? new Unavailable(cause.message, { cause }) : cause
  } finally {
    session.close()
  }
}
