import { allGroups, type ListedGroup, withCoordinator } from '@gregor/admin/groups'
import { checked, type Cluster, type Connection, KafkaError, type RetryContext } from '@gregor/client'
import { DescribeGroupsApi } from '@gregor/protocol/messages/describe-groups'

interface Sides extends RetryContext {
  readonly kafka: Cluster
  readonly gregor: Cluster
}

export interface RunningGroup {
  readonly id: string
  readonly runsInKafka: boolean
  readonly runsInGregor: boolean
}

const hasMembers = (state: string): boolean => state !== 'Empty' && state !== 'Dead'

async function groupsOf(cluster: Cluster): Promise<ListedGroup[]> {
  const { groups, missing } = await allGroups(cluster)
  if (missing.length > 0) throw new KafkaError(`some groups could not be listed: ${missing.join('; ')}`)
  return groups
}

/** Returns the groups that have members in either cluster. */
export async function runningGroups(sides: Sides): Promise<RunningGroup[]> {
  const [inKafka, inGregor] = await Promise.all([runningIn(sides.kafka, sides), runningIn(sides.gregor, sides)])
  const ids = [...new Set([...inKafka, ...inGregor])].toSorted()
  return ids.map((id) => ({ id, runsInKafka: inKafka.has(id), runsInGregor: inGregor.has(id) }))
}

async function runningIn(cluster: Cluster, context: RetryContext): Promise<ReadonlySet<string>> {
  const running = new Set<string>()
  for (const { id, state } of await groupsOf(cluster)) {
    const known = state || (await withCoordinator({ ...context, cluster }, id, (at) => describedState(at, id)))
    if (hasMembers(known)) running.add(id)
  }
  return running
}

/** Before Kafka 2.6, ListGroups returns no states (KIP-518). */
async function describedState(coordinator: Connection, id: string): Promise<string> {
  const { groups } = await coordinator.request(DescribeGroupsApi, { groups: [id], includeAuthorizedOperations: false })
  checked(groups[0]!.errorCode, `group ${id}`)
  return groups[0]!.groupState
}
