import { groupBy } from '@gregor/base'
import {
  allClientMetricsKeys,
  allGroupKeys,
  allTopicKeys,
  type BrokerConfigValues,
  brokerKey,
  checkClientMetricsConfigs,
  checkDynamicBrokerConfigs,
  checkGroupConfigs,
  checkTopicConfigs,
  type ConfigCheck,
  type ConfigKey,
  ConfigResourceType,
  isDefaultConfig
} from '@gregor/config'
import type { ConfigRecord } from '@gregor/metadata'
import { type Findings, abbreviatedList } from '../findings.ts'
import { configKey, type KafkaConfigs, type KafkaImage } from '../kafka/kafka-image.ts'
import { siblingDirectory, nestedDirectory } from '../marker.ts'
import type { KafkaNode } from '../node.ts'

/** The node that converts the metadata. Its broker settings determine the allowed values of group configs. */
export interface ImportingNode extends Pick<KafkaNode, 'nodeId' | 'values'> {
  /** The keys that the node's config file sets explicitly. */
  readonly explicit: ReadonlyMap<string, string>
  readonly targets: ReadonlyMap<string, string>
}

interface Scope {
  readonly noun: string
  readonly keyOf: (name: string) => ConfigKey | undefined
  readonly check: (configs: ReadonlyMap<string, string>, broker: BrokerConfigValues) => ConfigCheck
}

const scopes: Readonly<Record<number, Scope>> = {
  [ConfigResourceType.topic]: { noun: 'topic', keyOf: (name) => allTopicKeys.get(name), check: checkTopicConfigs },
  [ConfigResourceType.broker]: { noun: 'broker', keyOf: brokerKey, check: checkDynamicBrokerConfigs },
  [ConfigResourceType.group]: { noun: 'group', keyOf: (name) => allGroupKeys.get(name), check: checkGroupConfigs },
  [ConfigResourceType.clientMetrics]: {
    noun: 'metrics subscription',
    keyOf: (name) => allClientMetricsKeys.get(name),
    check: checkClientMetricsConfigs
  }
}

type Verdict =
  | { readonly type: 'kept'; readonly value: string }
  | { readonly type: 'left' | 'obstacle'; readonly why: string }

/**
 * Imports Kafka's dynamic configs, except those for features that Gregor does not have. If Gregor rejects a value, the
 * migration is blocked, because falling back to the default might delete records.
 */
export function importConfigs(image: KafkaImage, node: ImportingNode, findings: Findings): ConfigRecord[] {
  const records = keepPlacement(image, node, findings)
  const others: { readonly isObstacle: boolean; readonly owner: string; readonly sentence: string }[] = []
  for (const resource of image.configs.values()) {
    for (const [key, text] of resource.values) {
      const verdict = classifyConfig(resource, key, text, node)
      if (verdict.type === 'kept') {
        records.push({
          type: 'config',
          resourceType: resource.type,
          resourceName: resource.name,
          key,
          value: verdict.value
        })
      } else {
        const sentence = `The ${scopes[resource.type]?.noun ?? 'unknown'} config ${key} of OWNERS ${verdict.why}`
        others.push({ isObstacle: verdict.type === 'obstacle', owner: resource.name || 'all brokers', sentence })
      }
    }
  }
  for (const [sentence, alike] of groupBy(others, (other) => other.sentence)) {
    const whole = sentence.replace('OWNERS', () => abbreviatedList(alike.map(({ owner }) => owner)))
    if (alike[0]!.isObstacle) findings.obstacle(whole)
    else findings.note(whole)
  }
  return records
}

const timing = /^(?:consumer|share|streams)\.(?:heartbeat\.interval|session\.timeout)\.ms$/

const tiered =
  "is true: some records are in remote storage, in a format that only Kafka's plugin can read. " +
  'Either migrate with MirrorMaker 2, or copy the records to a topic without tiered storage and delete this topic'

function classifyConfig(
  { type, name: owner, values }: KafkaConfigs,
  name: string,
  text: string,
  node: ImportingNode
): Verdict {
  if (name === 'remote.storage.enable' && text.trim().toLowerCase() === 'true') return { type: 'obstacle', why: tiered }
  const scope = scopes[type]
  const key = scope?.keyOf(name)
  if (scope === undefined || key === undefined) return { type: 'left', why: 'is not migrated: it is unknown to Gregor' }
  if (key.unsupported !== undefined && !isDefaultConfig(key, text)) {
    return { type: 'left', why: `is not migrated: ${key.unsupported.replace(/\.$/, '')}` }
  }
  if (type === ConfigResourceType.broker && key.dynamic !== true) {
    const advice =
      key.ignored === true ? 'it has no effect in Gregor' : 'Gregor reads it only from the config file. Set it there'
    return { type: 'left', why: `is not migrated: ${advice}` }
  }
  const value = name === 'cordoned.log.dirs' ? movedDirs(text, owner, node) : text
  // A group's heartbeat interval and session timeout are checked against each other.
  const paired =
    type === ConfigResourceType.group && timing.test(name) ? [...values].filter(([other]) => timing.test(other)) : []
  const checked = scope.check(new Map([...paired, [name, value]]), node.values)
  if (checked.ok) return { type: 'kept', value: checked.value.values.get(name) ?? text }
  return { type: 'obstacle', why: `is not valid in Gregor (${checked.error.message}). Change it in Kafka` }
}

/**
 * A broker knows which of its own log directories are volume roots, but it does not know this for other brokers. Each
 * directory that belongs to another broker is therefore mapped to both possible paths.
 */
function movedDirs(list: string, broker: string, { nodeId, targets }: ImportingNode): string {
  const moved = (dir: string): string | string[] =>
    (broker === String(nodeId) ? targets.get(dir) : undefined) ?? [siblingDirectory(dir), nestedDirectory(dir)]
  const dirs = list.split(',').map((dir) => dir.trim())
  return dirs.flatMap((dir) => (dir === '' || dir === '*' ? dir : moved(dir))).join()
}

const BALANCE_KEY = 'gregor.balance.enable'

/**
 * Kafka never moves replicas automatically, and it does not record which replicas an operator placed manually. For that
 * reason, the balancer starts out disabled unless the operator has configured it.
 */
function keepPlacement({ brokers, configs }: KafkaImage, node: ImportingNode, findings: Findings): ConfigRecord[] {
  const defaults = configs.get(configKey(ConfigResourceType.broker, ''))?.values
  if (brokers.size < 2 || node.explicit.has(BALANCE_KEY) || defaults?.has(BALANCE_KEY) === true) return []
  findings.note(
    `Replicas stay where they are, because the balancer is initially disabled. To enable it, run: gregor configs set broker default ${BALANCE_KEY}=true`
  )
  return [
    { type: 'config', resourceType: ConfigResourceType.broker, resourceName: '', key: BALANCE_KEY, value: 'false' }
  ]
}
