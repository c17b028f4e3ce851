import type { Mutant } from './mutant.ts'

export const streamsGroupMutants: readonly Mutant[] = [
  {
    name: 'streams-task-taken-away',
    in: 'freeTasks',
    find: 'of [assigned, pendingRevocation]',
    replace: 'of [assigned]',
    breaks: 'A member is assigned a task that another member is still revoking.',
    violates: ['C2', 'C6', 'C7'],
    streams: true
  },
  {
    name: 'streams-process-holds-task-twice',
    in: 'freeTasks',
    find: 'if (processId !== member.processId)',
    replace: 'if (processId !== undefined)',
    breaks: 'A thread is assigned a task that another thread of its process holds in another role.',
    violates: ['C6'],
    streams: true
  },
  {
    name: 'streams-commit-of-removed-member',
    in: 'checkStreamsCommit',
    find: 'return ErrorCode.UNKNOWN_MEMBER_ID',
    replace: 'return ErrorCode.NONE',
    breaks: 'A member that was removed can still commit a transaction.',
    violates: ['C7'],
    streams: true
  },
  {
    name: 'streams-ignores-new-partitions',
    in: 'updateEpoch',
    find: 'metadataHash !== header.metadataHash ||',
    replace: '',
    breaks: 'A partition that is added to a source topic gets no task until the next rebalance.',
    violates: ['C5'],
    streams: true
  }
]
