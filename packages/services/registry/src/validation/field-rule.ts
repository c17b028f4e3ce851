import type { SchemaTag } from '@gregor/data'
import { unaliased } from '../core/queries.ts'
import type { Version } from '../core/schema.ts'
import { contextOf, defaultContext } from '../core/subject.ts'
import type { Registry } from '../registry.ts'
import { Claim, type Field } from './claims.ts'

/** Returns the problem with a record's schema reference, or undefined if there is none. */
export type FieldValidator = (claim: Claim) => string | undefined

export interface FieldRule {
  readonly topic: string
  readonly field: Field
  /** The Java class name of the subject name strategy. */
  readonly strategy: string
}

/** Returns a validator for keys or values that refer to the schema `tag`. It uses the local copy of the registry. */
export async function validatorOf(
  { store, comparer }: Registry,
  rule: FieldRule,
  tag: SchemaTag | undefined
): Promise<FieldValidator> {
  const { topic, field, strategy } = rule
  if (tag === undefined)
    return () =>
      `it has no schema id, but topic ${topic} requires one; write it with a serializer that uses the schema registry`
  const { state } = store.reader
  const name = 'id' in tag ? `id ${tag.id}` : `GUID ${tag.guid}`
  // This runs for every batch, and thousands of subjects may share a schema, so it searches only the subject's versions.
  const hasTag = ({ subject, id, guid }: Version): boolean =>
    'id' in tag ? id === tag.id && contextOf(subject) === defaultContext : guid === tag.guid
  const registered = new Map<string, boolean>()
  const problemWith = (subject: string): string | undefined => {
    if (!registered.has(subject)) registered.set(subject, state.versionsOf(unaliased(state, subject)).some(hasTag))
    return registered.get(subject) === true ? undefined : `${name} is not registered for ${subject}`
  }
  if (strategy.endsWith('.TopicNameStrategy')) {
    const problem = problemWith(`${topic}-${field}`)
    return () => problem
  }
  const schema = state.firstTagged(tag)
  if (schema === undefined) return () => `${name} is not registered`
  const facts = await comparer.factsOf(state, schema)
  const prefix = strategy.endsWith('.TopicRecordNameStrategy') ? `${topic}-` : ''
  return (claim) => {
    const record =
      schema.schemaType === 'PROTOBUF' ? facts?.messageNames.get(claim.messageIndexes ?? '') : facts?.recordName
    if (record !== undefined) return problemWith(prefix + record)
    return `${name} does not define a record name, which confluent.${field}.subject.name.strategy requires`
  }
}

/** Returns why a topic would refuse a key or a value that begins with these bytes. */
export async function problemOfField(registry: Registry, rule: FieldRule, head: Buffer): Promise<string | undefined> {
  const claim = new Claim(head, undefined)
  if (claim.tag !== undefined) await registry.store.reader.catchUp()
  return (await validatorOf(registry, rule, claim.tag))(claim)
}
