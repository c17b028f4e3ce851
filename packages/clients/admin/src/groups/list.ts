import { atBrokers, checked, type Cluster } from '@gregor/client'
import { ListGroupsApi } from '@gregor/protocol/messages/list-groups'
import { table } from '../format/table.ts'
import type { Report } from '../report.ts'
import type { Session } from '../session.ts'
import { lagsOfGroups } from './group-lags.ts'

export interface ListedGroup {
  readonly id: string
  readonly state: string
  readonly type: string
  readonly protocolType: string
  /** The broker that coordinates the group. */
  readonly coordinator: number
}

/** `gregor groups list`. Fails when a coordinator does not answer, and names it. */
export async function listGroups({ cluster, remark }: Session): Promise<Report> {
  const { groups: listed, missing } = await allGroups(cluster)
  const lags = await lagsOfGroups(cluster, listed)
  const groups = listed.map((group) => ({ ...group, lag: lags.get(group.id) ?? null }))
  for (const message of missing) remark(`groups are missing: ${message}`)
  const rows = groups.map(({ id, state, type, protocolType, coordinator, lag }) => [
    id,
    state,
    type,
    protocolType,
    `broker ${coordinator}`,
    lag
  ])
  return {
    json: { groups, missing },
    text:
      groups.length === 0
        ? 'There are no groups.'
        : table(['group', 'state', 'type', 'protocol', 'coordinator', 'lag'], rows),
    healthy: missing.length === 0
  }
}

/** The groups of all coordinators by name, and why some may be missing. */
export async function allGroups(cluster: Cluster): Promise<{ groups: ListedGroup[]; missing: string[] }> {
  const { found, missing } = await atBrokers(cluster, (id) => groupsOf(cluster, id))
  return { groups: found.toSorted((a, b) => (a.id < b.id ? -1 : 1)), missing }
}

async function groupsOf(cluster: Cluster, broker: number): Promise<ListedGroup[]> {
  const connection = await cluster.broker(broker)
  const { errorCode, groups } = await connection.request(ListGroupsApi, {})
  checked(errorCode, `groups of broker ${broker}`)
  return groups.map(({ groupId, groupState, groupType, protocolType }) => ({
    id: groupId,
    state: groupState,
    type: groupType || 'classic',
    protocolType,
    coordinator: broker
  }))
}
