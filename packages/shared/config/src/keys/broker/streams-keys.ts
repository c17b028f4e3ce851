import { configKeys, INT_MAX, intKey, listKey, longKey } from '../../config-key.ts'

const limit = (bound: 'lower' | 'upper', name: string, defaultValue: number, min: number) =>
  intKey({ defaultValue, min, doc: `The ${bound} limit for the group config streams.${name}.` })

/** The defaults and limits for streams groups (KIP-1071). */
export const streamsKeys = configKeys({
  'group.streams.session.timeout.ms': intKey({
    defaultValue: 45_000,
    min: 1,
    doc: 'How long a member of a streams group may go without a heartbeat before it is removed.'
  }),
  'group.streams.min.session.timeout.ms': limit('lower', 'session.timeout.ms', 45_000, 1),
  'group.streams.max.session.timeout.ms': limit('upper', 'session.timeout.ms', 60_000, 1),
  'group.streams.heartbeat.interval.ms': intKey({
    defaultValue: 5000,
    min: 1,
    doc: 'How often members of streams groups send heartbeats.'
  }),
  'group.streams.min.heartbeat.interval.ms': limit('lower', 'heartbeat.interval.ms', 5000, 1),
  'group.streams.max.heartbeat.interval.ms': limit('upper', 'heartbeat.interval.ms', 15_000, 1),
  'group.streams.max.size': intKey({
    defaultValue: INT_MAX,
    min: 1,
    doc: 'The maximum number of members in a streams group. Each stream thread is a member.'
  }),
  'group.streams.initial.rebalance.delay.ms': intKey({
    defaultValue: 3000,
    min: 0,
    doc: 'How long a streams group that was empty waits for more members before it assigns tasks.'
  }),
  'group.streams.assignment.interval.ms': intKey({
    defaultValue: 1000,
    min: 0,
    dynamic: true,
    doc: 'The minimum time between two target assignments of a streams group. A dynamic value must be between group.streams.min.assignment.interval.ms and group.streams.max.assignment.interval.ms.'
  }),
  'group.streams.min.assignment.interval.ms': limit('lower', 'assignment.interval.ms', 0, 0),
  'group.streams.max.assignment.interval.ms': limit('upper', 'assignment.interval.ms', 15_000, 0),
  'group.streams.assignors': listKey({
    defaultValue: ['sticky'],
    allowed: ['sticky', 'org.apache.kafka.coordinator.group.streams.assignor.StickyTaskAssignor'],
    doc: "The assignors for streams groups. The only one is sticky. Kafka's class name for it is accepted too."
  }),
  'group.streams.num.standby.replicas': intKey({
    defaultValue: 0,
    min: 0,
    doc: 'The number of standby copies of each stateful task in a streams group.'
  }),
  'group.streams.max.standby.replicas': limit('upper', 'num.standby.replicas', 2, 0),
  'group.streams.rack.aware.assignment.tags': listKey({
    defaultValue: [],
    doc: 'The client tags for rack-aware assignment. A streams group spreads the copies of each task across clients with different values for these tags.'
  }),
  'group.streams.num.warmup.replicas': intKey({
    defaultValue: 2,
    min: 0,
    doc: 'The maximum number of warm-up tasks that a streams group runs at the same time.'
  }),
  'group.streams.max.warmup.replicas': limit('upper', 'num.warmup.replicas', 20, 0),
  'group.streams.acceptable.recovery.lag': longKey({
    defaultValue: 10_000,
    min: 0,
    doc: 'The maximum lag, in changelog records, at which a warm-up task can become active.'
  }),
  'group.streams.task.offset.interval.ms': intKey({
    defaultValue: 60_000,
    min: 1,
    doc: 'How often members of streams groups report the changelog offsets of their tasks.'
  }),
  'group.streams.min.task.offset.interval.ms': limit('lower', 'task.offset.interval.ms', 15_000, 1)
})
