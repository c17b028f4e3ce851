import { responseText, KafkaError } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { DeleteGroupsApi } from '@gregor/protocol/messages/delete-groups'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import { withCoordinator } from './coordinator.ts'
import { unknownGroup } from './state.ts'
import { inUseText } from './in-use.ts'

export const deleteGroup = operation({
  name: 'groups delete',
  summary: 'Deletes a group that has no members, together with its offsets.',
  route: 'DELETE /groups/{group}',
  permission: { group: 'Delete' },
  input: s.object({ group: s.string('The group id.') }),
  result: s.object({ deleted: s.string('The group id.') }),
  run: (session, { group }) =>
    withCoordinator(session, group, async (coordinator) => {
      const { results } = await coordinator.request(DeleteGroupsApi, { groupsNames: [group] })
      const code = results[0]?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR
      if (code === ErrorCode.NONE) return { deleted: group }
      if (code === ErrorCode.GROUP_ID_NOT_FOUND) throw unknownGroup(group)
      const problem = code === ErrorCode.NON_EMPTY_GROUP ? inUseText(group) : `was not deleted: ${responseText(code)}`
      throw new KafkaError(`group ${group} ${problem}`, { code })
    })
})
