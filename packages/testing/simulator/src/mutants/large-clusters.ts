import type { Mutant } from './mutant.ts'

export const largeClusterMutants: readonly Mutant[] = [
  {
    name: 'relay-sends-uncommitted',
    in: 'trySendAppend',
    find: 'isRelay ? core.log.committed : core.log.lastIndex()',
    replace: 'core.log.lastIndex()',
    breaks: 'A voter relays entries that are not committed.',
    violates: ['R7']
  },
  {
    name: 'relay-taken-for-leader',
    in: 'leaderOf',
    find: 'message.leader ?? message.from',
    replace: 'message.from',
    breaks: 'A broker mistakes a voter that is relaying the metadata for the active controller.',
    violates: ['L1']
  },
  {
    name: 'relay-keeps-learner',
    in: 'serveDirectly',
    find: 'progress.relay = noNode;',
    replace: '',
    breaks:
      'When a voter stops relaying metadata to a broker, the leader never resumes sending to that broker directly.',
    violates: ['L1']
  },
  {
    name: 'change-omits-empty-list',
    in: 'ifChanged',
    find: 'sameBrokers(before, after) ? undefined : after',
    replace: 'sameBrokers(before, after) || after.length === 0 ? undefined : after',
    breaks: 'A partition change cannot empty the ISR or the list of eligible replicas.',
    violates: ['L1', 'P7', 'P9']
  },
  {
    name: 'snapshot-of-changing-image',
    in: 'imageRecords',
    find: 'partitions: partitions.slice()',
    replace: 'partitions: partitions',
    breaks: 'A snapshot includes changes that were applied while it was being encoded.',
    violates: ['R8'],
    outside: {
      suite: 'packages/broker/metadata/test/snapshot-codec.test.ts',
      why: 'Simulated metadata images are encoded in a single step, so a partition rarely changes during the encoding of a snapshot that is later loaded.'
    }
  }
]
