import { type ConfigKey, configKeys, type ConfigValues, optional, stringKey } from '../config-key.ts'
import { streamsKeys } from './broker/streams-keys.ts'

/** A group config that has the type and the default of a broker config. */
function inherited<Value>({ name, type, defaultValue, min }: ConfigKey<Value>, doc: string) {
  return { type, defaultValue, ...(min !== undefined && { min }), brokerDefault: name, doc }
}

/** Per-group configs for streams groups (KIP-1071). */
export const streamsGroupKeys = configKeys({
  'streams.session.timeout.ms': inherited(
    streamsKeys['group.streams.session.timeout.ms'],
    'How long a member may go without a heartbeat before it is removed. The limits are group.streams.min.session.timeout.ms and group.streams.max.session.timeout.ms.'
  ),
  'streams.heartbeat.interval.ms': inherited(
    streamsKeys['group.streams.heartbeat.interval.ms'],
    'How often members send heartbeats. The limits are group.streams.min.heartbeat.interval.ms and group.streams.max.heartbeat.interval.ms.'
  ),
  'streams.initial.rebalance.delay.ms': inherited(
    streamsKeys['group.streams.initial.rebalance.delay.ms'],
    'How long a previously empty group waits for more members before it assigns tasks.'
  ),
  'streams.assignment.interval.ms': inherited(
    streamsKeys['group.streams.assignment.interval.ms'],
    'The minimum time between two target assignments. The limits are group.streams.min.assignment.interval.ms and group.streams.max.assignment.interval.ms.'
  ),
  'streams.assignor.name': optional(
    stringKey({
      defaultValue: 'sticky',
      allowed: ['sticky'],
      brokerDefault: 'group.streams.assignors',
      doc: 'The assignor that distributes the tasks.'
    })
  ),
  'streams.num.standby.replicas': inherited(
    streamsKeys['group.streams.num.standby.replicas'],
    "The number of standby copies of each stateful task, up to group.streams.max.standby.replicas. The application's own num.standby.replicas is ignored."
  ),
  'streams.rack.aware.assignment.tags': inherited(
    streamsKeys['group.streams.rack.aware.assignment.tags'],
    'The client tags (client.tag.NAME in the application) for rack-aware assignment. The copies of each task are spread across clients with different values for these tags.'
  ),
  'streams.num.warmup.replicas': inherited(
    streamsKeys['group.streams.num.warmup.replicas'],
    'The maximum number of warm-up tasks at the same time, up to group.streams.max.warmup.replicas.'
  ),
  'streams.acceptable.recovery.lag': inherited(
    streamsKeys['group.streams.acceptable.recovery.lag'],
    'The maximum lag, in changelog records, at which a warm-up task can become active.'
  ),
  'streams.task.offset.interval.ms': inherited(
    streamsKeys['group.streams.task.offset.interval.ms'],
    'How often members report the changelog offsets of their tasks. The lower limit is group.streams.min.task.offset.interval.ms.'
  )
})

export type StreamsGroupConfig = Omit<ConfigValues<typeof streamsGroupKeys>, 'streams.assignor.name'>

const between = <Name extends string>(name: Name) =>
  ({ name: `streams.${name}`, least: `group.streams.min.${name}`, most: `group.streams.max.${name}` }) as const

/** The streams group configs that have broker-level limits, along with the broker configs that define those limits. */
export const limitedStreamsKeys = [
  between('session.timeout.ms'),
  between('heartbeat.interval.ms'),
  between('assignment.interval.ms'),
  { name: 'streams.num.standby.replicas', least: undefined, most: 'group.streams.max.standby.replicas' },
  { name: 'streams.num.warmup.replicas', least: undefined, most: 'group.streams.max.warmup.replicas' },
  { name: 'streams.task.offset.interval.ms', least: 'group.streams.min.task.offset.interval.ms', most: undefined }
] as const
