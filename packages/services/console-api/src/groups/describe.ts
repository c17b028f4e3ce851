import {
  findAnyGroup,
  type GroupState,
  lagsOfGroup,
  lagSummary,
  logEnds,
  shareLags,
  shareOffsets,
  streamsFindings,
  withMembers,
  withTaskLags
} from '@gregor/admin/groups'
import { ShareLevel, shareLevelOf } from '@gregor/admin/queues'
import { describeDeliveries } from '@gregor/admin/why'
import type { Connection } from '@gregor/client'
import { HttpError, type HttpRequest, permissions } from '@gregor/http'
import { redriveGroupOf } from '@gregor/protocol'
import type { GroupResponse, GroupPartition } from './responses.ts'
import { shareFacts } from './deliveries.ts'
import { eventRows, historyOf, hostText } from './history.ts'
import { withCachedSeconds } from './lag-seconds.ts'
import { digits, type GroupPartitionLag, groupRow } from './lag-total.ts'
import { timedShareLags } from './share-lags.ts'

export const unknownGroup = (id: string): HttpError =>
  new HttpError(404, `Group ${id} does not exist. It was deleted, or its offsets have expired.`)

type Offsets = Pick<GroupResponse, 'partitions' | 'share'> & { readonly lags: readonly GroupPartitionLag[] }

export async function describeGroup(request: HttpRequest, id: string): Promise<GroupResponse> {
  const { caller } = request
  const { cluster, pause } = request.session
  caller.require(permissions.group.describe, id)
  const broker = await cluster.coordinatorOf(id, pause)
  const coordinator = await cluster.at(broker)
  const [group, history] = await Promise.all([findAnyGroup(coordinator, id), historyOf(request.session, id)])
  if (group === undefined && (await shareLevelOf(cluster)) < ShareLevel.groups)
    throw new HttpError(
      404,
      `Group ${id} does not exist, or it is a share group. Share groups are off in this cluster. Turn them on with \`gregor queue enable\`.`
    )
  if (group === undefined) throw unknownGroup(id)
  const { lags, ...offsets } = await (group.type === 'share' ? startOffsets : commits)(request, coordinator, group)
  const heard = new Map(history?.members.map(({ member, heardAtMs }) => [member, heardAtMs]))
  const maySee = (topic: string): boolean => caller.may(permissions.topic.describe, topic)
  return {
    ...groupRow({ ...group, ...lagSummary(lags) }),
    ...offsets,
    streams: group.streams ? { ...withTaskLags(group.streams, lags), findings: streamsFindings(group) } : null,
    assignor: group.protocol,
    coordinator: broker.id,
    members: group.members.map((member) => ({
      ...member,
      host: hostText(member.host),
      heardAtMs: heard.get(member.id) ?? null
    })),
    history: history === undefined ? null : { sinceMs: history.sinceMs, events: eventRows(history, maySee) },
    denied: {
      move: caller.lacks(permissions.group.read, id),
      delete: caller.lacks(permissions.group.delete, id),
      redrive: caller.lacks(permissions.group.read, redriveGroupOf(id))
    }
  }
}

async function commits(request: HttpRequest, coordinator: Connection, group: GroupState): Promise<Offsets> {
  const [lags = []] = await withCachedSeconds(request, [(await lagsOfGroup(request.session, coordinator, group)).lags])
  return { lags, partitions: withMembers(lags, group.members).map((lag) => partitionRow(lag, lag.member)), share: null }
}

async function startOffsets(request: HttpRequest, coordinator: Connection, { id }: GroupState): Promise<Offsets> {
  const [offsets, reports] = await Promise.all([
    shareOffsets(coordinator, id),
    request.caller.call(describeDeliveries, { group: id })
  ])
  const partitions = shareLags(offsets, await logEnds(request.session.cluster, offsets))
  const [lags = []] = await timedShareLags(request, [{ group: id, partitions, reports }])
  return {
    lags,
    partitions: lags.map((lag) => partitionRow(lag, null)),
    share: await shareFacts(request, id, { reports, offsets })
  }
}

function partitionRow(partitionLag: GroupPartitionLag, member: string | null): GroupPartition {
  const { topic, partition, committedOffset, endOffset, stableOffset, lag, lagSeconds } = partitionLag
  const { expired = null, countedFrom = null, isUpperBound = false, isUnsubscribed = false } = partitionLag
  return {
    topic,
    partition,
    committed: digits(committedOffset),
    end: digits(endOffset),
    heldAt: stableOffset !== null && endOffset !== null && stableOffset < endOffset ? String(stableOffset) : null,
    lag: digits(lag),
    lagSeconds,
    expired: digits(expired),
    countedFrom: digits(countedFrom),
    isUpperBound,
    isUnsubscribed,
    member
  }
}
