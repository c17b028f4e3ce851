import type { ConfigKey, Plugin } from '../kit/index.ts'

export const DEAD_LETTER_TOPIC = 'errors.deadletterqueue.topic.name'
export const COMPRESSION = 'producer.override.compression.type'
export const TOPIC_CREATION_PREFIX = 'topic.creation.default.'

const TASKS_MAX = 64
const REPLICAS_MAX = 32_767

const general: readonly ConfigKey[] = [
  {
    name: 'name',
    type: 'STRING',
    group: 'Common',
    isRequired: true,
    doc: 'A name that no other connector or job has.'
  },
  {
    name: 'connector.class',
    type: 'STRING',
    group: 'Common',
    isRequired: true,
    isAddress: true,
    doc: 'The short name of a connector, or the class name of a Kafka Connect connector. With a class name, the keys and defaults of that class apply.'
  },
  {
    name: 'tasks.max',
    type: 'INT',
    group: 'Common',
    default: '1',
    min: 1,
    max: TASKS_MAX,
    doc: 'The maximum number of tasks. All tasks of a connector share one process.'
  }
]

const ofSinks: readonly ConfigKey[] = [
  { name: 'topics', type: 'LIST', group: 'Common', doc: 'The topics to read. Set either this key or `topics.regex`.' },
  {
    name: 'topics.regex',
    type: 'STRING',
    group: 'Common',
    doc: 'A regular expression that selects the topics to read. It must match the whole topic name.'
  },
  {
    name: 'consumer.override.auto.offset.reset',
    type: 'STRING',
    group: 'Common',
    default: 'earliest',
    choices: ['earliest', 'latest'],
    doc: 'Where to start in a partition for which the connector has no offset.'
  }
]

const ofSources: readonly ConfigKey[] = [
  {
    name: `${TOPIC_CREATION_PREFIX}partitions`,
    type: 'INT',
    group: 'Topic creation',
    default: '-1',
    min: -1,
    doc: "The number of partitions of a new topic. -1 = the broker's default. Other keys with this prefix set topic configs, such as `topic.creation.default.cleanup.policy`."
  },
  {
    name: `${TOPIC_CREATION_PREFIX}replication.factor`,
    type: 'INT',
    group: 'Topic creation',
    default: '-1',
    min: -1,
    max: REPLICAS_MAX,
    doc: "The replication factor of a new topic. -1 = the broker's default."
  }
]

const errorKeys = (hasHeaders: boolean): ConfigKey[] => [
  {
    name: 'errors.tolerance',
    type: 'STRING',
    group: 'Error handling',
    default: 'none',
    choices: ['none', 'all'],
    doc: 'Whether a bad record stops its table or the task (`none`) or goes to the dead letter topic (`all`). If the target system is down, the connector always retries.'
  },
  {
    name: DEAD_LETTER_TOPIC,
    type: 'STRING',
    group: 'Error handling',
    doc: 'The topic for bad records. It is created if necessary.'
  },
  {
    name: 'errors.deadletterqueue.topic.replication.factor',
    type: 'INT',
    group: 'Error handling',
    default: '-1',
    min: -1,
    max: REPLICAS_MAX,
    doc: "The replication factor of a new dead letter topic. -1 = the broker's default."
  },
  {
    name: 'errors.deadletterqueue.context.headers.enable',
    type: 'BOOLEAN',
    group: 'Error handling',
    default: String(hasHeaders),
    doc: 'Whether dead letters get `__connect.errors.*` headers with their origin and the error.'
  }
]

const compression: ConfigKey = {
  name: COMPRESSION,
  type: 'STRING',
  group: 'Compression',
  default: 'none',
  choices: ['none', 'gzip', 'snappy', 'lz4', 'zstd'],
  doc: 'The codec for the records that a source writes, and for dead letters. The broker writes the dead letters of `webhook-sink`, which therefore does not have this key.'
}

const isClassName = ({ name }: Plugin): boolean => name.includes('.')

/** Returns the keys that forms show before and after the connector's own keys. */
export function commonKeys(plugin: Plugin): Record<'before' | 'after', readonly ConfigKey[]> {
  const isSink = plugin.type === 'sink'
  return {
    before: [...general, ...(isSink ? ofSinks : [])],
    after: [...errorKeys(!isClassName(plugin)), ...(isSink ? [] : ofSources), ...(plugin.isQueue ? [] : [compression])]
  }
}

/** Keys of Kafka Connect that do not affect the data. */
export const commonTuningKeys: readonly RegExp[] = [
  /^(?:tasks\.max\.enforce|config\.action\.reload|exactly\.once\.support|transaction\.boundary\.interval\.ms)$/,
  /^errors\.(?:retry\.(?:timeout|delay\.max\.ms)|log\.(?:enable|include\.messages))$/,
  /^producer\.override\.(?:acks|batch\.size|buffer\.memory|compression\.type|enable\.idempotence|linger\.ms|max\.request\.size|retries)$/,
  /^consumer\.override\.(?:fetch\.(?:min|max)\.bytes|max\.partition\.fetch\.bytes|max\.poll\.records)$/,
  /^(?:producer|consumer|admin)\.override\.(?:client\.id|[a-z.]+\.ms)$/
]

/** Keys of Kafka Connect that would change the result, each with the only value that is accepted. */
export const commonFixedKeys: ReadonlyMap<string, string> = new Map([['topic.creation.enable', 'true']])

export const isLoginOverride = (name: string): boolean =>
  /^(?:producer|consumer|admin)\.(?:override\.)?(?:sasl\.|ssl\.|security\.|bootstrap\.)/.test(name)
