import { nearestName } from '@gregor/config'
import { checkConverters, converterTuningKeys, isRegistryUrlKey } from '../converters/keys.ts'
import { Config, type ConfigKey, type Plugin, type Problem } from '../kit/index.ts'
import { checkTransforms } from '../transforms/keys.ts'
import { checkCommonKeys } from './check-common-keys.ts'
import { valueProblem } from './check-value.ts'
import { commonFixedKeys, commonTuningKeys, isLoginOverride } from './common-keys.ts'
import { keysOf, pluginOf, unknownPluginText } from './keys.ts'

/** Validates a config after its references have been resolved. Performs no I/O. The messages may contain secrets. */
export function checkConfig(given: ReadonlyMap<string, string>): Problem[] {
  const connectorClass = given.get('connector.class') ?? ''
  const plugin = pluginOf(connectorClass)
  if (plugin === undefined) return [{ key: 'connector.class', message: unknownPluginText(connectorClass) }]
  const keys = keysOf(plugin, given)
  const config = new Config(given, keys)
  const ofValues = keys.flatMap((key): Problem[] => {
    const message = valueProblem(key, given.get(key.name))
    return message === undefined ? [] : [{ key: key.name, message }]
  })
  // The cross-key checks require correctly typed values. They do not require the name, which the user may not have
  // entered in the form yet.
  const areValuesValid = ofValues.every(({ key }) => key === 'name')
  const specific = [
    ...ofValues,
    ...checkCommonKeys(plugin, config),
    ...(areValuesValid
      ? [...checkConverters(plugin, config), ...checkTransforms(plugin, config), ...(plugin.check?.(config) ?? [])]
      : [])
  ]
  const handled = new Set([...keys.map(({ name }) => name), ...specific.map(({ key }) => key)])
  const unknown = [...given.keys()].filter((name) => !handled.has(name))
  return [...specific, ...unknown.flatMap((name) => unknownKeyProblem(name, plugin, keys, config) ?? [])]
}

function unknownKeyProblem(
  key: string,
  plugin: Plugin,
  keys: readonly ConfigKey[],
  config: Config
): Problem | undefined {
  const [fixed, renamed] = [plugin.fixedKeys?.get(key) ?? commonFixedKeys.get(key), plugin.renamedKeys?.get(key)]
  if (fixed !== undefined)
    return config.string(key).toLowerCase() === fixed
      ? undefined
      : { key, message: `Gregor supports only ${key}=${fixed}. Remove the key, or run the connector on Kafka Connect.` }
  if (renamed !== undefined) return { key, message: `${key} is an old name. Rename it to ${renamed}.` }
  // The registry URL is validated by `checkAgainstCluster`.
  if (isRegistryUrlKey(key)) return undefined
  const [, list, alias] = /^(transforms|predicates)\.([^.]+)\./.exec(key) ?? []
  if (list !== undefined && !config.list(list).some((listed) => key.startsWith(`${list}.${listed}.`)))
    return { key, message: `${key} has no effect. Add ${alias} to the key ${list}, or remove this key.` }
  if (isLoginOverride(key)) {
    return { key, message: `Remove ${key}. A connector always uses this cluster, with the permissions of its owner.` }
  }
  const tuningKeys = [...commonTuningKeys, ...converterTuningKeys, ...(plugin.tuningKeys ?? [])]
  if (tuningKeys.some((tuning) => (typeof tuning === 'string' ? tuning === key : tuning.test(key)))) {
    return { key, message: `${key} has no effect in Gregor. Ignoring it does not affect the data.`, isWarning: true }
  }
  const nearest = nearestName(
    key,
    keys.map(({ name }) => name)
  )
  const advice =
    nearest === undefined ? 'Remove it, or run the connector on Kafka Connect.' : `Did you mean ${nearest}?`
  return { key, message: `This connector does not support the key ${key}. ${advice}` }
}
