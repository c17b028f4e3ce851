import type { ResolvedReference, SchemaSource } from '@gregor/schemas'
import { errors } from './errors.ts'
import { type Content, isLive, type Reference, type Version } from './schema.ts'
import type { RegistryState } from './state.ts'
import { contextOf, qualified } from './subject.ts'

/** A schema and its subject. The subject also determines the context of the schema's references. */
export type Placed = Content & { readonly subject: string }

/** Limits on a schema's direct and transitive references. */
const REFERENCES_MAX = 1000
const REFERENCED_MIB_MAX = 8

export function targetOf(state: RegistryState, from: string, { name, subject: named, version }: Reference): Version {
  const subject = qualified(named, contextOf(from))
  const target = version === -1 ? state.versionsOf(subject).findLast(isLive) : state.at({ subject, version })
  if (target !== undefined) return target
  throw errors.invalidSchema(
    `the reference "${name}" needs version ${version} of subject '${subject}', which does not exist. Register that version first.`
  )
}

/** Replaces "latest" in references with a version number, so that the meaning of an id never changes. */
export function pinnedReferences(state: RegistryState, { subject, references }: Placed): Reference[] {
  return references.map((reference) => ({ ...reference, version: targetOf(state, subject, reference).version }))
}

/** Returns a schema together with the texts of all its references. */
export function sourceOf(state: RegistryState, schema: Placed): SchemaSource {
  const references: ResolvedReference[] = []
  const seen = new Set<string>()
  let length = 0
  const visit = (from: Placed): void => {
    for (const reference of from.references) {
      if (seen.has(reference.name)) continue
      seen.add(reference.name)
      const target = targetOf(state, from.subject, reference)
      length += target.schema.length
      if (seen.size > REFERENCES_MAX || length > REFERENCED_MIB_MAX * 2 ** 20) {
        throw errors.tooLarge(
          `A schema can reference at most ${REFERENCES_MAX} other schemas, with a total size of ${REFERENCED_MIB_MAX} MiB.`
        )
      }
      visit(target)
      references.push({ name: reference.name, text: target.schema })
    }
  }
  visit(schema)
  return { type: schema.schemaType, text: schema.schema, references }
}

/** Returns a comparison key. Two schemas have the same key if they reference the same versions under the same names. */
export function referencesText({ subject: from, references }: Placed): string {
  const texts = references.map(({ name, subject, version }) =>
    JSON.stringify([name, qualified(subject, contextOf(from)), version])
  )
  return texts.sort().join()
}

export const idsOf = (versions: readonly Version[]): number[] =>
  [...new Set(versions.map(({ id }) => id))].sort((a, b) => a - b)
