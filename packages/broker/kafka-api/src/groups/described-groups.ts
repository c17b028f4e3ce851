import { ErrorCode } from '@gregor/protocol'
import { groupOperations } from '../metadata/authorized-operations.ts'
import type { Failure } from '../requests/handler.ts'

/** A consumer group or a share group that is not described. */
export const undescribedGroup = (groupId: string, failure: Failure) => ({
  ...failure,
  groupId,
  groupState: '',
  groupEpoch: 0,
  assignmentEpoch: 0,
  assignorName: '',
  members: []
})

/** Names all operations. The guard leaves those that the client may do (KIP-430). */
export const withGroupOperations = <Group extends { readonly errorCode: number }>(group: Group): Group =>
  group.errorCode === ErrorCode.NONE ? { ...group, authorizedOperations: groupOperations } : group
