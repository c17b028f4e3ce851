import type { Mutant } from './mutant.ts'

export const moveMutants: readonly Mutant[] = [
  {
    name: 'move-ends-before-copy',
    in: 'mayComplete',
    find: 'if (!needed.every((broker) => isr.includes(broker)))\n        return false;',
    replace: '',
    breaks: 'A reassignment completes before the new replicas are in sync.',
    violates: ['P16', 'P3']
  },
  {
    name: 'move-ends-below-min-isr',
    in: 'mayComplete',
    find: 'Math.max(1, Math.min(rules.minIsr, target.length))',
    replace: '1',
    breaks: 'A reassignment completes with fewer in-sync replicas than writes require.',
    violates: ['P16'],
    outside: {
      suite: 'packages/broker/controller/test/core/reassignments.test.ts',
      why: 'This requires a reassignment to a new broker while most of the remaining replicas are down.'
    }
  },
  {
    name: 'move-keeps-leavers-in-sync',
    in: 'movePartition',
    find: 'move.isr.filter((broker) => replicas.includes(broker))',
    replace: 'move.isr',
    breaks: 'A broker stays in the ISR after its replica has been removed.',
    violates: ['P9']
  },
  {
    name: 'move-keeps-leader-epoch',
    in: 'movePartition',
    find: 'partition.replicas.some((broker) => !replicas.includes(broker))',
    replace: 'false',
    breaks:
      'The leader epoch is not bumped when a replica is removed, so the leader may readmit the replica based on stale state.',
    violates: ['P16']
  },
  {
    name: 'move-forgets-new-aim',
    in: 'movePartition',
    find: '!isSameMove(state.image.reassignment(topicId, index), next)',
    replace: '(state.image.reassignment(topicId, index) === undefined) !== (next === undefined)',
    breaks: 'If a partition is already being reassigned, a new reassignment does not replace its target replicas.',
    violates: ['P16', 'P17']
  },
  {
    name: 'move-cancelled-from-last-copy',
    in: 'obstacleTo',
    find: 'isr.length + elr.length + lastKnownElr.length > 0 && ',
    replace: '',
    breaks: 'Canceling a reassignment removes the only complete replica while its broker is down.',
    violates: ['L1', 'P3'],
    outside: {
      suite: 'packages/broker/controller/test/core/reassignments.test.ts',
      why: 'This requires a reassignment to be canceled at a time when all complete replicas are newly added replicas, and all of them are down.'
    }
  },
  {
    name: 'move-counts-copies-at-once',
    in: 'requiredReplicas',
    find: 'moving === undefined ? replicas.length : smallerFactor(moving)',
    replace: 'replicas.length',
    breaks: 'The number of in-sync replicas required for a write includes replicas that are still being added.',
    violates: ['P6'],
    outside: {
      suite: 'packages/broker/controller/test/core/reassignments.test.ts',
      why: 'This requires reassigning a partition that has fewer replicas than min.insync.replicas.'
    }
  },
  {
    name: 'move-deletes-log-out-of-sync',
    in: 'applyPartition',
    find: 'metadata.replicas.includes(context.self.brokerId)',
    replace: 'metadata.isr.includes(context.self.brokerId)',
    breaks: 'A broker deletes its log when it leaves the ISR, although it is still a replica of the partition.',
    violates: ['L1', 'P3', 'P6']
  },
  {
    name: 'move-leaves-log-behind',
    in: 'removeLeftBehind',
    find: 'if (!isBack)\n                lifecycle.removeMoved(found);',
    replace: '',
    breaks: 'A broker never deletes its log if the partition was moved away while the broker was down.',
    violates: ['P17']
  },
  {
    name: 'leader-leads-on-after-others',
    in: 'continuesLeading',
    find: 'leader?.leaderEpoch === metadata.leaderEpoch - 1',
    replace: 'leader !== undefined',
    breaks: 'Pending requests are not completed when a broker loses leadership and then regains it.',
    violates: ['P3', 'P12'],
    outside: {
      suite: 'packages/broker/replication/test/moves.test.ts',
      why: 'This requires a broker to learn of two elections in the same metadata update.'
    }
  }
]
