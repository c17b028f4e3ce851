import type { Settings } from '../config/settings.ts'
import type { Column, Database, Table } from '../database.ts'
import type { FactOf } from '../facts.ts'
import type { Change } from '../rows/changes.ts'
import { columnType } from '../rows/column-types.ts'
import { columnIndex } from '../rows/mapping.ts'
import type { Shape } from '../rows/shapes.ts'
import { foldName } from '../rows/table-names.ts'
import type { TableMemory } from '../table-memory.ts'
import type { Turns } from '../turns.ts'
import { Alterations } from './alterations.ts'
import { commonType, holds, isSameFamily, isSameType } from './column-changes.ts'

export interface Evolving {
  readonly database: Database
  readonly settings: Settings
  readonly table: Table
  readonly memory: TableMemory
}

/** How a table takes the rows of one shape. */
export interface Fit {
  readonly cleared: readonly string[]
  /** The NOT NULL columns that may be altered, each with the position of its field. */
  readonly required: Map<string, number>
}

/** Returns whether records of this shape are whole rows of a source table, with the types of its columns. */
export const isCopy = (shape: Shape, memory: TableMemory): boolean =>
  shape.fields.length > 0 &&
  shape.fields.every(({ schema }) => schema !== null) &&
  (shape.isEnvelope || memory.isRead(shape.topic))

/** Describes the fields that have a column. */
export function fieldsOf({ settings, table }: Evolving, { topic, fields }: Shape): FactOf<'column'>[] {
  return fields.flatMap(({ name, schema }) => {
    const column = table.columns[columnIndex(table.columns, foldName(name, settings))]
    if (column === undefined || column.isGenerated || schema === null) return []
    const type = columnType(settings.url.engine, schema, null, false)
    return { kind: 'column', topic, name: column.name, type } as const
  })
}

export const isRetyped = (memory: TableMemory, { topic, name, type }: FactOf<'column'>): boolean =>
  memory.all('column', topic).some((known) => known.name === name && known.type !== type)

/** Returns the columns that the topic has filled before, and for which this shape has no field. */
function droppedColumns(evolving: Evolving, shape: Shape): string[] {
  const { settings, memory, table } = evolving
  const columnOf = (field: string): string | undefined =>
    table.columns[columnIndex(table.columns, foldName(field, settings))]?.name
  const present = new Set([...shape.fields.map(({ name }) => name), ...shape.omitted].map(columnOf))
  const known = new Set(memory.all('column', shape.topic).map(({ name }) => name))
  return table.columns
    .filter(({ name, isGenerated }) => known.has(name) && !present.has(name) && !isGenerated)
    .map(({ name }) => name)
}

/** Returns the dropped columns that a row of this shape sets to NULL, because their old values would look current. */
export function clearedColumns(evolving: Evolving, shape: Shape, { columns }: Alterations): string[] {
  const isCleared = shape.isRow && shape.keyCount > 0 && isCopy(shape, evolving.memory)
  return isCleared ? droppedColumns(evolving, shape).filter((name) => columns.get(name)?.isRequired === false) : []
}

/**
 * Returns the retyped columns that hold text for now, each described as a column of the field's type. Their values are
 * written as they would be for such a column, so that they survive the later conversion.
 */
export function encodingsOf(evolving: Evolving, shape: Shape): Map<string, Column> {
  const { database, memory, table } = evolving
  const isText = (name: string): boolean =>
    table.columns.some((column) => column.name === name && /^(?:text|longtext|varchar)$/.test(column.type))
  const fields = fieldsOf(evolving, shape).filter((field) => isText(field.name) && isRetyped(memory, field))
  return new Map(fields.map(({ name, type }) => [name, { ...database.columnOfType(type), name }]))
}

/**
 * Alters the table so that it stores rows of this shape exactly. A type that the user chose for a column stays until
 * the type changes in the source.
 */
export async function followColumns(evolving: Evolving, shape: Shape): Promise<Fit & { readonly isAltered: boolean }> {
  const { database, settings, table, memory } = evolving
  const { engine } = database
  const fields = fieldsOf(evolving, shape)
  let alterations = await Alterations.of(database, table.name)
  let isAltered = false
  const alter = async (sql: string, cause: string): Promise<void> => {
    if (!settings.canEvolve) throw alterations.refusal(sql, cause)
    await alterations.run(sql, cause, memory)
    alterations = await Alterations.of(database, table.name)
    isAltered = true
  }
  for (const field of fields) {
    const { name, type } = field
    const current = alterations.columns.get(name)?.type
    if (current !== undefined && !holds(engine, current, type)) {
      // The database refuses an integer or a decimal that does not fit, but it rounds a float.
      const isOutgrown = isSameFamily(current, type) && (settings.canEvolve || /^(?:real|float)/.test(current))
      if (isOutgrown || isRetyped(memory, field))
        await alter(
          alterations.retype(name, commonType(engine, current, type)),
          `its column ${name} cannot store the source's ${type} values`
        )
    }
  }
  const isRequired = (name: string): boolean =>
    settings.canEvolve && alterations.columns.get(name)?.isRequired === true && !alterations.primaryKey.includes(name)
  for (const name of droppedColumns(evolving, shape).filter(isRequired))
    await alter(alterations.allowNull(name), `the source no longer has the column ${name}`)
  const required = shape.fields.flatMap(({ name: field }, index) => {
    const column = table.columns[columnIndex(table.columns, foldName(field, settings))]
    const isFollowed = index >= shape.keyCount && column?.isGenerated === false && memory.isRead(shape.topic)
    return isFollowed && isRequired(column.name) ? [[column.name, index] as const] : []
  })
  await memory.add(fields)
  return { isAltered, required: new Map(required), cleared: clearedColumns(evolving, shape, alterations) }
}

/** A schema need not say whether the source allows NULL, so a column keeps NOT NULL until a row has one. */
export async function followNulls(
  { database, table, memory }: Evolving,
  { shape, values, unavailable }: Change,
  { required }: Fit
): Promise<void> {
  for (const [name, index] of required) {
    if (values[index] !== null || unavailable?.includes(shape.fields[index]!.name)) continue
    const alterations = await Alterations.of(database, table.name)
    await alterations.run(alterations.allowNull(name), `the source has a NULL in ${name}`, memory)
    required.delete(name)
  }
}

/** Gives retyped columns the source's type. Every row of the table must have been written with one of these fields. */
export async function settleColumns(
  evolving: Evolving,
  fields: readonly FactOf<'column'>[],
  turns: Turns
): Promise<void> {
  const { database, settings, table, memory } = evolving
  if (!settings.canEvolve) return
  for (const field of fields) {
    const { topic, name, type } = field
    if (!isRetyped(memory, field) || fields.some((other) => other.name === name && other.type !== type)) continue
    const alterations = await Alterations.of(database, table.name)
    // MySQL would convert the characters of a bit string instead of its digits.
    if (database.engine === 'mysql' && type.startsWith('bit')) continue
    const known = (of: TableMemory) => of.all('column', topic).filter((one) => one.name === name)
    await turns.alone(async () => {
      // The tasks have met yet another type.
      if (known(await memory.reload()).length !== known(memory).length) return
      turns.version++
      if (!isSameType(alterations.columns.get(name)!.type, type))
        await alterations.run(alterations.retype(name, type), `the source's column ${name} has a new type`, memory)
      await memory.remove(known(memory).filter((one) => one.type !== type))
    })
  }
}
