import { count } from '@gregor/base/format'
import { type Cluster, partitionText } from '@gregor/client'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import { brokerValues } from '../brokers/broker-values.ts'
import type { ShareOffset } from '../groups/share-offsets.ts'
import { type Finding, problem, some } from '../health/finding.ts'

const stateTopic = '__share_group_state'
const replicasKey = 'share.coordinator.state.topic.replication.factor'

/**
 * Explains why no share group can store its state. Returns undefined if there is no such problem, or if the caller
 * lacks permission to check.
 */
export async function stateTopicFault(cluster: Cluster): Promise<Finding | undefined> {
  const { topics, brokers } = await cluster.metadata([stateTopic])
  if (topics[0]?.errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return undefined
  const replicas = Number((await brokerValues(cluster, brokers[0]?.nodeId ?? -1, [replicasKey])).get(replicasKey) ?? 0)
  if (brokers.length >= replicas) return undefined
  return problem(
    `share groups store their state in ${stateTopic}, which cannot be created with ${replicas} replicas on ${count(brokers.length, 'live broker')}`,
    `start more brokers, or set ${replicasKey}=${brokers.length} in the brokers' config files and restart them`
  )
}

/** Explains why a share group cannot deliver records because its state is unavailable. */
export async function stateFaults(
  cluster: Cluster,
  group: string,
  offsets: readonly ShareOffset[]
): Promise<Finding[]> {
  const stalled = (why: string, todo: string): Finding =>
    problem(`group ${group} cannot deliver messages: ${why}`, todo)
  const fault = offsets.length === 0 ? await stateTopicFault(cluster) : undefined
  if (fault !== undefined) return [stalled(fault.what, fault.todo)]
  const unreadable = offsets.filter(({ errorCode }) => errorCode !== ErrorCode.NONE)
  if (unreadable.length === 0) return []
  const why = `its state for ${some(unreadable.map(partitionText))} cannot be read from the share coordinator (${errorInfo(unreadable[0]!.errorCode).name})`
  return [
    stalled(why, `start the brokers that hold ${stateTopic}; \`gregor topics describe ${stateTopic}\` lists them`)
  ]
}
