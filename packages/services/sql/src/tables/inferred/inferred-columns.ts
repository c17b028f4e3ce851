import type { Column } from '../../engine/database.ts'
import { contains, type Member, scalar, type SqlType, typeText } from '../../engine/types.ts'
import { textColumns, VALUE_COLUMN, type ValueColumns, withUniqueNames } from '../columns.ts'
import type { FieldMapping, TableDefinition } from '../table.ts'
import type { Inference, Profile } from './inference.ts'
import { kindOf, presentIn, settle } from './kinds.ts'
import { isWideDecimal, numberTypeOf } from './numbers.ts'
import { fieldsOf, merged } from './profile.ts'

const COLUMNS_MAX = 1000

/** Settles the kinds in the profile, which therefore must not belong to another table. */
export function inferredColumns(inference: Inference): ValueColumns {
  const { profile, fractions, dropsNanos, nullTypes = {} } = inference
  const lacksFields = keepFrequentFields(profile) || inference.lacksFields
  const inferred = { ...inference, profile: settle(profile), lacksFields }
  if ((profile.kind ?? 'text') === 'text') return { ...textColumns, inferred }
  const fields: FieldMapping[] = []

  function memberOf(field: string, own: Profile, path: readonly string[]): Member {
    const name = path.at(-1)!
    const { type, guess } = typeOf(own, path)
    if (name !== field || guess) fields.push({ path, names: [field], ...(guess && { guess }) })
    return { name, type }
  }

  function typeOf(own: Profile, path: readonly string[]): { type: SqlType; guess?: FieldMapping['guess'] } {
    const { number = 0, nanos = 0, distant = 0 } = own.counts
    const kind = kindOf(own)
    if (kind === undefined) {
      const name = path.at(-1)!.toLowerCase()
      return { type: scalar(Object.hasOwn(nullTypes, name) ? nullTypes[name]! : 'JSON'), guess: 'no-value' }
    }
    if (kind === 'number') return { type: scalar(numberTypeOf(own.numbers!, number, fractions)) }
    if (kind === 'time' && nanos === 0) return { type: scalar('TIMESTAMP'), guess: 'no-nanos' }
    if (kind === 'time' && (dropsNanos || distant > nanos)) return { type: scalar('TIMESTAMP'), guess: 'drops-nanos' }
    if (kind === 'array') {
      const { type: element, guess } = typeOf(own.items!, path)
      return { type: { kind: 'list', element }, guess }
    }
    if (kind !== 'object') return { type: scalar(plainTypes[kind]) }
    if (own.values !== undefined) {
      const { type: value, guess } = typeOf(own.values, path)
      return { type: { kind: 'map', key: scalar('VARCHAR'), value }, guess }
    }
    const named = withUniqueNames(
      fieldsOf(own).map(([name, field]) => ({ name, field })),
      path.length === 0
    )
    const members = named.map(({ item, name }) => memberOf(item.name, item.field, [...path, name]))
    return members.length > 0 ? { type: { kind: 'struct', members } } : { type: scalar('JSON'), guess: 'no-members' }
  }

  const row = profile.kind === 'object' && fieldsOf(profile).length > 0 ? typeOf(profile, []).type : undefined
  const members = row?.kind === 'struct' ? row.members : [memberOf(VALUE_COLUMN, profile, [VALUE_COLUMN])]
  return {
    columns: members.map(columnOf),
    ...(row?.kind !== 'struct' && { wholeValue: 'json' }),
    ...(fields.length > 0 && { fields }),
    inferred
  }
}

const plainTypes = { boolean: 'BOOLEAN', string: 'VARCHAR', time: 'TIMESTAMP_NS', mixed: 'JSON', text: 'VARCHAR' }

const columnOf = ({ name, type }: Member): Column => ({
  name,
  type: typeText(type),
  ...(contains(type, isWideDecimal) && { isTrimmed: true })
})

/** Fields that have a column keep it. Returns whether any field was left out. */
function keepFrequentFields(profile: Profile): boolean {
  const all = Object.entries(profile.fields ?? {})
  if (all.length <= COLUMNS_MAX) return false
  const rankOf = (field: Profile): number => (field.kind === undefined ? presentIn(field) : Number.MAX_SAFE_INTEGER)
  const kept = new Set(all.toSorted(([, a], [, b]) => rankOf(b) - rankOf(a)).slice(0, COLUMNS_MAX))
  profile.fields = Object.fromEntries(all.filter((entry) => kept.has(entry)))
  return true
}

/** Derives the columns of a table again. A table whose columns are not inferred stays as it is. */
export function reinferred(table: TableDefinition, change: (inference: Inference) => Inference): TableDefinition {
  if (table.inferred === undefined) return table
  const { wholeValue: _wholeValue, fields: _fields, ...rest } = table
  return { ...rest, ...inferredColumns(change(structuredClone(table.inferred))) }
}

/** Returns the table with room for the values in `found`. Values of the wrong kind change nothing. */
export const widened = (table: TableDefinition, found: Profile): TableDefinition =>
  reinferred(table, (inference) => ({ ...inference, profile: merged(inference.profile, found) }))
