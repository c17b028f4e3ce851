import type { Session } from '@gregor/admin'
import { allGroups, findGroup, type GroupMember, type GroupState } from '@gregor/admin/groups'
import type { HttpRequest, Route } from '@gregor/http'
import { retry } from '@gregor/client'
import { errors, restErrorOf } from '../errors.ts'
import { collectionRoutes, constantCase, getRoute, listOf, type ResourcePath } from './resources.ts'

export const groupPath = '/consumer-groups/{group}'
export const partitionItem = {
  path: '/{topic}/partitions/{partition}',
  keys: { topic: 'topic_name', partition: 'partition_id' }
} as const
const permission = 'Describe on the group'

export const v3GroupRoutes: readonly Route[] = [
  getRoute(
    { path: '/consumer-groups', doc: 'Lists the consumer groups.', permission: 'Describe on each listed group' },
    list
  ),
  getRoute({ path: groupPath, doc: 'Describes a consumer group.', permission }, async (request, cluster) =>
    groupJson(cluster, await groupInPath(request))
  ),
  ...collectionRoutes({
    kind: 'KafkaConsumer',
    path: `${groupPath}/consumers`,
    what: 'the members of a group',
    permission,
    all: consumers,
    item: { path: '/{consumer}', keys: { consumer: 'consumer_id' } }
  }),
  ...collectionRoutes({
    kind: 'KafkaConsumerAssignment',
    path: `${groupPath}/consumers/{consumer}/assignments`,
    what: 'the partitions of a member',
    permission,
    all: assignments,
    item: partitionItem
  })
]

interface Group extends GroupState {
  readonly coordinator: number
}

export async function groupInPath({ session, param }: HttpRequest): Promise<Group> {
  const group = await describe(session, param('group'))
  if (group === undefined) throw errors.notFound(`Consumer group ${param('group')} does not exist.`)
  return group
}

export const assignedTo = ({ assignment }: GroupMember) =>
  assignment.flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition })))

function describe(session: Session, id: string): Promise<Group | undefined> {
  return retry(session, async () => {
    const coordinator = await session.cluster.coordinatorOf(id, session.pause)
    const group = await findGroup(await session.cluster.at(coordinator), id)
    return group && { ...group, coordinator: coordinator.id }
  })
}

async function list(request: HttpRequest, cluster: ResourcePath): Promise<object> {
  const { session } = request
  const { groups, missing } = await allGroups(session.cluster)
  if (missing.length > 0) throw errors.unavailable(`The list would be incomplete: ${missing.join('; ')}`)
  const data: object[] = []
  for (const { id } of groups) {
    // A caller that may list groups is not necessarily allowed to describe them or their topics.
    const group = await describe(session, id).catch((error: unknown) =>
      restErrorOf(error).status === 403 ? undefined : Promise.reject(error)
    )
    if (group !== undefined) data.push(groupJson(cluster, group))
  }
  return listOf('KafkaConsumerGroup', request, data)
}

function groupJson(cluster: ResourcePath, { id, state, type, protocol, members, coordinator }: Group): object {
  const place = cluster.at('consumer-group', id)
  return place.resource('KafkaConsumerGroup', {
    consumer_group_id: id,
    is_simple: type === 'classic' && protocol === '' && members.length === 0,
    partition_assignor: protocol,
    state: constantCase(state),
    type: constantCase(type),
    coordinator: cluster.at('broker', coordinator).related,
    consumers: place.at('consumers').related,
    lag_summary: place.at('lag-summary').related
  })
}

async function consumers(request: HttpRequest, cluster: ResourcePath) {
  const group = await groupInPath(request)
  return group.members.map(({ id, instanceId, clientId }) => {
    const place = cluster.at('consumer-group', group.id).at('consumer', id)
    return place.resource('KafkaConsumer', {
      consumer_group_id: group.id,
      consumer_id: id,
      instance_id: instanceId,
      client_id: clientId,
      assignments: place.at('assignments').related
    })
  })
}

async function assignments(request: HttpRequest, cluster: ResourcePath) {
  const group = await groupInPath(request)
  const member = group.members.find(({ id }) => id === request.param('consumer'))
  if (member === undefined) throw errors.notFound(`Group ${group.id} has no member ${request.param('consumer')}.`)
  const place = cluster.at('consumer-group', group.id)
  return assignedTo(member).map(({ topic, partition }) =>
    place
      .at('consumer', member.id)
      .at('assignment', topic)
      .at('partition', partition)
      .resource('KafkaConsumerAssignment', {
        consumer_group_id: group.id,
        consumer_id: member.id,
        topic_name: topic,
        partition_id: partition,
        partition: cluster.at('topic', topic).at('partition', partition).related,
        lag: place.at('lag', topic).at('partition', partition).related
      })
  )
}
