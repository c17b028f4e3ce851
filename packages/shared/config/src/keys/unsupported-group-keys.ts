import type { ConfigKey } from '../config-key.ts'
import { keyRows } from './key-rows.ts'

/** Kafka's configs for group types that Gregor does not support yet. Each config accepts only its default value. */
export const unsupportedGroupKeys: Readonly<Record<string, ConfigKey>> = Object.fromEntries(
  keyRows({ unsupported: 'streams groups are not supported yet. Run Kafka Streams with group.protocol=classic.' }, [
    ['streams.assignment.interval.ms', 'int', 1_000, { brokerDefault: 'group.streams.assignment.interval.ms' }],
    ['streams.assignor.name', 'string', undefined, { brokerDefault: 'group.streams.assignors' }],
    ['streams.heartbeat.interval.ms', 'int', 5_000, { brokerDefault: 'group.streams.heartbeat.interval.ms' }],
    ['streams.initial.rebalance.delay.ms', 'int', 3_000, { brokerDefault: 'group.streams.initial.rebalance.delay.ms' }],
    ['streams.num.standby.replicas', 'int', 0, { brokerDefault: 'group.streams.num.standby.replicas' }],
    ['streams.rack.aware.assignment.tags', 'list', [], { brokerDefault: 'group.streams.rack.aware.assignment.tags' }],
    ['streams.session.timeout.ms', 'int', 45_000, { brokerDefault: 'group.streams.session.timeout.ms' }]
  ])
)
