import * as s from '@gregor/admin/schema'
import { deleteGroup, findAnyGroup, type GroupState } from '@gregor/admin/groups'
import { type Connection, partitionText } from '@gregor/client'
import { type HttpResponse, HttpError, type HttpRequest, json, type Part, permissions } from '@gregor/http'
import { asBroker } from '@gregor/runtime'
import { bodyOf } from '../input.ts'
import type { OffsetsMovedResponse } from './responses.ts'
import { unknownGroup } from './describe.ts'
import { keepOffsets } from './kept-offsets.ts'
import {
  type Move,
  moveRow,
  MOVES_BYTES_MAX,
  movesFields,
  movesIn,
  movesText,
  requireUnmoved,
  reversed
} from './moves.ts'
import { storeOf } from './offset-store.ts'

/**
 * Applies the previewed offset changes, unless the offsets have changed since the preview. If the group has members,
 * the only possible change is to delete offsets in topics that it no longer subscribes to.
 */
export async function moveOffsets(request: HttpRequest, group: string): Promise<HttpResponse> {
  const body = await bodyOf(request, s.object(movesFields), MOVES_BYTES_MAX)
  const requested = movesIn(body)
  const moves = requested.filter(({ from, to }) => from !== to)
  if (moves.length === 0) throw new HttpError(400, 'The field "moves" must change at least one offset.')
  requirePossible(request, group, moves)
  return changeGroup(request, group, async (coordinator, state) => {
    const topics = state?.subscription?.topics
    if (moves.some(({ topic, to }) => to !== null || topics?.has(topic) !== false)) requireStopped(state)
    const store = storeOf(state, body.isShare ?? false)
    requireUnmoved(requested, await store.read(coordinator, group))
    await keepOffsets(request, { group, act: 'move', moves, isShare: store.isShare })
    // Check again, because a consumer outside the group may have committed while the old offsets were being saved.
    requireUnmoved(requested, await store.read(coordinator, group))
    await store.apply(coordinator, group, moves)
    request.caller.changed({ operation: 'MoveOffsets', resource: `group ${group}`, details: movesText(moves) })
    return moves
  })
}

export function deleteWithUndo(request: HttpRequest, group: string): Promise<HttpResponse> {
  const { caller, node, session } = request
  caller.require(permissions.group.delete, group)
  return changeGroup(request, group, async (_, state) => {
    if (state === undefined) throw unknownGroup(group)
    requireStopped(state)
    const store = storeOf(state)
    // The deletion also removes the group's offsets for topics that the caller cannot see, so save those offsets too.
    const committed = await asBroker(node, async ({ cluster, pause }) =>
      store.read(await cluster.coordinator(group, pause), group)
    )
    const moves = committed.map(({ topic, partition, offset }) => ({ topic, partition, from: offset, to: null }))
    if (moves.length > 0) await keepOffsets(request, { group, act: 'delete', moves, isShare: store.isShare })
    await deleteGroup.run(session, { group })
    if (moves.length > 0)
      caller.changed({ operation: 'DeleteOffsets', resource: `group ${group}`, details: movesText(moves) })
    return moves.filter(({ topic }) => caller.may(permissions.topic.describe, topic))
  })
}

function requireStopped(state: GroupState | undefined): void {
  if (state !== undefined && state.members.length > 0)
    throw new HttpError(409, `Group ${state.id} has members. Stop its consumers first.`)
}

const groupsInChange: Part<Set<string>> = { open: () => new Set() }

/** The coordinator applies changes one at a time. If two users apply the same preview, only one of them succeeds. */
async function changeGroup(
  request: HttpRequest,
  group: string,
  change: (coordinator: Connection, state: GroupState | undefined) => Promise<readonly Move[]>
): Promise<HttpResponse> {
  const { node, session } = request
  const broker = await session.cluster.coordinatorOf(group, session.pause)
  if (broker.id !== node.nodeId && !request.isForwarded) return request.forward(broker.id)
  const inChange = node.part(groupsInChange)
  if (inChange.has(group))
    throw new HttpError(409, `Another user is changing group ${group}. Review the offsets again.`)
  inChange.add(group)
  try {
    const coordinator = await session.cluster.at(broker)
    const moves = await change(coordinator, await findAnyGroup(coordinator, group))
    return json({ undo: moves.map(reversed).map(moveRow) } satisfies OffsetsMovedResponse)
  } finally {
    inChange.delete(group)
  }
}

/** Checks every partition first. Otherwise a partial commit could reset only some of the group's offsets. */
function requirePossible({ caller, node }: HttpRequest, group: string, moves: readonly Move[]): void {
  caller.require(permissions.group.read, group)
  for (const move of moves) {
    caller.require(permissions.topic.read, move.topic)
    if (move.to === null) caller.require(permissions.group.delete, group)
    if (move.partition >= (node.metadata.image.topicByName(move.topic)?.partitions.length ?? 0))
      throw new HttpError(404, `Nothing was changed, because ${partitionText(move)} does not exist.`)
  }
}
