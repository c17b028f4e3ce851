import {
  type Connection,
  ifAllowed,
  KafkaError,
  logPlace,
  offsetsAt,
  type TopicPartition,
  unlessCode,
  without
} from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import type { Session } from '../session.ts'
import { applyConfigs } from '../configs/alter.ts'
import { setStartOffsets, shareOffsets } from '../groups/share-offsets.ts'
import { findAnyGroup } from '../groups/state.ts'
import { isolationKey, offsetResetKey, partitionsOfQueue, type Queue, settingsOf } from './queue.ts'
import { requireShareGroups } from './share-level.ts'

const NEW_GROUP_CONFIGS = { [offsetResetKey]: 'earliest', [isolationKey]: 'read_committed' }

/**
 * Makes the group start at the oldest record, unless the group has its own share.auto.offset.reset. Call this before a
 * worker joins. By default, a share group starts at the end of a partition, so it would skip the messages that are
 * already waiting. A new group is also configured to skip the messages of aborted transactions.
 */
export async function beginAtEarliest(session: Session, queue: Queue): Promise<void> {
  const { cluster, pause, remark } = session
  const { group } = queue
  await requireShareGroups(cluster)
  const coordinator = await cluster.coordinator(group, pause)
  const isNew = !(await isShareGroup(coordinator, group))
  const fresh = await partitionsWithoutStart(session, coordinator, queue)
  if (fresh.length === 0) return
  const resource = { kind: 'group', name: group } as const
  const settings = await ifAllowed(settingsOf(cluster, resource))
  const isChosen = (key: string): boolean => settings?.get(key)?.source === 'group'
  // Setting the reset config also covers partitions that are added later, but a worker may not have permission to.
  const unchosen = Object.entries(NEW_GROUP_CONFIGS).filter(([key]) => !isChosen(key))
  const change = { set: Object.fromEntries(unchosen), unset: [] }
  const isSet =
    isNew && unchosen.length > 0 && (await ifAllowed(applyConfigs(session, resource, change).then(() => true))) === true
  if (isNew && !isSet && !isChosen(isolationKey))
    remark(
      `this user may not configure the new group ${group}, so it may also receive the messages of aborted transactions; to skip them, have an administrator run \`gregor configs set group ${group} ${isolationKey}=read_committed\``
    )
  if (isChosen(offsetResetKey)) return
  if ((await startAtOldest(session, group, fresh)) || isSet) return
  // Another worker joined first, and may already have set the start offsets.
  const left = await partitionsWithoutStart(session, coordinator, queue)
  if (left.length > 0)
    remark(
      `group ${group} has members, and may skip the records that are already in ${left[0]!.topic}; to deliver those records, stop the members and run \`gregor groups reset-offsets\``
    )
}

export async function isShareGroup(coordinator: Connection, group: string): Promise<boolean> {
  const state = await findAnyGroup(coordinator, group)
  if (state === undefined || state.type === 'share') return state !== undefined
  throw new KafkaError(
    `group ${group} is a ${state.type === 'streams' ? 'streams' : 'consumer'} group; choose a different group name for the queue`,
    {
      code: ErrorCode.INCONSISTENT_GROUP_PROTOCOL
    }
  )
}

export async function partitionsWithoutStart(
  { cluster }: Session,
  coordinator: Connection,
  { group, topics }: Queue
): Promise<TopicPartition[]> {
  const all = await Promise.all(topics.map((topic) => partitionsOfQueue(cluster, topic)))
  // Do not overwrite a start offset just because it is temporarily unreadable.
  const started = (await shareOffsets(coordinator, group)).filter(
    ({ startOffset, errorCode }) => startOffset !== null || errorCode !== ErrorCode.NONE
  )
  return without(all.flat(), started)
}

/** Creates the group if it does not exist. Resolves with false if the group has members. */
export async function startAtOldest(
  session: Session,
  group: string,
  partitions: readonly TopicPartition[]
): Promise<boolean> {
  const starts = await offsetsAt(session.cluster, partitions, logPlace.earliest)
  const setting = setStartOffsets(session, group, starts).then(() => true)
  return (await unlessCode(ErrorCode.NON_EMPTY_GROUP, setting)) ?? false
}
