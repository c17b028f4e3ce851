import { checked, type Cluster, responseText } from '@gregor/client'
import { ConfigResourceType } from '@gregor/config'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import { IncrementalAlterConfigsApi } from '@gregor/protocol/messages/incremental-alter-configs'
import { ListGroupsApi } from '@gregor/protocol/messages/list-groups'
import {
  asBroker,
  BrokerPartitionLog,
  InternalTopic,
  type PartitionLog,
  type ServiceNode,
  throwUnavailable,
  Unavailable
} from '@gregor/runtime'
import { errors } from '../core/errors.ts'

export const schemasTopic = '_schemas'

export interface SchemasTopic {
  readonly log: PartitionLog
  readonly create: () => Promise<void>
  /** Prepares the topic so that this registry can write to it. Throws if the topic is unsuitable. */
  readonly claim: () => Promise<void>
}

const clientId = 'schema-registry'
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

export function openSchemasTopic(node: ServiceNode): SchemasTopic {
  const configs = Object.fromEntries([...neededConfigs, ...defaultConfigs])
  const topic = new InternalTopic(node, { name: schemasTopic, configs, clientId })
  return {
    log: new BrokerPartitionLog(node, topic, appendError),
    create: () => topic.create().catch(throwUnavailable),
    claim: () => claimTopic(node).catch(throwUnavailable)
  }
}

function appendError(errorCode: number, problem: string): Error {
  if (errorCode === ErrorCode.NOT_ENOUGH_REPLICAS) return new Unavailable(problem)
  if (errorCode === ErrorCode.MESSAGE_TOO_LARGE || errorCode === ErrorCode.RECORD_LIST_TOO_LARGE) {
    return errors.tooLarge(`The change is too large for topic ${schemasTopic}: ${problem}`)
  }
  if (!errorInfo(errorCode).retriable)
    return errors.store(`The write to topic ${schemasTopic} was rejected: ${problem}`)
  return errors.timeout(`The change was not acknowledged, but may still take effect: ${problem}`)
}

/**
 * `_schemas` is an ordinary topic until this registry first writes to it. Before that, another registry may use the
 * topic, or an operator may copy records into it. After the first write, the topic is protected.
 */
async function claimTopic(node: ServiceNode): Promise<void> {
  const set = node.metadata.image.configOverrides(ConfigResourceType.topic, schemasTopic)
  if (set.get(protection) !== 'true') await requireFree(node)
  const missing = [
    ...neededConfigs.filter(([name, value]) => set.get(name) !== value),
    ...defaultConfigs.filter(([name]) => !set.has(name))
  ]
  if (missing.length > 0) await configure(node, missing)
  if (!set.has(protection)) await configure(node, [[protection, 'true']])
}

async function requireFree(node: ServiceNode): Promise<void> {
  const count = node.metadata.image.topicByName(schemasTopic)?.partitions.length ?? 1
  if (count > 1) {
    throw errors.store(
      `Topic ${schemasTopic} has ${count} partitions, but a schema registry needs exactly one. Recreate it with one partition.`
    )
  }
  const group = await asBroker(node, ({ cluster }) => otherRegistry(cluster), { clientId })
  if (group === undefined) return
  throw errors.notPermitted(
    `Another schema registry is running on this cluster (group ${group}), and two registries would assign the same ids. ` +
      `Send changes to that registry, or stop it. If it does not use topic ${schemasTopic}, set ${protection}=true for that topic.`
  )
}

async function otherRegistry(cluster: Cluster): Promise<string | undefined> {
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
}

async function configure(node: ServiceNode, values: readonly (readonly [string, string])[]): Promise<void> {
  const configs = values.map(([name, value]) => ({ name, value, configOperation: SET }))
  const resources = [{ resourceType: ConfigResourceType.topic, resourceName: schemasTopic, configs }]
  const request = { resources, validateOnly: false }
  const { responses } = await asBroker(node, ({ cluster }) => cluster.request(IncrementalAlterConfigsApi, request), {
    clientId
  })
  checked(responses[0]!.errorCode, 'its config cannot be set', responses[0]!.errorMessage)
}
