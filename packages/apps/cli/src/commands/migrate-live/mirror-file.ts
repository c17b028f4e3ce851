import { parseProperties } from '@gregor/config'
import { CommandError } from '../../errors.ts'

interface MirrorEnd {
  readonly bootstrap: string
  /** Kafka client settings, in the format of `--command-config`. */
  readonly client: string
}

export interface MirrorSettings {
  readonly kafka: MirrorEnd
  readonly gregor: MirrorEnd
  /** The replication factor of all topics that MirrorMaker creates. */
  readonly replicas: number
  /** The largest `max.message.bytes` among the topics in Kafka. */
  readonly batchBytesMax: number
  readonly excludedConfigs: readonly string[]
}

/** The Gregor topic in which MirrorMaker stores its source offsets. `kafka` is the alias in `mm2.properties`. */
export const positionsTopic = 'mm2-offsets.kafka.internal'

const flow = 'kafka->gregor.'
const internalTopics = String.raw`__.*,\..*,mm2.*\.internal,.*\.checkpoints\.internal`
const internalGroups = 'console-consumer-.*,connect-.*,__.*'

/** Returns the contents of `mm2.properties` (KIP-382). */
export function mirrorFile({ kafka, gregor, replicas, batchBytesMax, excludedConfigs }: MirrorSettings): string {
  return `# MirrorMaker 2, from Kafka to Gregor. You may edit this file, but keep the names "kafka" and "gregor".
clusters=kafka,gregor
${endLines('kafka', kafka)}
${endLines('gregor', gregor)}

# The topics and groups to copy, as regular expressions. Topics keep their names.
${flow}enabled=true
${flow}topics=.*
${line(`${flow}topics.exclude`, internalTopics)}
${flow}groups=.*
${flow}groups.exclude=${internalGroups}
replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy
refresh.topics.interval.seconds=30
refresh.groups.interval.seconds=30

# MirrorMaker keeps its own topics in Gregor, and writes nothing to Kafka.
emit.heartbeats.enabled=false
offset-syncs.topic.location=target

# Records of aborted transactions are not copied.
kafka.consumer.isolation.level=read_committed
gregor.producer.compression.type=lz4
gregor.producer.max.request.size=${batchBytesMax}
gregor.offset.flush.interval.ms=5000

# A group that has read everything resumes at exactly the next record.
sync.group.offsets.enabled=true
sync.group.offsets.interval.seconds=5
emit.checkpoints.interval.seconds=5
offset.lag.max=0

sync.topic.configs.enabled=true
sync.topic.configs.interval.seconds=30
config.properties.exclude=${excludedConfigs.join(',')}
# MirrorMaker would copy only some ACLs, and none that allow writes.
sync.topic.acls.enabled=false

# The replication factor in Gregor, for the copied topics and for MirrorMaker's own topics.
replication.factor=${replicas}
checkpoints.topic.replication.factor=${replicas}
heartbeats.topic.replication.factor=${replicas}
offset-syncs.topic.replication.factor=${replicas}
offset.storage.replication.factor=${replicas}
status.storage.replication.factor=${replicas}
config.storage.replication.factor=${replicas}
offset.storage.partitions=1
status.storage.partitions=1
`
}

function endLines(alias: string, { bootstrap, client }: MirrorEnd): string {
  const security = parseProperties(client).filter(({ key }) => /^(?:security|ssl|sasl)\./.test(key))
  return [{ key: 'bootstrap.servers', value: bootstrap }, ...security]
    .map(({ key, value }) => line(`${alias}.${key}`, value))
    .join('\n')
}

/** Escapes non-ASCII characters, because Java reads the file as Latin-1. */
const line = (key: string, value: string): string =>
  `${key}=${value
    .replaceAll('\\', '\\\\')
    .replaceAll(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)}`

/** Returns a matcher for the topics or groups that `mm2.properties` selects. The user may have edited that file. */
export function selection(file: string, kind: 'topics' | 'groups'): (name: string) => boolean {
  const settings = new Map(parseProperties(file).map(({ key, value }) => [key, value]))
  const pattern = (key: string, otherwise: string): RegExp => {
    const list = settings.get(flow + key) ?? settings.get(key) ?? otherwise
    try {
      return new RegExp(`^(?:${list.trim().replaceAll(/\s*,\s*/g, '|')})$`)
    } catch (cause) {
      throw new CommandError(`cannot parse ${key}=${list} in MirrorMaker's file; use plain regular expressions`, {
        cause
      })
    }
  }
  const included = pattern(kind, '.*')
  const excluded = pattern(`${kind}.exclude`, kind === 'topics' ? internalTopics : internalGroups)
  return (name) => included.test(name) && !excluded.test(name)
}

/** Even the identity replication policy renames topics that look like MirrorMaker's heartbeat topics. */
export const copyName = (topic: string): string => (topic.endsWith('heartbeats') ? `kafka.${topic}` : topic)
