import { count, duration, sizeText } from '@gregor/base/format'
import type { TopicConfigValues } from '@gregor/config'

const longest = (...limits: number[]): number => (limits.includes(-1) ? -1 : Math.max(...limits))

/** For each config that protects records against failures, the function that picks the safest of several values. */
const durability = {
  'min.insync.replicas': Math.max,
  'min.insync.racks': Math.max,
  'flush.before.ack': Math.max,
  'unclean.leader.election.enable': Math.min
} as const

export const INHERITED_KEYS = [
  ...(Object.keys(durability) as (keyof typeof durability)[]),
  'cleanup.policy',
  'delete.retention.ms',
  'retention.ms',
  'retention.bytes',
  'remote.storage.enable',
  'local.retention.ms',
  'local.retention.bytes'
] as const

/** How well a topic keeps its records. */
export interface Safety {
  readonly replicas: number
  readonly partitions: number
  readonly configs: Pick<TopicConfigValues, (typeof INHERITED_KEYS)[number]>
}

export interface Origins {
  /** What a new topic gets if nothing is set. */
  readonly defaults: Safety
  /** A table that a stream only looks rows up in is not `isSource`. It has no say in how long the results are kept. */
  readonly inputs: readonly (Safety & { readonly isSource: boolean })[]
}

export interface Settings {
  readonly replicas: number
  readonly configs: Readonly<Record<string, string>>
}

type Limit = `${'' | 'local.'}retention.${'ms' | 'bytes'}`
type Values = Partial<Safety['configs']>

/**
 * Returns the settings of a topic that is derived from the inputs. A config that has the cluster's default is left out,
 * so that it follows that default as the input does.
 */
export function inheritedSettings(
  { defaults, inputs }: Origins,
  topic: { isCompacted: boolean; partitions: number }
): Settings {
  const all = [defaults, ...inputs]
  const replicas = Math.max(...all.map((one) => one.replicas))
  const values = {
    ...durabilityOf(all),
    ...(topic.isCompacted
      ? { 'delete.retention.ms': Math.max(...all.map(({ configs }) => configs['delete.retention.ms'])) }
      : retentionOf(inputs, topic.partitions))
  }
  const changed = Object.entries(values).filter(([key, value]) => value !== defaults.configs[key as keyof Values])
  return { replicas, configs: Object.fromEntries(changed.map(([key, value]) => [key, String(value)])) }
}

function durabilityOf(topics: readonly Safety[]): Values {
  const entries = Object.entries(durability).map(([key, safest]) => {
    const values = topics.map(({ configs }) => configs[key as keyof typeof durability])
    return [key, values.find((value) => Number(value) === safest(...values.map(Number)))]
  })
  return Object.fromEntries(entries) as Values
}

function retentionOf(inputs: Origins['inputs'], partitions: number): Values {
  const sources = inputs.filter(({ isSource }) => isSource)
  if (sources.length === 0) return {}
  // A limit in bytes applies to each partition, and the records of several partitions may end up in one.
  const limit = (topics: readonly Safety[], key: Limit): number =>
    longest(
      ...topics.map((topic) => {
        const value = limitOf(topic, key)
        return value > 0 && key.endsWith('bytes') ? value * Math.ceil(topic.partitions / partitions) : value
      })
    )
  const tiered = sources.filter(({ configs }) => configs['remote.storage.enable'])
  return {
    'retention.ms': limit(sources, 'retention.ms'),
    'retention.bytes': limit(sources, 'retention.bytes'),
    // A long retention that is meant for the bucket would fill the brokers' disks.
    ...(tiered.length > 0 && {
      'remote.storage.enable': true,
      'local.retention.ms': limit(tiered, 'local.retention.ms'),
      'local.retention.bytes': limit(tiered, 'local.retention.bytes')
    })
  }
}

/** A topic that is only compacted keeps its records for ever, whatever its retention says. */
const limitOf = ({ configs }: Safety, key: Limit): number =>
  configs['cleanup.policy'].includes('delete') ? configs[key] : -1

/** Says how a topic loses records that a refreshed view reads. A compacted table is whatever its topic has now. */
export function expiryOf(topic: Safety, role: 'stream' | 'table'): string | undefined {
  const isCompacted = topic.configs['cleanup.policy'].includes('compact')
  if (isCompacted) return role === 'stream' ? 'by compaction' : undefined
  const [ms, bytes] = [limitOf(topic, 'retention.ms'), limitOf(topic, 'retention.bytes')]
  const limits = [
    ms >= 0 && `after ${duration(ms)} (retention.ms)`,
    bytes >= 0 && `beyond ${sizeText(bytes)} per partition (retention.bytes)`
  ]
  return limits.filter(Boolean).join(' or ') || undefined
}

/** Lists the settings in which a topic that exists already is less safe than the inputs. */
export function weaknessesOf(topic: Safety, inputs: Origins['inputs']): string[] {
  const replicas = Math.max(...inputs.map((input) => input.replicas))
  const { 'retention.ms': ms, 'retention.bytes': bytes } = retentionOf(inputs, topic.partitions)
  const limits = Object.entries({ 'retention.ms': ms, 'retention.bytes': bytes }).filter(([key, wanted]) => {
    const own = limitOf(topic, key as 'retention.ms')
    return wanted !== undefined && longest(own, wanted) !== own
  })
  const weaker = [...Object.entries(durabilityOf([topic, ...inputs])), ...limits]
    .map(([key, wanted]) => ({ key, own: topic.configs[key as keyof Values], wanted }))
    .filter(({ own, wanted }) => own !== wanted)
    .map(({ key, own, wanted }) => `${key}=${String(own)} instead of ${String(wanted)}`)
  return topic.replicas < replicas ? [`${count(topic.replicas, 'replica')} instead of ${replicas}`, ...weaker] : weaker
}
