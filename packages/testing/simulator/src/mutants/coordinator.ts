import type { Mutant } from './mutant.ts'

export const coordinatorMutants: readonly Mutant[] = [
  {
    name: 'commit-acked-when-refused',
    in: 'appendOffsets',
    find: 'withError(response, offsetAppendError(errorCode))',
    replace: 'errorCode > 0 ? response : withError(response, offsetAppendError(errorCode))',
    breaks: 'An offset commit is acknowledged although the log rejected it.',
    violates: ['C3']
  },
  {
    name: 'commit-ignores-generation',
    in: 'validateCommit',
    find: 'if (!isCurrentGeneration(group, memberId, generation))',
    replace: 'if (generation > group.generation)',
    breaks: 'A member of an earlier generation can commit offsets.',
    violates: ['C3']
  },
  {
    name: 'offset-fetch-uncommitted',
    in: 'fetchOffsets',
    find: 'turn.state.offsets.committed({',
    replace: 'turn.state.offsets.get({',
    breaks: 'OffsetFetch returns offsets that are not yet replicated and may be rolled back.',
    violates: ['C3'],
    outside: {
      suite: 'packages/broker/coordinator/test/group/offsets.test.ts',
      why: 'A client has to read during the few milliseconds in which a commit is in progress, and that same commit then has to be lost.'
    }
  },
  {
    name: 'coordinator-loads-half',
    in: 'load',
    find: "if (this.currentState === 'loading')\n                recordCount += this.replay(records);",
    replace:
      "if (this.currentState === 'loading' && recordCount === 0)\n                recordCount += this.replay(records.subarray(0, records.length >> 1));",
    breaks: 'A coordinator loads only the first half of its partition.',
    violates: ['C3', 'C1']
  },
  {
    name: 'coordinator-serves-while-loading',
    in: 'currentState',
    find: "currentState = 'loading'",
    replace: "currentState = 'active'",
    breaks: 'A coordinator responds before it has finished loading.',
    violates: ['C3', 'C1']
  },
  {
    name: 'group-generation-starts-over',
    in: 'getOrCreateGroup',
    find: '(metadata.get(groupId) ?? metadata.committed(groupId))?.generation ?? 0',
    replace: 'metadata.has(groupId) ? 0 : 0',
    breaks: 'The generation of a group restarts at 1 after the group has been empty.',
    violates: ['C1']
  },
  {
    name: 'group-generation-stands',
    in: 'nextGeneration',
    find: 'group.generation === GENERATION_MAX ? 1 : group.generation + 1',
    replace: 'Math.min(Math.max(group.generation, 1), GENERATION_MAX)',
    breaks: 'A rebalance does not start a new generation.',
    violates: ['C1', 'C2']
  },
  {
    name: 'assignment-before-stored',
    in: 'sync',
    find: 'if (group.leaderId === member.memberId)\n        storeAssignment(turn, group, request);',
    replace:
      'if (group.leaderId === member.memberId) {\n        storeAssignment(turn, group, request);\n        applyAssignment(turn, group, new Map(request.assignments.map((each) => [each.memberId, each.assignment])));\n    }',
    breaks: 'Members receive an assignment that is then lost in a failover.',
    violates: ['C2'],
    outside: {
      suite: 'packages/broker/coordinator/test/group/rebalance.test.ts',
      why: 'A failover must happen before the assignment is stored, and both the lost assignment and the new one must then be in use.'
    }
  }
]
