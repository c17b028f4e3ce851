import { atBrokers, type Cluster, type Connection, responseText } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import type { Session } from '../session.ts'
import { allGroups, type ListedGroup } from './all-groups.ts'
import { offsetsOfGroups } from './committed.ts'
import { type PartitionLag, shareLags, subscribed } from './lag.ts'
import { logEnds } from './log-ends.ts'
import { mapInSlices } from './map-in-slices.ts'
import { consumerLags } from './positions.ts'
import { offsetsOfShareGroups } from './share-offsets.ts'
import { classicSubscriptions, consumerSubscriptions, streamsSubscriptions } from './subscriptions.ts'

interface GroupOffsetsLag extends ListedGroup {
  readonly partitions: readonly PartitionLag[]
  /** True if the group has partitions to read, and the lag of every partition is known. */
  readonly isComplete: boolean
  /** True if the group's offsets or the end offset of one of its partitions could not be read. */
  readonly isLagUnknown: boolean
}

/** A coordinator handles a whole request in one iteration of its event loop, so requests must stay small. */
const GROUPS_PER_REQUEST = 50

const subscribes = (protocolType: string): boolean => protocolType === 'consumer' || protocolType === 'streams'

/**
 * Returns all groups, along with the lag of each group for which `mayDescribe` is true. `unlisted` explains why the
 * list of groups may be incomplete. `missing` explains why either groups or their offsets may be missing.
 */
export async function groupLags(
  session: Session,
  mayDescribe: (group: string) => boolean = () => true
): Promise<{ groups: GroupOffsetsLag[]; unlisted: string[]; missing: string[] }> {
  const { cluster } = session
  const listed = await allGroups(cluster)
  const visible = listed.groups.filter(({ id }) => mayDescribe(id))
  const ofType = (...types: string[]) => visible.filter(({ type }) => types.includes(type))
  const running = (type: string) =>
    ofType(type).filter(({ state, protocolType }) => state !== 'Empty' && subscribes(protocolType))
  const [commits, share, classic, consumer, streams] = await Promise.all([
    atCoordinators(
      cluster,
      visible.filter(({ type }) => type !== 'share'),
      offsetsOfGroups
    ),
    atCoordinators(cluster, ofType('share'), offsetsOfShareGroups),
    atCoordinators(cluster, running('classic'), classicSubscriptions),
    atCoordinators(cluster, running('consumer'), consumerSubscriptions),
    atCoordinators(cluster, running('streams'), streamsSubscriptions)
  ])
  const consumers = visible.flatMap(({ id, coordinator, protocolType }) => {
    const committed = commits.found.get(id)?.offsets
    const topics = (classic.found.get(id) ?? consumer.found.get(id) ?? streams.found.get(id))?.topics
    return committed === undefined ? [] : { id, coordinator, committed, topics, subscribes: subscribes(protocolType) }
  })
  const { lags } = await consumerLags(session, consumers)
  const byGroup = new Map(consumers.map(({ id }, index) => [id, lags[index]!]))
  const shareEnds = await logEnds(
    cluster,
    [...share.found.values()].flatMap(({ offsets }) => offsets)
  )
  const groups = await mapInSlices(session, listed.groups, (group) => {
    const partitions = byGroup.get(group.id) ?? shareLags(share.found.get(group.id)?.offsets ?? [], shareEnds)
    const counted = subscribed(partitions)
    const isRead = byGroup.has(group.id) || share.found.has(group.id)
    const isLagUnknown = !isRead || counted.some(({ lag }) => lag === null)
    return { ...group, partitions, isComplete: counted.length > 0 && !isLagUnknown, isLagUnknown }
  })
  const missing = [listed, commits, share, classic, consumer, streams].flatMap((part) => part.missing)
  return { groups, unlisted: listed.missing, missing: [...new Set(missing)] }
}

async function atCoordinators<Response extends { readonly group: string; readonly errorCode: number }>(
  cluster: Cluster,
  groups: readonly ListedGroup[],
  ask: (coordinator: Connection, ids: readonly string[]) => Promise<Response[]>
): Promise<{ found: Map<string, Response>; missing: string[] }> {
  const { found, missing } = await atBrokers(cluster, async (broker) => {
    const ids = groups.filter(({ coordinator }) => coordinator === broker).map(({ id }) => id)
    const responses = []
    while (ids.length > 0)
      responses.push(...(await ask(await cluster.broker(broker), ids.splice(0, GROUPS_PER_REQUEST))))
    return responses
  })
  const byGroup = new Map<string, Response>()
  for (const response of found) {
    if (response.errorCode === ErrorCode.NONE) byGroup.set(response.group, response)
    else missing.push(responseText(response.errorCode))
  }
  return { found: byGroup, missing }
}
