import type { Mutant } from './mutant.ts'

export const consumerGroupMutants: readonly Mutant[] = [
  {
    name: 'consumer-commit-ignores-epoch',
    in: 'hasValidEpoch',
    find: 'group.hasOwnedSince(memberId, epoch,',
    replace: 'group.hasOwnedSince(memberId, memberEpoch,',
    breaks: 'A member can commit with a stale epoch.',
    violates: ['C3']
  },
  {
    name: 'consumer-partition-taken-away',
    in: 'nextStep',
    find: '(partition) => !isTaken(topicId, partition)',
    replace: '(partition) => !isTaken(topicId, partition) || true',
    breaks: 'A member is assigned partitions that other members have not released yet.',
    violates: ['C2']
  },
  {
    name: 'consumer-epoch-stands',
    in: 'fenceMembers',
    find: 'value: { epoch: group.epoch + 1, metadataHash }',
    replace: 'value: { epoch: group.epoch, metadataHash }',
    breaks: 'When a member leaves, its partitions are not reassigned.',
    violates: ['C5', 'L1']
  },
  {
    name: 'static-member-not-fenced',
    in: 'validateMember',
    find: 'return owner === memberId ? ErrorCode.NONE',
    replace: 'return owner !== undefined ? ErrorCode.NONE',
    breaks: 'A static member that has been replaced is not fenced.',
    violates: ['C4', 'C3']
  }
]
