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
import { type Findings, someOf } from '../findings.ts'
import type { KafkaConfigs, KafkaImage } from '../kafka/kafka-image.ts'
import { gregorFolderOf } from '../marker.ts'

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
 * The configs that were set while Kafka ran. Those for what Gregor lacks are left behind. A value that Gregor refuses is an
 * obstacle, because the default in its place might delete records.
 */
export function importConfigs(image: KafkaImage, broker: BrokerConfigValues, findings: Findings): ConfigRecord[] {
  const records: ConfigRecord[] = []
  const others: { readonly isObstacle: boolean; readonly owner: string; readonly sentence: string }[] = []
  for (const resource of image.configs.values()) {
    for (const [key, text] of resource.values) {
      const verdict = judge(resource, { name: key, text }, broker)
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
    const whole = sentence.replace('OWNERS', () => someOf(alike.map(({ owner }) => owner)))
    if (alike[0]!.isObstacle) findings.obstacle(whole)
    else findings.note(whole)
  }
  return records
}

const tiered =
  'is true: part of the records are in remote storage, in a form that only the plug-in of Kafka knows. ' +
  'Copy the records to a topic without tiered storage and delete this one, or move with MirrorMaker 2'

function judge(
  { type }: KafkaConfigs,
  { name, text }: { readonly name: string; readonly text: string },
  broker: BrokerConfigValues
): Verdict {
  if (name === 'remote.storage.enable' && text.trim().toLowerCase() === 'true') return { type: 'obstacle', why: tiered }
  const scope = scopes[type]
  const key = scope?.keyOf(name)
  if (scope === undefined || key === undefined) return { type: 'left', why: 'is left behind: Gregor does not know it' }
  if (key.unsupported !== undefined && !isDefaultConfig(key, text)) {
    return { type: 'left', why: `is left behind: ${key.unsupported.replace(/\.$/, '')}` }
  }
  if (type === ConfigResourceType.broker && key.dynamic !== true) {
    const advice =
      key.ignored === true ? 'it has no effect in Gregor' : 'Gregor reads it only from the file. Set it there'
    return { type: 'left', why: `is left behind: ${advice}` }
  }
  const checked = scope.check(new Map([[name, name === 'cordoned.log.dirs' ? movedDirs(text) : text]]), broker)
  if (checked.ok) return { type: 'kept', value: checked.value.values.get(name) ?? text }
  return { type: 'obstacle', why: `is not valid in Gregor (${checked.error.message}). Change it in Kafka` }
}

function movedDirs(list: string): string {
  const dirs = list.split(',').map((dir) => dir.trim())
  return dirs.map((dir) => (dir === '' || dir === '*' ? dir : gregorFolderOf(dir))).join()
}
