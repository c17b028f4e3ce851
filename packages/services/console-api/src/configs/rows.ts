import { type Resource, sourceText } from '@gregor/admin/configs'
import {
  allGroupKeys,
  allTopicKeys,
  type BrokerConfigSources,
  brokerKey,
  type ConfigKey,
  ConfigSource,
  defaultConfigText,
  describeAllowed,
  normalizeConfigText,
  resolveTopicEntry
} from '@gregor/config'
import type { DescribeConfigsResourceResult } from '@gregor/protocol/messages/describe-configs'
import type { ConfigRow } from './responses.ts'

const keyOf = (kind: Resource['kind'], name: string): ConfigKey | undefined =>
  kind === 'broker' ? brokerKey(name) : (kind === 'topic' ? allTopicKeys : allGroupKeys).get(name)

/** Compares parsed values, so `TRUE` equals `true`. Null (no value) equals only null. */
export function isSameValue({ kind }: Resource, name: string, a: string | null, b: string | null): boolean {
  const key = keyOf(kind, name)
  const normal = (text: string | null) =>
    key === undefined || text === null ? text : (normalizeConfigText(key, text) ?? text)
  return normal(a) === normal(b)
}

/** The broker may run a different version, so the keys in its response may not match the local table of keys. */
export function configRow(
  { kind, name }: Resource,
  config: DescribeConfigsResourceResult,
  sources: BrokerConfigSources
): ConfigRow {
  const key = keyOf(kind, config.name)
  // As in Kafka, if retention.ms is derived from log.retention.hours, the broker reports it as a default value.
  const isInherited = kind === 'topic' && key !== undefined && config.configSource === ConfigSource.default
  const source = isInherited ? fallbackOf(kind, config, sources).source : sourceText(config.configSource)
  const isOwn = source === (kind === 'broker' && name === 'default' ? 'all brokers' : kind)
  const isIdle = key?.ignored === true || key?.unsupported !== undefined
  return {
    key: config.name,
    value: config.value,
    source,
    isOwn,
    fallback: isOwn ? fallbackOf(kind, config, sources) : { value: config.value, source },
    doc: config.documentation ?? '',
    allowed: key === undefined ? 'any text' : describeAllowed(key).replace(` to ${2n ** 63n - 1n}`, ' up'),
    choices: key === undefined ? null : choicesOf(key),
    isSecret: config.isSensitive,
    effect: isIdle ? 'none' : config.readOnly ? 'restart' : 'at once'
  }
}

function fallbackOf(
  kind: Resource['kind'],
  { name, synonyms }: DescribeConfigsResourceResult,
  sources: BrokerConfigSources
): ConfigRow['fallback'] {
  const key = keyOf(kind, name)
  const next =
    kind === 'topic' && key !== undefined
      ? resolveTopicEntry(key, new Map(), sources)
      : synonyms.slice(1).find((synonym) => kind === 'group' || name.endsWith(synonym.name))
  if (next === undefined) return { value: (key && defaultConfigText(key)) ?? null, source: 'default' }
  return { value: next.value ?? null, source: sourceText(next.source) }
}

function choicesOf({ type, allowed }: ConfigKey): readonly string[] | null {
  if (type === 'boolean') return ['true', 'false']
  if (type !== 'list') return allowed ?? null
  return allowed?.length === 2 ? [...allowed, allowed.join(',')] : null
}
