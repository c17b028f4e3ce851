import type { SchemaTag } from '@gregor/data'
import type { CompatibilityLevel } from '@gregor/schemas'
import type { Config, Mode } from './config.ts'
import { errors } from './errors.ts'
import { isLive, type Version, type VersionName } from './schema.ts'
import type { RegistryState } from './state.ts'
import { contextOf, defaultContext, globalScope, isSubject, qualified, scopesAround, splitSubject } from './subject.ts'

export type EffectiveConfig = Config & { readonly compatibilityLevel: CompatibilityLevel }

/** Each field comes from the most specific scope that sets it. */
export function effectiveConfig(state: RegistryState, scope: string): EffectiveConfig {
  return scopesAround(scope).reduceRight<EffectiveConfig>((outer, name) => ({ ...outer, ...state.configs.get(name) }), {
    compatibilityLevel: 'BACKWARD'
  })
}

export const hasConfiguredLevel = (state: RegistryState, scope: string): boolean =>
  scopesAround(scope).some((name) => state.configs.get(name)?.compatibilityLevel !== undefined)

/** Returns the scope's own config and the effective compatibility level. Clients expect the level in every response. */
export function ownConfig(state: RegistryState, scope: string): EffectiveConfig | undefined {
  const own = state.configs.get(scope)
  if (own === undefined && scope !== globalScope) return undefined
  return { ...own, compatibilityLevel: effectiveConfig(state, scope).compatibilityLevel }
}

export function effectiveMode(state: RegistryState, scope: string): Mode {
  const modes = scopesAround(scope).flatMap((name) => state.modes.get(name) ?? [])
  return modes.includes('READONLY_OVERRIDE') ? 'READONLY_OVERRIDE' : (modes[0] ?? 'READWRITE')
}

export function ownMode(state: RegistryState, scope: string): Mode | undefined {
  return scope === globalScope ? effectiveMode(state, scope) : state.modes.get(scope)
}

export function requireWritable(state: RegistryState, scope: string): void {
  if (!effectiveMode(state, scope).startsWith('READONLY')) return
  const what = scope === globalScope ? 'The registry' : `Subject ${scope}`
  throw errors.notPermitted(`${what} is in read-only mode. Set the mode to READWRITE first.`)
}

export function unaliased(state: RegistryState, subject: string): string {
  const alias = state.configs.get(subject)?.alias
  return alias && isSubject(subject) ? qualified(alias, contextOf(subject)) : subject
}

/** Returns the versions of a subject, and throws if it has none. */
export function existingVersions(state: RegistryState, subject: string, { deleted = false } = {}): Version[] {
  const versions = state.versionsOf(subject).filter((version) => deleted || isLive(version))
  if (versions.length === 0) throw errors.noSubject(subject)
  return versions
}

export function existingVersion(
  state: RegistryState,
  subject: string,
  name: VersionName,
  { deleted = false } = {}
): Version {
  const versions = existingVersions(state, subject, { deleted })
  const found =
    name === 'latest'
      ? (versions.findLast(isLive) ?? versions.at(-1))
      : versions.find(({ version }) => version === name)
  if (found === undefined) throw errors.noVersion(name)
  return found
}

/** Returns the subjects to search. An unqualified name is looked up in every context, starting with the default one. */
export function candidateSubjects(state: RegistryState, subject: string): string[] {
  return contextOf(subject) === defaultContext
    ? state.contexts().map((context) => qualified(subject, context))
    : [subject]
}

/** Returns the first candidate subject that has the version. */
export function candidateSubjectWith(
  state: RegistryState,
  subject: string,
  name: VersionName,
  { deleted = false } = {}
): string | undefined {
  const fits = (version: Version): boolean =>
    (deleted || isLive(version)) && (name === 'latest' || version.version === name)
  return candidateSubjects(state, subject).find((namesake) => state.versionsOf(namesake).some(fits))
}

/** Returns the versions that have this id or GUID. Each context has its own ids, so `hint` selects the context. */
export function versionsTagged(state: RegistryState, tag: SchemaTag, hint = globalScope): Version[] {
  if ('guid' in tag) return state.withGuid(tag.guid.toLowerCase())
  const { name } = splitSubject(hint)
  const found = candidateSubjects(state, hint).map((subject) => state.withId(contextOf(subject), tag.id))
  const ofSubject = found.find((versions) => versions.some(({ subject }) => splitSubject(subject).name === name))
  return ofSubject ?? found.find((versions) => versions.length > 0) ?? []
}
