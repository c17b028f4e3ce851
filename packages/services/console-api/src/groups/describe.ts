import {
  committedOffsets,
  findAnyGroup,
  type GroupState,
  isBehind,
  lagSummary,
  logEnds,
  partitionLags,
  shareLags,
  shareOffsets,
  withMembers
} from '@gregor/admin/groups'
import { type Connection, listOffsets, logPlace, partitionText } from '@gregor/client'
import { HttpError, type HttpRequest, permissions } from '@gregor/http'
import type { GroupResponse, GroupPartition } from './responses.ts'
import { reportsOf, shareFacts } from './deliveries.ts'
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
  if (group === undefined) throw unknownGroup(id)
  const { lags, ...offsets } = await (group.type === 'share' ? startOffsets : commits)(request, coordinator, group)
  const heard = new Map(history?.members?.map(({ member, heardAtMs }) => [member, heardAtMs]))
  const maySee = (topic: string): boolean => caller.may(permissions.topic.describe, topic)
  return {
    ...groupRow({ ...group, ...lagSummary(lags) }),
    ...offsets,
    assignor: group.protocol,
    coordinator: broker.id,
    members: group.members.map((member) => ({
      ...member,
      host: hostText(member.host),
      heardAtMs: heard.get(member.id) ?? null
    })),
    history: history === undefined ? null : { sinceMs: history.sinceMs, events: eventRows(history, maySee) },
    denied: { move: caller.lacks(permissions.group.read, id), delete: caller.lacks(permissions.group.delete, id) }
  }
}

async function commits(request: HttpRequest, coordinator: Connection, group: GroupState): Promise<Offsets> {
  const committed = await committedOffsets(coordinator, group.id)
  const [lags = []] = await withCachedSeconds(request, [await partitionLags(request.session.cluster, committed)])
  return { lags, partitions: await partitionRows(request, lags, withMembers(lags, group.members)), share: null }
}

async function startOffsets(request: HttpRequest, coordinator: Connection, { id }: GroupState): Promise<Offsets> {
  const [offsets, reports] = await Promise.all([shareOffsets(coordinator, id), reportsOf(request, { group: id })])
  const ends = await logEnds(request.session.cluster, offsets)
  const [lags = []] = await timedShareLags(request, [{ group: id, partitions: shareLags(offsets), reports }])
  const byPartition = new Map(lags.map((lag) => [partitionText(lag), lag]))
  const described = offsets.map(({ topic, partition, startOffset, lag }) => {
    const name = partitionText({ topic, partition })
    const lagSeconds = byPartition.get(name)?.lagSeconds ?? null
    const { endOffset = null, stableOffset = null } = ends.get(name) ?? {}
    return { topic, partition, committedOffset: startOffset, endOffset, stableOffset, lag, lagSeconds, member: null }
  })
  return {
    lags,
    partitions: await partitionRows(request, lags, described),
    share: await shareFacts(request, id, reports)
  }
}

type Described = ReturnType<typeof withMembers>[number]

async function partitionRows(
  { session }: HttpRequest,
  lags: readonly GroupPartitionLag[],
  described: readonly Described[]
): Promise<GroupPartition[]> {
  const starts = await listOffsets(session.cluster, lags.filter(isBehind), logPlace.earliest)
  return described.map((row) => partitionRow(row, starts.get(partitionText(row))?.offset))
}

function partitionRow(described: Described, start = 0): GroupPartition {
  const { committedOffset, endOffset, stableOffset, lag, ...rest } = described
  return {
    ...rest,
    committed: digits(committedOffset),
    end: digits(endOffset),
    heldAt: stableOffset !== null && endOffset !== null && stableOffset < endOffset ? String(stableOffset) : null,
    lag: digits(lag),
    expired: committedOffset !== null && committedOffset < start ? String(start - committedOffset) : null
  }
}
