import type { Decision } from './decision.ts'
import { errors } from './errors.ts'
import { existingVersion, existingVersions, requireWritable } from './queries.ts'
import { type Entry, versionEntry } from './records.ts'
import { isLive, type Version, type VersionName } from './schema.ts'
import type { RegistryState } from './state.ts'
import { contextOf, defaultContext } from './subject.ts'

export interface Deletion {
  readonly scope: string
  readonly permanent: boolean
}

export function deleteSubject(state: RegistryState, { scope: subject, permanent }: Deletion): Decision<number[]> {
  requireWritable(state, subject)
  const all = existingVersions(state, subject, { deleted: true })
  const live = all.filter(isLive)
  if (permanent) {
    if (live.length > 0) throw errors.subjectNotDeleted(subject)
    return { entries: [...purge(state, all), ...dropSettings(state, subject)], result: numbersOf(all) }
  }
  if (live.length === 0) throw errors.subjectDeleted(subject)
  requireUnreferenced(state, live, isLive)
  // Compaction keeps only the last DELETE_SUBJECT record, so the new record must also cover earlier deletions.
  return { entries: [{ type: 'DELETE_SUBJECT', subject, value: all.at(-1)!.version }], result: numbersOf(live) }
}

export function deleteVersion(
  state: RegistryState,
  deletion: Deletion & { readonly version: VersionName }
): Decision<number> {
  const { scope: subject, version: name, permanent } = deletion
  requireWritable(state, subject)
  const all = existingVersions(state, subject, { deleted: true })
  const found = permanent && name === 'latest' ? all.at(-1)! : existingVersion(state, subject, name, { deleted: true })
  const result = found.version
  if (permanent) {
    if (!found.deleted) throw errors.versionNotDeleted(subject, result)
    return { entries: [...purge(state, [found]), ...(all.length === 1 ? dropSettings(state, subject) : [])], result }
  }
  if (found.deleted) throw errors.versionDeleted(subject, result)
  requireUnreferenced(state, [found], isLive)
  return { entries: [{ ...found, deleted: true }, ...versionsSharingId(state, found)].map(versionEntry), result }
}

/**
 * Returns the versions of other schemas that have the same id as `version`. They are rewritten after `version`, so that
 * `version` still owns the id after compaction.
 */
function versionsSharingId(state: RegistryState, version: Version): Version[] {
  if (state.ownerOfId(version) !== version) return []
  return state.withId(contextOf(version.subject), version.id).filter(({ guid }) => guid !== version.guid)
}

export function deleteContext(state: RegistryState, { scope }: { readonly scope: string }): Decision<null> {
  const context = contextOf(scope)
  if (state.versionsIn(scope).length > 0) throw errors.contextNotEmpty(context)
  const exists = context !== defaultContext && state.contexts().includes(context)
  return { entries: exists ? [{ type: 'CONTEXT', context }] : [], result: null }
}

/** Permanently deletes versions. Their ids are never reused. */
export function purge(state: RegistryState, versions: readonly Version[]): Entry[] {
  requireUnreferenced(state, versions, () => true)
  const contexts = new Set(versions.map(({ subject }) => contextOf(subject)))
  const removals = versions.toReversed().map(({ subject, version }): Entry => ({ type: 'SCHEMA', subject, version }))
  return [...highestIdEntries(state, contexts), ...removals]
}

/**
 * Returns entries that preserve a context's highest id after another registry has deleted the records with that id.
 * Without these entries, the id would be lost during compaction.
 */
export function idsToKeep(state: RegistryState): Entry[] {
  const isAtRisk = (context: string, id: number): boolean =>
    state.notedIds.get(context) !== id && state.withId(context, id).length === 0
  const contexts = [...state.highestIds].flatMap(([context, id]) => (isAtRisk(context, id) ? context : []))
  return highestIdEntries(state, contexts)
}

function highestIdEntries(state: RegistryState, contexts: Iterable<string>): Entry[] {
  return Array.from(contexts, (context) => ({ type: 'NOOP', context, value: state.highestIds.get(context) ?? 0 }))
}

function requireUnreferenced(
  state: RegistryState,
  versions: readonly Version[],
  counts: (referrer: Version) => boolean
): void {
  const leaving = new Set(versions)
  for (const version of versions) {
    const referrers = state.referrersOf(version).filter((referrer) => counts(referrer) && !leaving.has(referrer))
    if (referrers.length > 0) throw errors.referenced(version.subject, version.version)
  }
}

function dropSettings(state: RegistryState, subject: string): Entry[] {
  const entries: Entry[] = []
  if (state.modes.has(subject)) entries.push({ type: 'MODE', subject })
  if (state.configs.has(subject)) entries.push({ type: 'CONFIG', subject })
  return entries
}

const numbersOf = (versions: readonly Version[]): number[] => versions.map(({ version }) => version)
