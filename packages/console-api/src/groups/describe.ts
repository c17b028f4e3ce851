import { listOffsets, logPlace } from '@gregor/cli/client/offsets'
import { partitionText } from '@gregor/cli/client/partitions'
import { committedOffsets } from '@gregor/cli/commands/groups/committed'
import { withMembers } from '@gregor/cli/commands/groups/describe'
import { isBehind, lagInRecords, logEnds } from '@gregor/cli/commands/groups/lag'
import { findGroup } from '@gregor/cli/commands/groups/state'
import { HttpError, type HttpRequest, rights } from '@gregor/http'
import type { GroupAnswer, GroupPartition } from './answers.ts'
import { eventRows, historyAt, hostText } from './history.ts'
import { withLagSeconds } from './lag-seconds.ts'
import { digits, groupRow, lagTotal } from './lag-total.ts'

export const unknownGroup = (id: string): HttpError =>
  new HttpError(404, `Group ${id} does not exist. It was deleted, or its offsets have expired.`)

export async function describeGroup(request: HttpRequest, id: string): Promise<GroupAnswer> {
  const { caller } = request
  const { cluster, pause } = request.session
  caller.require(rights.group.describe, id)
  const broker = await cluster.coordinatorOf(id, pause)
  const coordinator = await cluster.at(broker)
  const [group, committed, history] = await Promise.all([
    findGroup(coordinator, id),
    committedOffsets(coordinator, id),
    historyAt(caller, broker.id, id)
  ])
  if (group === undefined) throw unknownGroup(id)
  const ends = await logEnds(cluster, committed)
  const [lags = []] = await withLagSeconds(request, [committed.map((offset) => lagInRecords(offset, ends))])
  const starts = await listOffsets(cluster, lags.filter(isBehind), logPlace.earliest)
  const heard = new Map(history?.members?.map(({ member, heardAtMs }) => [member, heardAtMs]))
  const maySee = (topic: string): boolean => caller.may(rights.topic.describe, topic)
  return {
    ...groupRow({ ...group, ...lagTotal(lags) }),
    assignor: group.protocol,
    coordinator: broker.id,
    partitions: withMembers(lags, group.members).map((lag) =>
      partitionRow(lag, starts.get(partitionText(lag))?.offset)
    ),
    members: group.members.map((member) => ({
      ...member,
      host: hostText(member.host),
      heardAtMs: heard.get(member.id) ?? null
    })),
    history: history === undefined ? null : { sinceMs: history.sinceMs, events: eventRows(history, maySee) },
    denied: { move: caller.lacks(rights.group.read, id), delete: caller.lacks(rights.group.delete, id) }
  }
}

function partitionRow(described: ReturnType<typeof withMembers>[number], start = 0): GroupPartition {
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
