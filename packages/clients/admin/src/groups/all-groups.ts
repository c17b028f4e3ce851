import { atBrokers, checked, type Cluster } from '@gregor/client'
import { REDRIVE_LOCK_PROTOCOL } from '@gregor/protocol'
import { ListGroupsApi } from '@gregor/protocol/messages/list-groups'
import * as s from '../schema.ts'

export const listedGroupFields = {
  id: s.string(),
  state: s.string("Kafka's name for the state, such as Stable or Empty."),
  type: s.string('classic, consumer, share or streams.'),
  protocolType: s.string(),
  coordinator: s.integer('The broker that coordinates the group.')
}

export type ListedGroup = s.ObjectOf<typeof listedGroupFields>

/** The groups are sorted by id. `missing` has one error message for each broker that did not respond. */
export async function allGroups(cluster: Cluster): Promise<{ groups: ListedGroup[]; missing: string[] }> {
  const { found, missing } = await atBrokers(cluster, (id) => groupsOf(cluster, id))
  return { groups: found.toSorted((a, b) => (a.id < b.id ? -1 : 1)), missing }
}

async function groupsOf(cluster: Cluster, broker: number): Promise<ListedGroup[]> {
  const connection = await cluster.broker(broker)
  const { errorCode, groups } = await connection.request(ListGroupsApi, {})
  checked(errorCode, `groups of broker ${broker}`)
  const listed = groups.filter(({ protocolType }) => protocolType !== REDRIVE_LOCK_PROTOCOL)
  return listed.map(({ groupId, groupState, groupType, protocolType }) => ({
    id: groupId,
    state: groupState,
    type: groupType || 'classic',
    protocolType,
    coordinator: broker
  }))
}
