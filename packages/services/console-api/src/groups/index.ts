import { HttpError, type HttpRequest, json, permissions, type Route } from '@gregor/http'
import type { GroupListResponse } from './responses.ts'
import { deleteWithUndo, moveOffsets } from './change.ts'
import { lookUpRecord } from './deliveries.ts'
import { describeGroup } from './describe.ts'
import { listKeptOffsets } from './kept-offsets.ts'
import { groupRow, lateFirst } from './lag-total.ts'
import { groupLags } from './lags.ts'
import { previewMoves } from './preview.ts'

export const groupsRoutes: readonly Route[] = [
  {
    method: 'GET',
    path: '/console/api/groups',
    doc: 'Lists the groups with their lag.',
    permission: 'Describe on each group and topic; Read on a topic for the lag in seconds',
    handle: async (request) => {
      const { groups, missing } = await groupLags(request)
      const isFiltered = !request.caller.may(permissions.cluster.describe)
      return json({ groups: groups.sort(lateFirst).map(groupRow), missing, isFiltered } satisfies GroupListResponse)
    }
  },
  {
    method: 'GET',
    path: '/console/api/group',
    doc: 'Returns the partitions, members and history of the group `id`.',
    permission: 'Describe on the group',
    handle: async (request) => json(await describeGroup(request, groupOf(request)))
  },
  {
    method: 'GET',
    path: '/console/api/group/record',
    doc: 'Returns the state of the record at `topic`, `partition` and `offset` in the share group `id`.',
    permission: 'Describe on the group and the topic',
    handle: async (request) => json(await lookUpRecord(request, groupOf(request)))
  },
  {
    method: 'DELETE',
    path: '/console/api/group',
    doc: 'Deletes the group `id`, and keeps its offsets for a day.',
    permission: 'Delete on the group',
    handle: (request) => deleteWithUndo(request, groupOf(request))
  },
  {
    method: 'POST',
    path: '/console/api/group/preview',
    doc: 'Previews an offset reset of the group `id`, with the records at the new offsets.',
    permission: 'Describe on the group and its topics',
    isReadOnly: true,
    handle: async (request) => json(await previewMoves(request, groupOf(request)))
  },
  {
    method: 'POST',
    path: '/console/api/group/offsets',
    doc: 'Resets the offsets of the group `id` if they have not changed since the preview, and keeps the old offsets for a day.',
    permission: 'Read on the group and its topics',
    handle: (request) => moveOffsets(request, groupOf(request))
  },
  {
    method: 'GET',
    path: '/console/api/kept-offsets',
    doc: 'Lists the saved offsets that can be restored, for all groups or for the group `id`.',
    permission: 'Describe on each group',
    handle: async (request) => json(await listKeptOffsets(request, request.query.get('id')))
  }
]

/** The id is in the query, because a browser cannot put `..` or an empty name into a path. */
function groupOf({ query }: HttpRequest): string {
  const id = query.get('id')
  if (id === null) throw new HttpError(400, 'Specify the group, as in ?id=billing.')
  return id
}
