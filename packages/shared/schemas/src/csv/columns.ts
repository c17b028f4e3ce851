import type { FieldOutline, ValueOutline } from '../value-outline.ts'
import { CsvProblem } from './problem.ts'
import { type CellType, textType } from './cells.ts'
import type { Layout } from './layout.ts'

export interface ColumnOptions {
  readonly keyColumn?: string
  readonly ignoreColumn?: readonly string[]
  readonly outlines: { readonly key?: ValueOutline; readonly value?: ValueOutline }
}

export interface Column extends CellType {
  readonly index: number
  /** The name in the header. */
  readonly title: string
  /** The name in the JSON object. Undefined if the cell is the whole key or value. */
  readonly field: string | undefined
}

export interface Columns {
  readonly key: Column | undefined
  readonly value: readonly Column[]
}

/** Normalizes a name for loose matching, because people write `Order ID` for the field `order_id`. */
const loose = (name: string): string =>
  name
    .normalize('NFKC')
    .toLowerCase()
    .replaceAll(/[\s_-]/g, '')

/** An exact match takes precedence. A loose match must be unique. */
function matching<Item>(
  name: string,
  items: readonly Item[],
  namesOf: (item: Item) => readonly string[]
): Item | undefined {
  const similar = items.filter((item) => namesOf(item).some((other) => loose(other) === loose(name)))
  return similar.length === 1 ? similar[0] : similar.find((item) => namesOf(item)[0] === name)
}

export const fieldNamed = (name: string, outline: ValueOutline | undefined): FieldOutline | undefined =>
  matching(name, outline?.fields ?? [], (field) => [field.name, ...field.aliases])

const quoted = (names: readonly string[]): string => names.map((name) => JSON.stringify(name)).join(', ')

/**
 * Maps each column to the key, the value or a field. Throws rather than drop a column that the user did not exclude.
 */
export function columnsOf({ names, headerLine }: Layout, options: ColumnOptions): Columns {
  const { keyColumn, ignoreColumn = [], outlines } = options
  const header = headerLine === 0 ? '<columns>' : `the header in line ${headerLine}`
  const all = names.map((title, index) => ({ title, index })).filter(({ title }) => title !== '')
  const named = (name: string) => {
    const found = matching(name, all, ({ title }) => [title])
    if (found !== undefined) return found
    throw new CsvProblem(`${header} has no column ${quoted([name])}; it has ${quoted(all.map(({ title }) => title))}`)
  }
  const key = keyColumn === undefined ? undefined : named(keyColumn)
  const ignored = new Set(ignoreColumn.map((name) => named(name).title))
  const outline = outlines.value
  const isKeyOnly = (column: (typeof all)[number]): boolean =>
    column === key && outline !== undefined && fieldNamed(column.title, outline) === undefined
  const used = all.filter((column) => !ignored.has(column.title) && !isKeyOnly(column))
  const value = valueColumns(used, outline, header)
  const repeated = value.find((column, at) => value.findIndex(({ field }) => field === column.field) < at)
  if (repeated !== undefined) throw new CsvProblem(`${header} has the column ${quoted([repeated.field!])} twice`)
  return { key: key && keyOf(key, outlines.key), value }
}

type Named = Pick<Column, 'index' | 'title'>

function valueColumns(columns: readonly Named[], outline: ValueOutline | undefined, header: string): Column[] {
  if (outline === undefined) return columns.map((column) => ({ ...column, ...textType, field: column.title }))
  const { fields, kinds, allowsOtherFields } = outline
  if (fields === undefined) {
    if (columns.length === 1) return [{ ...columns[0]!, kinds, isOptional: false, field: undefined }]
    throw new CsvProblem(`the schema describes a single value, but ${header} has ${columns.length} value columns`)
  }
  const typed = columns.map((column): Column => {
    const field = fieldNamed(column.title, outline)
    if (field !== undefined) return { ...column, kinds: field.kinds, isOptional: field.isOptional, field: field.name }
    if (allowsOtherFields) return { ...column, ...textType, field: column.title }
    throw new CsvProblem(
      `${header} has the column ${quoted([column.title])}, but the schema has only ${quoted(fields.map(({ name }) => name))}; rename the column, or omit it with <ignoreColumn>`
    )
  })
  const missing = fields.filter(({ name, isOptional }) => !isOptional && !typed.some(({ field }) => field === name))
  if (missing.length === 0) return typed
  throw new CsvProblem(
    `${header} has no column for ${quoted(missing.map(({ name }) => name))}, which the schema requires`
  )
}

/**
 * If the key's schema is a record, the column maps to the field with the same name, or else to the record's only field.
 */
function keyOf(column: Named, outline: ValueOutline | undefined): Column {
  const field = fieldNamed(column.title, outline) ?? (outline?.fields?.length === 1 ? outline.fields[0] : undefined)
  return { ...column, kinds: (field ?? outline ?? textType).kinds, isOptional: false, field: field?.name }
}
