import { malformed, UnreadableText } from '../text/problem.ts'
import { logicalOf } from '../types/logical.ts'
import type { Field, Schema, StructSchema } from '../types/schema.ts'
import type { Layout } from './layout.ts'

export interface Column {
  readonly index: number
  /** The name in the header. */
  readonly title: string
  /** Undefined if the cell is the whole value. */
  readonly field: string | undefined
  /** Without a schema, a cell stays text. Guessing would turn the postal code 01234 into the number 1234. */
  readonly schema: Schema | null
  readonly isNullable: boolean
  readonly isOmittable: boolean
}

type Titled = Pick<Column, 'index' | 'title'>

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
  const wanted = loose(name)
  const similar = items.filter((item) => namesOf(item).some((other) => loose(other) === wanted))
  return similar.length === 1 ? similar[0] : similar.find((item) => namesOf(item)[0] === name)
}

/** Returns undefined if the schema describes a single value. */
function structOf(schema: Schema | null): Pick<StructSchema, 'fields' | 'isOpen'> | undefined {
  const kind = schema && logicalOf(schema)?.kind
  if (schema === null || kind === 'json') return { fields: [], isOpen: true }
  return schema.type === 'struct' && !schema.isUnion && kind === undefined ? schema : undefined
}

export const fieldNamed = (name: string, schema: Schema | null): Field | undefined =>
  matching(name, structOf(schema)?.fields ?? [], (field) => [field.name, ...(field.aliases ?? [])])

const quoted = (names: readonly string[]): string => names.map((name) => JSON.stringify(name)).join(', ')
const sourceOf = ({ header, headerLine }: Layout): string =>
  header ? `the header in line ${headerLine}` : 'the list of columns'

export const titlesOf = ({ names }: Layout): Titled[] =>
  names.map((title, index) => ({ title, index })).filter(({ title }) => title !== '')

export function columnNamed(name: string, layout: Layout): Titled {
  const all = titlesOf(layout)
  const found = matching(name, all, ({ title }) => [title])
  if (found !== undefined) return found
  throw new UnreadableText(
    malformed(`${sourceOf(layout)} has no column ${quoted([name])}; it has ${quoted(all.map(({ title }) => title))}`)
  )
}

const asWhole = (column: Titled, schema: Schema | null): Column => ({
  ...column,
  field: undefined,
  schema,
  isNullable: schema?.optional === true && schema.logical?.kind !== 'json',
  isOmittable: false
})

const asField = (column: Titled, field: Field): Column => ({
  ...asWhole(column, field.schema),
  field: field.name,
  isOmittable: field.default !== undefined,
  // Protobuf has no null.
  ...(field.number !== undefined && { isNullable: false })
})

/** Maps columns to the fields of a schema. Throws rather than drop a column. */
export function valueColumns(titles: readonly Titled[], schema: Schema | null, layout: Layout): Column[] {
  const struct = structOf(schema?.type === 'map' && titles.length > 1 ? null : schema)
  const header = sourceOf(layout)
  if (struct === undefined) {
    if (titles.length === 1) return [asWhole(titles[0]!, schema)]
    throw new UnreadableText(
      malformed(`the schema describes a single value, but ${header} has ${titles.length} value columns`)
    )
  }
  const names = new Set<string>()
  const columns = titles.map((titled) => {
    const field = fieldNamed(titled.title, schema)
    if (field === undefined && !struct.isOpen) {
      const message = `${header} has the column ${quoted([titled.title])}, but the schema has only ${quoted(struct.fields.map(({ name }) => name))}`
      throw new UnreadableText({ reason: 'unknown-column', message })
    }
    const name = field?.name ?? titled.title
    if (names.has(name))
      throw new UnreadableText({ reason: 'column-name', message: `${header} has the column ${quoted([name])} twice` })
    names.add(name)
    return field === undefined ? { ...asWhole(titled, null), field: name } : asField(titled, field)
  })
  const missing = struct.fields.filter((field) => field.default === undefined && !names.has(field.name))
  if (missing.length === 0) return columns
  throw new UnreadableText(
    malformed(`${header} has no column for ${quoted(missing.map(({ name }) => name))}, which the schema requires`)
  )
}

/** If the key's schema is a struct, the column maps to the field with the same name, or else to the only field. */
export function keyColumn(titled: Titled, schema: Schema | null): Column {
  const fields = structOf(schema)?.fields
  const field = fieldNamed(titled.title, schema) ?? (fields?.length === 1 ? fields[0] : undefined)
  return field === undefined ? asWhole(titled, schema) : asField(titled, field)
}
