import { asError } from '@gregor/base'
import { readConfig } from './config.ts'
import type { Decision } from './decision.ts'
import { type Fields, flagIn, integerIn, required, textIn } from './fields.ts'
import { type Entry, recordOf, versionEntry } from './records.ts'
import { guidOf, readContent, type Version } from './schema.ts'
import type { RegistryState } from './state.ts'
import { contextOf, qualified } from './subject.ts'

/** One item that a link has read from another registry, with the fields of that registry's response. */
export interface ImportedItem {
  readonly kind: 'version' | 'config'
  /** Empty for the config of the whole registry. */
  readonly subject: string
  readonly fields: Fields
}

/**
 * Stores the versions and configs of another registry unchanged. That registry has already checked the schemas. The
 * result has one entry per item: the reason why the item was skipped, or null. A version or id that already refers to a
 * different schema is never overwritten.
 */
export function importItems(
  state: RegistryState,
  { items }: { readonly scope: string; readonly items: readonly ImportedItem[] }
): Decision<(string | null)[]> {
  const entries: Entry[] = []
  const contexts = new Set(state.contexts())
  const result = items.map(({ kind, subject: named, fields }) => {
    const subject = qualified(named)
    try {
      const entry = kind === 'config' ? configEntry(state, subject, fields) : importedVersion(state, subject, fields)
      if (entry === undefined) return null
      const context = contextOf(subject)
      if (!contexts.has(context)) entries.push({ type: 'CONTEXT', context, value: true })
      contexts.add(context)
      entries.push(entry)
      return null
    } catch (error) {
      return `${subject === '' ? 'the global config' : `subject ${subject}`}: ${asError(error).message}`
    }
  })
  return { entries, result }
}

/** Names the items that an import would change. */
export const missingItems = (state: RegistryState, items: readonly ImportedItem[]): string[] =>
  items
    .filter((item) => importItems(state, { scope: '', items: [item] }).entries.length > 0)
    .map(({ kind, subject, fields }) =>
      kind === 'config'
        ? `the config of ${subject || 'the registry'}`
        : `version ${String(fields['version'])} of ${subject}`
    )

function configEntry(state: RegistryState, subject: string, fields: Fields): Entry | undefined {
  const config = readConfig(fields)
  const entry: Entry = { type: 'CONFIG', subject, value: Object.keys(config).length === 0 ? undefined : config }
  return recordOf(entry).value === recordOf({ ...entry, value: state.configs.get(subject) }).value ? undefined : entry
}

function importedVersion(state: RegistryState, subject: string, fields: Fields): Entry | undefined {
  const content = { ...readContent(fields), schema: required(textIn, fields, 'schema') }
  const guid = textIn(fields, 'guid') ?? ''
  const imported: Version = {
    ...content,
    subject,
    version: required(integerIn, fields, 'version'),
    id: required(integerIn, fields, 'id'),
    guid: /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/.test(guid) ? guid : guidOf(content),
    deleted: flagIn(fields, 'deleted') ?? false
  }
  const { id, version } = imported
  const [owner] = state.withId(contextOf(subject), id)
  if (owner !== undefined && guidOf(owner) !== guidOf(content))
    throw new Error(`id ${id} belongs to another schema here, in subject ${owner.subject}`)
  const taken = state.at(imported)
  if (taken !== undefined && taken.id !== id) throw new Error(`version ${version} has id ${taken.id} here, not ${id}`)
  return taken?.deleted === imported.deleted ? undefined : versionEntry(imported)
}
