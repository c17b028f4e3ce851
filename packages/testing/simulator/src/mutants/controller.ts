import type { Mutant } from './mutant.ts'

export const controllerMutants: readonly Mutant[] = [
  {
    name: 'controller-takes-stale-incarnation',
    in: 'isEligible',
    find: 'const known = brokerEpoch < 0 || state.image.brokers.get(brokerId)?.epoch === brokerEpoch;',
    replace: 'const known = true;',
    breaks: 'A replica joins the ISR although it restarted after it caught up.',
    bug: 'B21',
    violates: ['P3', 'P8'],
    outside: {
      suite: 'packages/broker/controller/test/core/alter-partition.test.ts',
      why: "The leader itself rejects such a replica, unless the replica restarts while the leader's request is in flight."
    }
  },
  {
    name: 'withdrawal-leaves-eligible',
    in: 'withdrawReplica',
    find: 'const wish = { isr, wiped: brokerId, newEpoch: true };',
    replace: 'const wish = { isr, newEpoch: true };',
    breaks: 'A damaged replica stays eligible for leadership while its log is emptied.',
    bug: 'B22',
    violates: ['P3', 'P6', 'P7'],
    outside: {
      suite: 'packages/broker/controller/test/core/alter-partition.test.ts',
      why: 'A broker that was down rarely remains eligible for leadership, because enough other replicas remain in sync.'
    }
  },
  {
    name: 'withdrawal-in-the-same-epoch',
    in: 'withdrawReplica',
    find: 'const wish = { isr, wiped: brokerId, newEpoch: true };',
    replace: 'const wish = { isr, wiped: brokerId };',
    breaks:
      "A leader that is unaware of the damage may add an emptied replica back to the ISR based on the replica's old offset.",
    violates: ['P6', 'P7'],
    outside: {
      suite: 'packages/broker/controller/test/core/alter-partition.test.ts',
      why: 'The leader would have to request an ISR expansion for the damaged follower at the very moment when that follower loses its eligibility.'
    }
  },
  {
    name: 'controller-takes-fenced-member',
    in: 'isEligible',
    find: 'return known && canLead(state, brokerId);',
    replace: 'return known;',
    breaks: 'A fenced broker joins the ISR.',
    violates: ['P9'],
    outside: {
      suite: 'packages/broker/controller/test/core/alter-partition.test.ts',
      why: 'This can happen only in the interval after the session of the fenced follower has expired and before its replication stream closes.'
    }
  },
  {
    name: 'controller-takes-stale-isr',
    in: 'changeProblem',
    find: 'if (partitionEpoch < partition.partitionEpoch)',
    replace: 'if (partitionEpoch < 0)',
    breaks: 'An ISR change based on stale partition state overwrites a newer ISR.',
    bug: 'B21',
    violates: ['P3', 'P6', 'P9'],
    outside: {
      suite: 'packages/broker/controller/test/core/alter-partition.test.ts',
      why: 'A leader requests one change at a time and bases the next request on the latest state.'
    }
  },
  {
    name: 'controller-fencing-keeps-isr',
    in: 'fence',
    find: 'return [...withdraw(state, broker.id), fencingRecord(broker, { fenced: true })];',
    replace: 'return [fencingRecord(broker, { fenced: true })];',
    breaks: 'A fenced broker remains leader and stays in the ISR.',
    violates: ['P9', 'L1']
  },
  {
    name: 'controller-leader-epoch-stands',
    in: 'changePartition',
    find: 'LeaderEpoch(partition.leaderEpoch + (leader === partition.leader && !newEpoch ? 0 : 1))',
    replace: 'LeaderEpoch(partition.leaderEpoch)',
    breaks: "A new leader reuses the previous leader's epoch.",
    bug: 'B1',
    violates: ['P1']
  },
  {
    name: 'controller-partition-epoch-stands',
    in: 'changePartition',
    find: 'PartitionEpoch(partition.partitionEpoch + 1)',
    replace: 'PartitionEpoch(partition.partitionEpoch)',
    breaks: 'ISR changes do not increment the partition epoch.',
    violates: ['P1', 'P6']
  },
  {
    name: 'controller-elects-anyone',
    in: 'elect',
    find: 'const anyone = rules.unclean ? (first(lastKnownElr) ?? first(replicas)) : undefined;',
    replace: 'const anyone = first(lastKnownElr) ?? first(replicas);',
    breaks: 'A replica that may be missing acknowledged records is elected although unclean elections are disabled.',
    bug: 'B18',
    violates: ['P3', 'P7']
  },
  {
    name: 'controller-elects-outside-isr',
    in: 'elect',
    find: ': first(isr);',
    replace: ': first(replicas);',
    breaks: 'The first live replica is elected, whether or not it is in sync.',
    violates: ['P3', 'P7']
  },
  {
    name: 'controller-elects-fenced',
    in: 'canLead',
    find: 'registration !== undefined && !registration.fenced && ',
    replace: 'registration !== undefined && ',
    breaks: 'A fenced broker can be elected leader.',
    violates: ['P9', 'L1']
  },
  {
    name: 'controller-trusts-wiped-disk',
    in: 'distrust',
    find: "const wiped = known !== undefined && (known.storageId ?? '') !== '' && known.storageId !== storageId;",
    replace: 'const wiped = false;',
    breaks: 'A broker that returns with an empty disk stays in sync and eligible.',
    bug: 'B18',
    violates: ['P3', 'P8'],
    outside: {
      suite: 'packages/broker/controller/test/core/failover.test.ts',
      why: 'A broker that loses its disk leaves the ISR before it registers again. It stays in the ISR only if fewer than min.insync.replicas replicas would otherwise remain, and few seeds reach that state.'
    }
  },
  {
    name: 'controller-eligible-after-wipe',
    in: 'nextMembership',
    find: 'const trusted = (broker) => broker !== wish.untrusted && broker !== wish.wiped;',
    replace: 'const trusted = (broker) => broker !== wish.untrusted;',
    breaks: 'A broker whose disk was emptied stays eligible for leadership.',
    bug: 'B18',
    violates: ['P3', 'P8'],
    outside: {
      suite: 'packages/broker/controller/test/core/failover.test.ts',
      why: 'A broker that loses its disk leaves the ISR before it registers again. It stays only if fewer than min.insync.replicas would remain, and few seeds reach that state.'
    }
  },
  {
    name: 'controller-elr-while-enough-in-sync',
    in: 'nextMembership',
    find: 'if (isEnoughInSync(isr, rules.minIsr, rules.sites))',
    replace: 'if (isEnoughInSync(isr, rules.minIsr + 1, rules.sites))',
    breaks:
      'Replicas outside the ISR stay eligible for election even though enough replicas are in sync. These eligible replicas then miss later commits.',
    violates: ['P7', 'P9']
  },
  {
    name: 'controller-reuses-broker-epoch',
    in: 'registerBroker',
    find: 'const epoch = BrokerEpoch(context.index);',
    replace: 'const epoch = known?.epoch ?? BrokerEpoch(context.index);',
    breaks: 'A restarted broker keeps its previous broker epoch.',
    bug: 'B1',
    violates: ['P1', 'P8']
  },
  {
    name: 'controller-gives-producer-ids-twice',
    in: 'allocateProducerIds',
    find: "records: [{ type: 'producerIds', nextProducerId: first + PRODUCER_ID_BLOCK_SIZE }]",
    replace: 'records: []',
    breaks: 'Every broker gets the same block of producer ids.',
    violates: ['T1', 'P3']
  }
]
