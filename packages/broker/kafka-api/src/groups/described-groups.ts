import { ErrorCode } from '@gregor/protocol'
import { groupOperations } from '../metadata/authorized-operations.ts'
import type { Failure } from '../requests/handler.ts'

/** The error result for a consumer, share or streams group that cannot be described. */
export const undescribedGroup = (groupId: string, failure: Failure) => ({
  ...failure,
  groupId,
  groupState: '',
  groupEpoch: 0,
  assignmentEpoch: 0,
  assignorName: '',
  members: []
})

/** Reports all operations as authorized. The guard then removes those that the client may not perform (KIP-430). */
export const withGroupOperations = <Group extends { readonly errorCode: number }>(group: Group): Group =>
  group.errorCode === ErrorCode.NONE ? { ...group, authorizedOperations: groupOperations } : group
