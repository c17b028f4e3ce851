import { ErrorCode } from '@gregor/protocol'
import { ConsumerGroupDescribeApi } from '@gregor/protocol/messages/consumer-group-describe'
import { ConsumerGroupHeartbeatApi } from '@gregor/protocol/messages/consumer-group-heartbeat'
import { DeleteGroupsApi } from '@gregor/protocol/messages/delete-groups'
import { DescribeGroupsApi } from '@gregor/protocol/messages/describe-groups'
import { LeaveGroupApi } from '@gregor/protocol/messages/leave-group'
import { ListGroupsApi } from '@gregor/protocol/messages/list-groups'
import { ShareGroupDescribeApi } from '@gregor/protocol/messages/share-group-describe'
import { ShareGroupHeartbeatApi } from '@gregor/protocol/messages/share-group-heartbeat'
import type { BrokerProcess } from './broker-process.ts'

/** The member epoch that a member sends to leave the group permanently (KIP-848). */
const LEAVING = -1

/** The function that removes members from each type of group. Any other type is treated as a classic group. */
const removers: Readonly<Record<string, typeof removeMembers>> = { consumer: removeConsumers, share: removeWorkers }

/** Deletes the groups that a broker coordinates. Resolves with the errors. */
export async function deleteGroupsAt(broker: BrokerProcess): Promise<number[]> {
  const { errorCode, groups } = await broker.ask(ListGroupsApi, {})
  await Promise.all(groups.map(({ groupId, groupType }) => (removers[groupType] ?? removeMembers)(broker, groupId)))
  const groupsNames = groups.map(({ groupId }) => groupId)
  const { results } = groupsNames.length === 0 ? { results: [] } : await broker.ask(DeleteGroupsApi, { groupsNames })
  return [errorCode, ...results.map((result) => result.errorCode)].filter((code) => code !== ErrorCode.NONE)
}

/**
 * If a consumer stops while its coordinator is moving to another broker, the consumer stays in the group. It then
 * blocks new members until its session times out.
 */
async function removeMembers(broker: BrokerProcess, groupId: string): Promise<void> {
  const described = await broker.ask(DescribeGroupsApi, { groups: [groupId] })
  const members = described.groups.flatMap((group) => group.members)
  if (members.length > 0) await broker.ask(LeaveGroupApi, { groupId, members })
}

async function removeConsumers(broker: BrokerProcess, groupId: string): Promise<void> {
  const described = await broker.ask(ConsumerGroupDescribeApi, {
    groupIds: [groupId],
    includeAuthorizedOperations: false
  })
  const members = described.groups.flatMap((group) => group.members)
  await Promise.all(
    members.map(({ memberId, instanceId }) =>
      broker.ask(ConsumerGroupHeartbeatApi, { groupId, memberId, instanceId, memberEpoch: LEAVING })
    )
  )
}

async function removeWorkers(broker: BrokerProcess, groupId: string): Promise<void> {
  const described = await broker.ask(ShareGroupDescribeApi, { groupIds: [groupId], includeAuthorizedOperations: false })
  const members = described.groups.flatMap((group) => group.members)
  await Promise.all(
    members.map(({ memberId }) => broker.ask(ShareGroupHeartbeatApi, { groupId, memberId, memberEpoch: LEAVING }))
  )
}
