import type { ConfigKey } from './config-key.ts'
import { allBrokerKeys } from './keys/broker-keys.ts'
import { nearestName } from './nearest-name.ts'

/** Before the name of a listener, in lower case, and that of a key. */
const listenerPrefix = 'listener.name.'

/** A name that sets a key for a listener. */
interface ScopedName {
  readonly key: ConfigKey
  /** The listener, with the mechanism if there is one: `external` or `external.plain`. */
  readonly of: string
}

/** A listener, or one SASL mechanism of it; in any case. */
export interface ListenerScope {
  readonly listener: string
  readonly mechanism?: string
}

/** The name that sets a key for this scope alone. */
export function scopedName({ listener, mechanism }: ListenerScope, key: string): string {
  const of = mechanism === undefined ? listener : `${listener}.${mechanism}`
  return `${listenerPrefix}${of.toLowerCase()}.${key}`
}

/** Undefined when `name` sets no known key, or one that a listener cannot have for itself. */
export function parseScopedName(name: string): ScopedName | undefined {
  if (!name.startsWith(listenerPrefix)) return undefined
  // Names of listeners may contain dots.
  for (let dot = name.indexOf('.', listenerPrefix.length); dot !== -1; dot = name.indexOf('.', dot + 1)) {
    const key = allBrokerKeys.get(name.slice(dot + 1))
    if (key?.scope !== undefined) return { key, of: name.slice(listenerPrefix.length, dot) }
  }
  return undefined
}

/** The names in `explicit` that set a key for a listener which is none of `listeners`: they have no effect. */
export function strayListenerKeys(explicit: ReadonlyMap<string, string>, listeners: readonly string[]): string[] {
  const known = listeners.map((name) => name.toLowerCase())
  const isKnown = (of: string): boolean => known.some((name) => of === name || of.startsWith(`${name}.`))
  return [...explicit.keys()].filter((name) => {
    const scoped = parseScopedName(name)
    return scoped !== undefined && !isKnown(scoped.of)
  })
}

/** The names that give a broker key its value, what counts first. For most keys that is their name alone. */
export function inheritedNames(name: string): readonly string[] {
  const scoped = parseScopedName(name)
  if (scoped === undefined) return [name]
  const { key, of } = scoped
  const mechanism = key.scope === 'mechanism' ? of.lastIndexOf('.') : -1
  return [name, ...(mechanism === -1 ? [] : [`${listenerPrefix}${of.slice(0, mechanism)}.${key.name}`]), key.name]
}

/** The definition of a broker key, also by a name that sets it for one listener. */
export function brokerKey(name: string): ConfigKey | undefined {
  const key = allBrokerKeys.get(name) ?? parseScopedName(name)?.key
  if (key === undefined || key.name === name) return key
  return { ...key, name, ...(key.dynamicForListener === true && { dynamic: true }) }
}

/** The known name that `name` is most likely a misspelling of. */
export function nearestBrokerKey(name: string): string | undefined {
  const scope = /^listener\.name\.[^.]+\./.exec(name)?.[0] ?? ''
  const nearest = nearestName(name.slice(scope.length), allBrokerKeys.keys())
  return nearest === undefined || brokerKey(scope + nearest) === undefined ? nearest : scope + nearest
}
