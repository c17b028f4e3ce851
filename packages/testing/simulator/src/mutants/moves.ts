import type { Mutant } from './mutant.ts'

/** What becomes of replicas while partitions move to other brokers. */
export const moveMutants: readonly Mutant[] = [
  {
    name: 'move-ends-before-copy',
    in: 'mayComplete',
    find: 'if (!needed.every((broker) => isr.includes(broker)))\n        return false;',
    replace: '',
    breaks: 'A move ends before the new replicas are in sync.',
    violates: ['P16', 'P3']
  },
  {
    name: 'move-ends-below-min-isr',
    in: 'mayComplete',
    find: 'Math.max(1, Math.min(rules.minIsr, target.length))',
    replace: '1',
    breaks: 'A move ends with fewer in sync than writes need.',
    violates: ['P16'],
    outside: {
      suite: 'packages/broker/controller/test/core/reassignments.test.ts',
      why: 'It takes a move to a new broker while most of those that stay are down.'
    }
  },
  {
    name: 'move-keeps-leavers-in-sync',
    in: 'movePartition',
    find: 'move.isr.filter((broker) => replicas.includes(broker))',
    replace: 'move.isr',
    breaks: 'A broker stays in sync after it has lost its replica.',
    violates: ['P9']
  },
  {
    name: 'move-keeps-leader-epoch',
    in: 'movePartition',
    find: 'partition.replicas.some((broker) => !replicas.includes(broker))',
    replace: 'false',
    breaks: 'The leader goes on in its epoch when a replica goes, and may readmit it by what it knew of it.',
    violates: ['P16']
  },
  {
    name: 'move-forgets-new-aim',
    in: 'movePartition',
    find: '!isSameMove(state.image.reassignment(topicId, index), next)',
    replace: '(state.image.reassignment(topicId, index) === undefined) !== (next === undefined)',
    breaks: 'A partition that moves already goes on to where it was to go before.',
    violates: ['P16', 'P17']
  },
  {
    name: 'move-cancelled-from-last-copy',
    in: 'move',
    find: 'if (awaited > 0 && ',
    replace: 'if (',
    breaks: 'A cancellation takes the only complete replica away while its broker is down.',
    violates: ['L1', 'P3'],
    outside: {
      suite: 'packages/broker/controller/test/core/reassignments.test.ts',
      why: 'It takes a cancellation while every replica that is complete is down, and is a new one.'
    }
  },
  {
    name: 'move-counts-copies-at-once',
    in: 'requiredReplicas',
    find: 'moving === undefined ? replicas.length : smallerFactor(moving)',
    replace: 'replicas.length',
    breaks: 'Replicas that are still to be copied raise the number that writes need.',
    violates: ['P6'],
    outside: {
      suite: 'packages/broker/controller/test/core/reassignments.test.ts',
      why: 'It takes a move from fewer replicas than min.insync.replicas asks for.'
    }
  },
  {
    name: 'move-deletes-log-out-of-sync',
    in: 'applyPartition',
    find: 'metadata.replicas.includes(context.self.brokerId)',
    replace: 'metadata.isr.includes(context.self.brokerId)',
    breaks: 'A broker deletes a log when it leaves the in-sync replicas, though it still has a replica.',
    violates: ['L1', 'P3', 'P6']
  },
  {
    name: 'move-leaves-log-behind',
    in: 'removeLeftBehind',
    find: 'if (!isBack)\n                lifecycle.removeMoved(found);',
    replace: '',
    breaks: 'A broker that was down while a partition moved away keeps its log for ever.',
    violates: ['P17']
  },
  {
    name: 'leader-leads-on-after-others',
    in: 'leadsOn',
    find: 'leader?.leaderEpoch === metadata.leaderEpoch - 1',
    replace: 'leader !== undefined',
    breaks: 'Requests go on waiting at a leader though another one has led in between.',
    violates: ['P3', 'P12'],
    outside: {
      suite: 'packages/broker/replication/test/moves.test.ts',
      why: 'It takes a broker that learns of two elections at once.'
    }
  }
]
