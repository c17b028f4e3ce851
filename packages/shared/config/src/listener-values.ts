import type { BrokerId } from '@gregor/base'
import type { BrokerConfig } from './broker-config.ts'
import type { ConfigKey } from './config-key.ts'
import { parseConfigValue } from './config-value.ts'
import type { ConfigurationsImage } from './configurations-image.ts'
import { allBrokerKeys, type BrokerConfigValues } from './keys/broker-keys.ts'
import { inheritedNames, type ListenerScope, scopedName } from './listener-keys.ts'
import { brokerConfigSources } from './sources.ts'

const scopedKeys: readonly ConfigKey[] = [...allBrokerKeys.values()].filter(({ scope }) => scope !== undefined)

/**
 * The values for a listener, or for one SASL mechanism of it. What is set for the mechanism counts first, then what is set for the
 * listener, then what is set for the broker.
 */
export function listenerValues({ values, explicit }: BrokerConfig, scope: ListenerScope): BrokerConfigValues {
  const changed: Record<string, unknown> = {}
  for (const key of scopedKeys) {
    const text = scopedNames(key, scope)
      .map((name) => explicit.get(name))
      .find((value) => value !== undefined)
    const parsed = text === undefined ? undefined : parseConfigValue(key, text)
    if (parsed?.ok === true) changed[key.name] = parsed.value
  }
  return { ...values, ...changed }
}

/**
 * The values in force that are set for a listener alone, in the broker's file or while it runs. A key that is not set for the
 * listener is missing, whatever the broker has.
 */
export function ownListenerValues(
  image: ConfigurationsImage,
  { broker, config, listener }: { readonly broker: BrokerId; readonly config: BrokerConfig; readonly listener: string }
): Partial<BrokerConfigValues> {
  const sources = brokerConfigSources(image, broker, config)
  const own: Record<string, unknown> = {}
  for (const key of scopedKeys) {
    const name = scopedName({ listener }, key.name)
    const changed = key.dynamic === true ? (sources.dynamic.get(name) ?? sources.dynamicDefault.get(name)) : undefined
    const text = changed ?? sources.static.get(name)
    const parsed = text === undefined ? undefined : parseConfigValue(key, text)
    if (parsed?.ok === true) own[key.name] = parsed.value
  }
  return own
}

/** The name by which the file sets a key for this scope, for messages; undefined when it sets none, or an empty value. */
export function nameInForce({ explicit }: BrokerConfig, scope: ListenerScope, key: string): string | undefined {
  return inheritedNames(scopedName(scope, key)).find((name) => (explicit.get(name) ?? '').trim() !== '')
}

/** The names that set a key for this scope alone, what counts first. */
function scopedNames({ name, scope }: ConfigKey, { listener, mechanism }: ListenerScope): string[] {
  const ofListener = scopedName({ listener }, name)
  if (scope !== 'mechanism' || mechanism === undefined) return [ofListener]
  return [scopedName({ listener, mechanism }, name), ofListener]
}
