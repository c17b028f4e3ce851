import type { Value } from '@gregor/data'
import type { VectorData } from '../../engine/chunk.ts'
import type { Member, SqlType } from '../../engine/types.ts'
import { absent } from '../column-schema.ts'
import type { Findings } from '../inferred/findings.ts'
import { mappingOf, type TableDefinition } from '../table.ts'
import { type ColumnPlace, ColumnReader } from './column-reader.ts'
import { guessCheckOf } from './guess-checks.ts'
import { CLOSE_ARRAY, CLOSE_OBJECT, JsonCursor, OPEN_ARRAY, OPEN_OBJECT } from './json-cursor.ts'
import { scalarReader } from './scalar-readers.ts'
import { StringVector, Vector } from './vector.ts'

const LIST_ENTRY_BYTES = 16

interface ReaderOptions {
  readonly table: TableDefinition
  readonly isKept: (column: string) => boolean
  readonly findings?: Findings | undefined
}

export function readerFor(type: SqlType, path: readonly string[], options: ReaderOptions): ColumnReader {
  if (type.kind === 'struct') return new StructReader(type.members, path, options)
  const place = { name: path.join('.'), isKept: options.isKept(path[0]!) }
  if (type.kind === 'scalar') {
    const { table } = options
    const isGuess = table.inferred ?? table.columns.some(({ name, isTrimmed }) => isTrimmed && name === path[0])
    const check = isGuess ? guessCheckOf(type.name, mappingOf(table, path)?.guess, place.isKept) : undefined
    return scalarReader({ ...place, type: type.name, check })
  }
  if (type.kind === 'list')
    return new ListReader({ ...place, type: 'an array' }, readerFor(type.element, path, options))
  return new ListReader({ ...place, type: 'an object' }, readerFor(type.value, path, options), new StringVector())
}

/** Reads an array as a list. With `keys`, it reads an object as a map, which DuckDB stores as a list of entries. */
class ListReader extends ColumnReader {
  readonly #elements: ColumnReader
  readonly #keys: StringVector | undefined
  #count = 0

  constructor(place: ColumnPlace, elements: ColumnReader, keys?: StringVector) {
    super(place, new Vector(LIST_ENTRY_BYTES))
    this.#elements = elements
    this.#keys = keys
  }

  protected convert(cursor: JsonCursor, first: number, row: number): boolean {
    const keys = this.#keys
    if (first !== (keys ? OPEN_OBJECT : OPEN_ARRAY)) return false
    const close = keys ? CLOSE_OBJECT : CLOSE_ARRAY
    const start = this.#count
    for (let hasItem = cursor.enter(close); hasItem; hasItem = cursor.hasNext(close)) {
      const index = this.#add(keys && cursor.text())
      if (keys) cursor.colon()
      this.#elements.read(cursor, index)
    }
    this.#end(row, start)
    return true
  }

  protected store(value: Value, row: number): void {
    const start = this.#count
    if (this.#keys) for (const [key, item] of value as Map<string, Value>) this.#elements.write(item, this.#add(key))
    else for (const item of value as Value[]) this.#elements.write(item, this.#add(undefined))
    this.#end(row, start)
  }

  /** Returns the index of the new element. */
  #add(key: string | undefined): number {
    const index = this.#count++
    this.#elements.reserve(index)
    this.#keys?.reserve(index)
    this.#keys?.setText(index, key!)
    return index
  }

  #end(row: number, start: number): void {
    this.vector.setInt64(row * LIST_ENTRY_BYTES, start)
    this.vector.setInt64(row * LIST_ENTRY_BYTES + 8, this.#count - start)
    this.vector.setValid(row)
  }

  override take(count: number): VectorData {
    const values = this.#elements.take(this.#count)
    const keys = this.#keys?.take(this.#count)
    this.#count = 0
    const elements = keys && { ...keys, data: new ArrayBuffer(0), heap: new ArrayBuffer(0), members: [keys, values] }
    return { ...super.take(count), elements: elements ?? values }
  }
}

interface Field {
  /** The field name in quotes, as most producers write it. */
  readonly token: Uint8Array
  /** Undefined for a field that has no column. */
  readonly reader: ColumnReader | undefined
  readonly default: Buffer | undefined
  /** Whether the field has no column, but the query needs one. */
  isLacking: boolean
  /** The field that followed this one in the previous object. Comparing its token is much faster than a lookup. */
  next: Field | undefined
  /** The number of the last object that had this field. */
  seenIn: number
  /** The field of a declared column whose name differs from this one only in case. */
  variantOf: Field | undefined
  /** The number of the last object that had such a variant of this field, and the position of the variant's value. */
  variantIn: number
  variantAt: number
}

const UNKNOWN_FIELDS_MAX = 1000

const fieldOf = (name: string, reader?: ColumnReader, fallback?: string): Field => ({
  token: Buffer.from(JSON.stringify(name)),
  reader,
  default: fallback === undefined ? undefined : Buffer.from(fallback),
  isLacking: false,
  next: undefined,
  seenIn: 0,
  variantOf: undefined,
  variantIn: 0,
  variantAt: 0
})

/** A variant is only noted, because a field with the exact name may still follow. */
function skip(cursor: JsonCursor, { variantOf }: Field, object: number): void {
  if (variantOf !== undefined) {
    variantOf.variantIn = object
    variantOf.variantAt = cursor.at
  }
  cursor.skipValue()
}

function readVariant(cursor: JsonCursor, field: Field, row: number): void {
  const { at } = cursor
  cursor.at = field.variantAt
  field.reader!.read(cursor, row)
  field.seenIn = field.variantIn
  cursor.at = at
}

/** Reads an object. With an empty path, the members are the columns of the table. */
class StructReader extends ColumnReader {
  readonly members: readonly ColumnReader[]
  readonly #memberFields: readonly Field[]
  readonly #fields = new Map<string, Field>()
  readonly #withDefault: readonly Field[]
  /** Empty unless the table is declared. Inference gives each spelling a column of its own. */
  readonly #byLowerCase = new Map<string, Field>()
  readonly #withVariant: Field[] = []
  readonly #start = fieldOf('')
  readonly #defaults = new JsonCursor()
  readonly #lacks: (name: string) => boolean
  #objects = 0

  constructor(members: readonly Member[], path: readonly string[], options: ReaderOptions) {
    super({ name: path.join('.') || 'the value', type: 'an object', isKept: true }, new Vector(0))
    const { findings, isKept } = options
    this.#lacks = (name) => findings !== undefined && (path.length === 0 ? findings.lacks(name) : isKept(path[0]!))
    const fields = members.map(({ name, type }) => {
      const own = [...path, name]
      const mapping = mappingOf(options.table, own)
      const names = mapping?.names ?? [name]
      const field = fieldOf(names[0]!, readerFor(type, own, options), mapping?.default)
      for (const [index, alias] of names.entries())
        if (index === 0 || !this.#fields.has(alias)) this.#fields.set(alias, field)
      if (options.table.isDeclared) this.#byLowerCase.set(name.toLowerCase(), field)
      return field
    })
    this.#memberFields = fields
    this.members = fields.map(({ reader }) => reader!)
    this.#withDefault = fields.filter((field) => field.default !== undefined)
  }

  protected convert(cursor: JsonCursor, first: number, row: number): boolean {
    if (first !== OPEN_OBJECT) return false
    const object = ++this.#objects
    let previous = this.#start
    for (let hasField = cursor.enter(CLOSE_OBJECT); hasField; hasField = cursor.hasNext(CLOSE_OBJECT)) {
      cursor.peek()
      let field = previous.next
      if (field === undefined || !cursor.accept(field.token)) field = previous.next = this.#lookUp(cursor.text())
      cursor.colon()
      // If a name is repeated, the last value wins.
      if (field.seenIn === object) field.reader?.setNull(row)
      field.seenIn = object
      if (field.reader === undefined) skip(cursor, field, object)
      else field.reader.read(cursor, row)
      if (field.isLacking) cursor.isMisfit = true
      previous = field
    }
    for (const field of this.#withVariant)
      if (field.variantIn === object && field.seenIn !== object) readVariant(cursor, field, row)
    for (const field of this.#withDefault) if (field.seenIn !== object) this.#readDefault(field, row)
    this.vector.setValid(row)
    return true
  }

  protected store(value: Value, row: number): void {
    for (const [index, field] of this.#memberFields.entries()) {
      const item = (value as Value[])[index]!
      if (item === absent) this.#readDefault(field, row)
      else field.reader!.write(item, row)
    }
    this.vector.setValid(row)
  }

  #readDefault({ default: json, reader }: Field, row: number): void {
    this.#defaults.reset(json!, 0, json!.length)
    reader!.read(this.#defaults, row)
  }

  #lookUp(name: string): Field {
    const known = this.#fields.get(name)
    if (known !== undefined) return known
    const field = fieldOf(name)
    field.isLacking = this.#lacks(name)
    field.variantOf = this.#byLowerCase.get(name.toLowerCase())
    if (field.variantOf && !this.#withVariant.includes(field.variantOf)) this.#withVariant.push(field.variantOf)
    if (this.#fields.size < this.members.length + UNKNOWN_FIELDS_MAX) this.#fields.set(name, field)
    return field
  }

  override reserve(row: number): void {
    super.reserve(row)
    for (const member of this.members) member.reserve(row)
  }

  override setNull(row: number): void {
    super.setNull(row)
    for (const member of this.members) member.setNull(row)
  }

  override take(count: number): VectorData {
    return { ...super.take(count), members: this.members.map((member) => member.take(count)) }
  }
}
