import { groupBy } from '@gregor/base'
import { EnvelopeReader, isJsonObject, type Json, RecordError, type Schema } from '@gregor/data'
import { withSchemaMember } from './column-schema.ts'
import { columnsOf, type ValueColumns } from './columns.ts'
import type { Profile } from './inferred/inference.ts'
import { inferredColumns } from './inferred/inferred-columns.ts'
import { MAJORITY, presentIn } from './inferred/kinds.ts'
import { addRecord, emptyProfile, fieldOf, jsonIn, mergeInto } from './inferred/profile.ts'
import type { NanoFields } from './nano-fields.ts'
import { mappingOf } from './table.ts'

/** Derives the columns from the values of some records. */
export function inferColumns(values: readonly Buffer[]): ValueColumns {
  const parsed = values.map(jsonIn)
  const objects = parsed.filter((json) => isJsonObject(json))
  const carried = connectSchemasOf(objects)
  if (carried.length > 0 && carried.length >= objects.length * MAJORITY) return columnsOfMost(carried, 'connect')
  const profile = emptyProfile()
  for (const json of parsed) addRecord(profile, json)
  // The rows before the deletes show at least the columns of the key.
  const deletes = deletesIn(profile)
  if (deletes) mergeInto(fieldOf(deletes, 'after')!, fieldOf(deletes, 'before') ?? emptyProfile(), 1)
  return inferredColumns({ profile })
}

/** If the values are change events none of which has a row, returns the profile of the events. */
function deletesIn(profile: Profile): Profile | undefined {
  const event = (fieldOf(profile, 'schema') && fieldOf(profile, 'payload')) ?? profile
  const after = fieldOf(event, 'after')
  return fieldOf(event, 'op') && after && presentIn(after) === 0 ? event : undefined
}

/**
 * Returns the schema of each object that carries a Kafka Connect schema beside its payload. The payload alone would show
 * a date as an integer, and a decimal as a string.
 */
function connectSchemasOf(objects: readonly ReadonlyMap<string, Json>[]): Schema[] {
  const envelopes = new EnvelopeReader({ onMismatch() {} })
  return objects.flatMap((object) => {
    const schema = object.size === 2 && object.has('payload') ? object.get('schema') : null
    try {
      return isJsonObject(schema) && schema.has('optional') ? withSchemaMember(envelopes.compile(schema).schema) : []
    } catch (error) {
      if (!(error instanceof RecordError)) throw error
      return []
    }
  })
}

/**
 * Returns the columns for records that have these schemas, one for each record. A field whose schemas disagree becomes
 * JSON. A rare schema is left out if it would do that to a field of the others, so only its own records are bad.
 */
export function columnsOfMost(
  schemas: readonly Schema[],
  source: NonNullable<ValueColumns['schemas']>,
  nanoFields?: NanoFields
): ValueColumns {
  const groups = [...groupBy(schemas, (schema) => schema)]
  const [usual] = groups.reduce((most, group) => (group[1].length > most[1].length ? group : most))
  const jsonFieldsOf = (...versions: Schema[]): number =>
    columnsOf(versions, source).columns.flatMap(({ type }) => type.match(/\bJSON\b(?!")/g) ?? []).length
  // Both records of Kafka Connect's JSON have the column `schema`.
  const shared = source === 'connect' ? 1 : 0
  const isForeign = (schema: Schema, count: number): boolean =>
    schema !== usual &&
    count <= schemas.length * (1 - MAJORITY) &&
    (jsonFieldsOf(usual, schema) > jsonFieldsOf(usual) + jsonFieldsOf(schema) - shared ||
      columnsOf([usual, schema], source).wholeValue !== columnsOf([usual], source).wholeValue)
  const kept = groups.filter(([schema, { length }]) => !isForeign(schema, length)).map(([schema]) => schema)
  const merged = columnsOf(kept, source, nanoFields)
  const newest = kept.at(-1)!
  const areVersions = kept.length > 1 && kept.every(({ name }) => name === newest.name)
  return areVersions ? withDefaultsOf(merged, columnsOf([newest], source, nanoFields)) : merged
}

/** Merging drops the defaults. An older record must have the same values whether or not it is in the sample. */
function withDefaultsOf(merged: ValueColumns, newest: ValueColumns): ValueColumns {
  const defaults = (newest.fields ?? []).flatMap(({ path, names, default: json }) =>
    json === undefined ? [] : { path, names, ...mappingOf(merged, path), default: json }
  )
  const others = (merged.fields ?? []).filter(({ path }) => mappingOf({ fields: defaults }, path) === undefined)
  return defaults.length === 0 ? merged : { ...merged, fields: [...others, ...defaults] }
}
