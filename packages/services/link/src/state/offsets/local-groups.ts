import { chunksOf, groupBy } from '@gregor/base'
import { atBrokers, checked, type Connection, KafkaError, sendCommit } from '@gregor/client'
import { type LinkAction, linkMemberId } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { FindCoordinatorApi } from '@gregor/protocol/messages/find-coordinator'
import type { ListedGroup } from '@gregor/protocol/messages/list-groups'
import type { LinkPorts } from '../../ports.ts'
import { forEachConcurrently } from '../task.ts'
import { type GroupOffsets, listGroupsAt } from './read-offsets.ts'

/** The group-related requests that a link sends to its own cluster. */

type Ports = Pick<LinkPorts, 'local'>

const KEYS_PER_REQUEST = 1000
const CONNECTIONS = 128
const GROUPS_PER_CONNECTION_MIN = 4

export async function listLocalGroups({ local: { cluster } }: Ports): Promise<{
  readonly groups: ReadonlyMap<string, ListedGroup>
  readonly isComplete: boolean
}> {
  await cluster.refresh()
  const { found, missing } = await atBrokers(cluster, async (id) => listGroupsAt(await cluster.broker(id)))
  return { groups: new Map(found.map((group) => [group.groupId, group])), isComplete: missing.length === 0 }
}

/**
 * Calls `work` for each group, with a connection to its coordinator. If one group fails, all other groups are still
 * attempted before the promise rejects. A request has only one group, and a connection handles one commit at a time, so
 * the groups are spread over many connections. The coordinator then writes their commits in a few batches.
 */
export async function atCoordinators(
  { local: { cluster } }: Ports,
  groups: readonly GroupOffsets[],
  work: (coordinator: Connection, group: GroupOffsets) => Promise<void>
): Promise<void> {
  const found = new Map<string, { readonly nodeId: number; readonly errorCode: number }>()
  for (const chunk of chunksOf(groups, KEYS_PER_REQUEST)) {
    const request = { keyType: 0, coordinatorKeys: chunk.map(({ group }) => group) }
    const { coordinators } = await cluster.request(FindCoordinatorApi, request, { min: 4 })
    for (const coordinator of coordinators) found.set(coordinator.key, coordinator)
  }
  const groupsPerConnection = Math.max(GROUPS_PER_CONNECTION_MIN, Math.ceil(groups.length / CONNECTIONS))
  const parts = [...groupBy(groups, ({ group }) => found.get(group)!.nodeId).values()].flatMap((led) =>
    chunksOf(led, groupsPerConnection)
  )
  const run = async (part: readonly GroupOffsets[]): Promise<void> => {
    const { group: first } = part[0]!
    const { errorCode, nodeId } = found.get(first)!
    checked(errorCode, `the coordinator of group ${first}`)
    const coordinator = await cluster.separate(nodeId)
    try {
      await forEachConcurrently(part, (group) => work(coordinator, group), 1)
    } finally {
      coordinator.close()
    }
  }
  await forEachConcurrently(parts, run, parts.length)
}

/** Returns false if the coordinator rejects the offsets because the group is a share group, or it runs release 0.3.0. */
export async function commitAsLink(
  coordinator: Connection,
  { group, offsets }: GroupOffsets,
  action: LinkAction
): Promise<boolean> {
  const identity = { memberId: linkMemberId(action), generationIdOrMemberEpoch: -1 }
  const [rejected] = await sendCommit(coordinator, group, { offsets, identity })
  if (rejected?.errorCode === ErrorCode.NON_EMPTY_GROUP) return false
  if (rejected?.errorCode === ErrorCode.OFFSET_METADATA_TOO_LARGE) {
    const message = `group ${group} has offset metadata that is longer than offset.metadata.max.bytes; raise that config`
    throw new KafkaError(message, { code: rejected.errorCode })
  }
  checked(rejected?.errorCode ?? ErrorCode.NONE, `group ${group}`)
  return true
}
