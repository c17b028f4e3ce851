import type { ConfigKey } from './config-key.ts'
import { allBrokerKeys } from './keys/broker-keys.ts'
import { nearestName } from './nearest-name.ts'

/** This prefix is followed by the listener's name in lower case, and then by the key. */
const listenerPrefix = 'listener.name.'

/** A config name that is scoped to one listener. */
interface ScopedName {
  readonly key: ConfigKey
  /** The listener name, followed by the SASL mechanism if there is one. For example, `external` or `external.plain`. */
  readonly of: string
}

/** A listener, or one of its SASL mechanisms. Names are case-insensitive. */
export interface ListenerScope {
  readonly listener: string
  readonly mechanism?: string
}

/** Returns the prefixed config name that is used to set `key` for this scope only. */
export function scopedName({ listener, mechanism }: ListenerScope, key: string): string {
  const of = mechanism === undefined ? listener : `${listener}.${mechanism}`
  return `${listenerPrefix}${of.toLowerCase()}.${key}`
}

/** Returns undefined if `name` does not refer to a known key, or if the key cannot be set per listener. */
export function parseScopedName(name: string): ScopedName | undefined {
  if (!name.startsWith(listenerPrefix)) return undefined
  // Listener names may contain dots.
  for (let dot = name.indexOf('.', listenerPrefix.length); dot !== -1; dot = name.indexOf('.', dot + 1)) {
    const key = allBrokerKeys.get(name.slice(dot + 1))
    if (key?.scope !== undefined) return { key, of: name.slice(listenerPrefix.length, dot) }
  }
  return undefined
}

/** Returns the names in `explicit` that have no effect because their listener is not in `listeners`. */
export function strayListenerKeys(explicit: ReadonlyMap<string, string>, listeners: readonly string[]): string[] {
  const known = listeners.map((name) => name.toLowerCase())
  const isKnown = (of: string): boolean => known.some((name) => of === name || of.startsWith(`${name}.`))
  return [...explicit.keys()].filter((name) => {
    const scoped = parseScopedName(name)
    return scoped !== undefined && !isKnown(scoped.of)
  })
}

/** Returns the names that can provide a broker key's value, in order of precedence. Most keys have only one name. */
export function inheritedNames(name: string): readonly string[] {
  const scoped = parseScopedName(name)
  if (scoped === undefined) return [name]
  const { key, of } = scoped
  const mechanism = key.scope === 'mechanism' ? of.lastIndexOf('.') : -1
  return [name, ...(mechanism === -1 ? [] : [`${listenerPrefix}${of.slice(0, mechanism)}.${key.name}`]), key.name]
}

/** Returns the definition of a broker key. `name` may have a listener prefix. */
export function brokerKey(name: string): ConfigKey | undefined {
  const key = allBrokerKeys.get(name) ?? parseScopedName(name)?.key
  if (key === undefined || key.name === name) return key
  return { ...key, name, ...(key.dynamicForListener === true && { dynamic: true }) }
}

/** Suggests a known key for the misspelled `name`. */
export function nearestBrokerKey(name: string): string | undefined {
  const scope = /^listener\.name\.[^.]+\./.exec(name)?.[0] ?? ''
  const nearest = nearestName(name.slice(scope.length), allBrokerKeys.keys())
  return nearest === undefined || brokerKey(scope + nearest) === undefined ? nearest : scope + nearest
}
