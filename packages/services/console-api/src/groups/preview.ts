import * as s from '@gregor/admin/schema'
import { parseSearchTime } from '@gregor/admin'
import {
  findAnyGroup,
  namedPartitions,
  type OffsetChange,
  offsetChanges,
  type OffsetTarget
} from '@gregor/admin/groups'
import { type CommittedOffset, partitionText } from '@gregor/client'
import { type HttpRequest, permissions } from '@gregor/http'
import { bodyOf, inputOf, long } from '../input.ts'
import type { OffsetPreviewResponse, PreviewedMove } from './responses.ts'
import { keptChange } from './kept-offsets.ts'
import { destinations, type Move, moveRow, reversed } from './moves.ts'
import { nextRecords } from './next-records.ts'
import { storeOf } from './offset-store.ts'

/**
 * The body contains either `kept` or `to`. The value of `to` is the name of another field, which must be present.
 * `topic` is optional and has the form `orders:0,1`.
 */
export async function previewMoves(request: HttpRequest, group: string): Promise<OffsetPreviewResponse> {
  const { session } = request
  request.caller.require(permissions.group.describe, group)
  const body = await bodyOf(request, s.object({ kept: s.optional(long), topic: s.optional(s.name()) }))
  const coordinator = await session.cluster.coordinator(group, session.pause)
  const kept = body.kept !== undefined ? await keptChange(request, group, body.kept) : undefined
  const store = storeOf(await findAnyGroup(coordinator, group), kept?.isShare)
  const committed = await store.read(coordinator, group)
  const back = kept?.moves.map(reversed)
  const changes = await offsetChanges(session, {
    group,
    isShare: store.isShare,
    committed,
    target: back === undefined ? targetIn(await request.json()) : { kind: 'offsets', offsets: destinations(back) },
    partitions: body.topic !== undefined ? await namedPartitions(session.cluster, [body.topic]) : undefined
  })
  const moves = [...(await withNextRecords(request, changes)), ...removals(back ?? [], committed)]
  return { moves, isShare: store.isShare }
}

function targetIn(body: unknown): OffsetTarget {
  const to = s.oneOf(['earliest', 'latest', 'time', 'offset', 'shift', 'group'])
  const { to: kind } = inputOf(s.object({ to }), body)
  switch (kind) {
    case 'time': {
      const { time } = inputOf(s.object({ time: s.name() }), body)
      return { kind, timestampMs: Math.min(parseSearchTime(time), Number.MAX_SAFE_INTEGER) }
    }
    case 'offset':
      return { kind, offset: inputOf(s.object({ offset: long }), body).offset }
    case 'shift':
      return { kind, by: inputOf(s.object({ shift: s.integer() }), body).shift }
    case 'group':
      return { kind, group: inputOf(s.object({ group: s.name() }), body).group }
    default:
      return { kind }
  }
}

async function withNextRecords(request: HttpRequest, changes: readonly OffsetChange[]): Promise<PreviewedMove[]> {
  const records = await nextRecords(request, destinations(changes.filter(({ to, end }) => to < end)))
  return changes.map((change) => ({
    ...moveRow(change),
    wanted: change.wanted === change.to ? null : String(change.wanted),
    next: change.to === change.end ? 'end' : (records.get(partitionText(change)) ?? null)
  }))
}

/** If a change gave a group its first offset in a partition, undoing the change removes the offset. */
function removals(back: readonly Move[], committed: readonly CommittedOffset[]): PreviewedMove[] {
  const names = new Set(back.filter(({ to }) => to === null).map(partitionText))
  return committed
    .filter((at) => names.has(partitionText(at)))
    .map((at) => ({ ...moveRow({ ...at, from: at.offset, to: null }), wanted: null, next: null }))
}
