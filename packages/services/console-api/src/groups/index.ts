import { HttpError, type HttpRequest, permissions, type Route } from '@gregor/http'
import { apiPath, route } from '../route.ts'
import type { GroupListResponse } from './responses.ts'
import { deleteWithUndo, moveOffsets } from './change.ts'
import { lookUpRecord } from './deliveries.ts'
import { describeGroup } from './describe.ts'
import { listKeptOffsets } from './kept-offsets.ts'
import { groupRow, lateFirst } from './lag-total.ts'
import { groupLags } from './lags.ts'
import { previewMoves } from './preview.ts'
import { redrive } from './redrive.ts'
import { describeTopology } from './topology.ts'

export const groupsRoutes: readonly Route[] = [
  route.get(
    'groups',
    'Lists the groups with their lag.',
    'Describe on each group and topic. The lag in seconds also needs Read on the topic',
    listGroups
  ),
  route.get(
    'group',
    'Returns the partitions, members and history of the group `id`.',
    'Describe on the group',
    (request) => describeGroup(request, groupOf(request))
  ),
  route.get(
    'group/record',
    'Returns the state of the record at `topic`, `partition` and `offset` in the share group `id`.',
    'Describe on the group and the topic',
    (request) => lookUpRecord(request, groupOf(request))
  ),
  route.get(
    'group/topology',
    'Returns the topology of the streams group `id`, laid out in rows and columns.',
    'Describe on the group and its topics',
    (request) => describeTopology(request, groupOf(request))
  ),
  {
    method: 'DELETE',
    path: apiPath('group'),
    doc: 'Deletes the group `id`. Its offsets can be restored within one day.',
    permission: 'Delete on the group',
    handle: (request) => deleteWithUndo(request, groupOf(request))
  },
  route.ask(
    'group/preview',
    'Previews an offset reset for the group `id`. Includes the records at the new offsets.',
    'Describe on the group and its topics',
    (request) => previewMoves(request, groupOf(request))
  ),
  {
    method: 'POST',
    path: apiPath('group/offsets'),
    doc: 'Resets the offsets of the group `id`, provided that they have not changed since the preview. The old offsets can be restored within one day.',
    permission: 'Read on the group and its topics',
    handle: (request) => moveOffsets(request, groupOf(request))
  },
  route.post(
    'group/redrive',
    'Sends the messages of the named dead letters of the share group `id` back to their topics.',
    'The same as for `gregor queue redrive`',
    (request) => redrive(request, groupOf(request))
  ),
  route.get(
    'kept-offsets',
    'Lists the saved offsets that can be restored, for all groups or for the group `id`.',
    'Describe on each group',
    (request) => listKeptOffsets(request, request.query.get('id'))
  )
]

async function listGroups(request: HttpRequest): Promise<GroupListResponse> {
  const { groups, missing } = await groupLags(request)
  const isFiltered = !request.caller.may(permissions.cluster.describe)
  return { groups: groups.sort(lateFirst).map(groupRow), missing, isFiltered }
}

/** The group id is a query parameter, because a browser cannot put `..` or an empty name into a path. */
function groupOf({ query }: HttpRequest): string {
  const id = query.get('id')
  if (id === null) throw new HttpError(400, 'Specify the group, as in ?id=billing.')
  return id
}
