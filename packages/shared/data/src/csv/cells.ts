import { err, ok, type Result } from '@gregor/base'
import { jsonOf } from '../json/form.ts'
import { parseJson } from '../json/parse.ts'
import { malformed, type TextProblem } from '../text/problem.ts'
import { decimalOfText, rescaled } from '../types/decimal.ts'
import { int64Value, isTime, logicalOf } from '../types/logical.ts'
import type { Schema, Value } from '../types/schema.ts'
import type { Column } from './columns.ts'
import type { NumberReader } from './numbers.ts'
import type { Row } from './rows.ts'
import { type DateNotation, timeOf } from './times.ts'

/** How one file writes numbers and dates. */
export interface Notation extends DateNotation {
  readonly numbers: NumberReader
}

/** The message of a problem completes the sentence "The cell …". */
type Read<Cell> = (cell: string) => Result<Cell, TextProblem>

/** Returns the function that converts the cells of a column. */
type CellReader<Cell> = (column: Column, notation: Notation) => Read<Cell>

/** Returns a function that converts the given columns of a row. The missing cells of a short row are empty. */
export function rowReader<Cell>(
  columns: readonly Column[],
  cellReader: CellReader<Cell>,
  notation: Notation
): (row: Row) => Result<Cell[], TextProblem> {
  const readers = columns.map((column) => ({ ...column, read: cellReader(column, notation) }))
  return ({ line, cells }) => {
    const converted: Cell[] = []
    for (const { index, title, read } of readers) {
      const text = cells[index] ?? ''
      const cell = read(text)
      if (!cell.ok) {
        const shown = text === '' ? 'the cell' : JSON.stringify(text.slice(0, 60))
        return err({
          ...cell.error,
          message: `line ${line}, column ${JSON.stringify(title)}: ${shown} ${cell.error.message}`
        })
      }
      converted.push(cell.value)
    }
    return ok(converted)
  }
}

const fail = (message: string) => err(malformed(message))

function branchesOf(schema: Schema): readonly Schema[] {
  // Where anything is allowed, a cell is a JSON object or array if it looks like one, and otherwise text.
  if (schema.logical?.kind === 'json') return [{ type: 'array', optional: false, items: schema }, schema]
  return schema.type === 'struct' && schema.isUnion
    ? schema.fields.flatMap((field) => branchesOf(field.schema))
    : [schema]
}

function kindOf(schema: Schema): 'text' | 'boolean' | 'integer' | 'number' | 'time' | 'structure' {
  const logical = logicalOf(schema)
  if (schema.type === 'string') return 'text'
  if (isTime(logical)) return 'time'
  if (logical?.kind === 'decimal' || schema.type.startsWith('float')) return 'number'
  if (schema.type.startsWith('int')) return 'integer'
  if (schema.type === 'bytes') return 'text'
  return schema.type === 'boolean' ? 'boolean' : 'structure'
}

/** Whether the column has only numbers, so that its cells show the file's decimal mark. */
export function hasNumbers({ schema }: Column): boolean {
  const kinds = schema === null ? [] : branchesOf(schema).map(kindOf)
  return !kinds.includes('text') && (kinds.includes('number') || kinds.includes('integer'))
}

function booleanOf(cell: string): Result<boolean, TextProblem> {
  if (/^(?:true|yes|1)$/i.test(cell)) return ok(true)
  return /^(?:false|no|0)$/i.test(cell) ? ok(false) : fail('is not true or false')
}

function integerOf(cell: string, numbers: NumberReader): Result<string, TextProblem> {
  const number = numbers.read(cell)
  if (!number.ok || !/[.e]/i.test(number.value)) return number
  if (/e/i.test(number.value))
    return fail('has an exponent, so the spreadsheet may have dropped digits; format the column as a whole number')
  const whole = number.value.replace(/\.0+$/, '')
  return whole.includes('.') ? fail('is not a whole number') : ok(whole)
}

function structureOf(cell: string): Result<string, TextProblem> {
  return /^\s*[{[]|^null$/.test(cell) && parseJson(cell).ok ? ok(cell) : fail('is not a JSON object or array')
}

const then =
  <From, To>(read: Read<From>, convert: (from: From) => Result<To, TextProblem>): Read<To> =>
  (cell) => {
    const from = read(cell.trim())
    return from.ok ? convert(from.value) : from
  }

/** Reads a cell as a value of its column's type, which must not be a structure. An empty cell is null unless it is text. */
export const asValue: CellReader<Value> = ({ schema }, notation) => {
  if (schema === null || kindOf(schema) === 'text') return ok
  const read = valueReader(schema, notation)
  return (cell) => (cell === '' ? ok(null) : read(cell))
}

function valueReader(schema: Schema, notation: Notation): Read<Value> {
  const [logical, { numbers }] = [logicalOf(schema), notation]
  if (isTime(logical))
    return then(
      (cell) => timeOf(cell, logical, notation),
      (count) => ok(logical.write(count))
    )
  if (schema.type === 'boolean') return then(booleanOf, ok)
  if (kindOf(schema) === 'integer')
    return then(
      (cell) => integerOf(cell, numbers),
      (text): Result<Value, TextProblem> => {
        if (text.length < 16) return ok(Number(text) || 0)
        const integer = BigInt(text)
        return integer === BigInt.asIntN(64, integer)
          ? ok(int64Value(integer))
          : fail('does not fit in 64 bits; use a decimal type')
      }
    )
  return then(
    (cell) => numbers.read(cell),
    (text): Result<Value, TextProblem> => {
      if (logical?.kind !== 'decimal')
        return Number.isFinite(Number(text)) ? ok(Number(text)) : fail('is too large for a double')
      const written = decimalOfText(text)
      const decimal = written && rescaled(written, logical.scale)
      return decimal ? ok(logical.write(decimal)) : fail(`has more than ${logical.scale} decimal places`)
    }
  )
}

/**
 * Reads a cell as JSON for a schema's encoder, or as undefined if its field is to be omitted. A number keeps all its
 * digits, so that the encoder can refuse one that it would round.
 */
export const asJson: CellReader<string | undefined> = ({ schema, isNullable, isOmittable }, notation) => {
  if (schema === null) return (cell) => ok(JSON.stringify(cell))
  const branches = branchesOf(schema)
  const allowsText = branches.some((branch) => kindOf(branch) === 'text')
  const readers = branches.filter((branch) => kindOf(branch) !== 'text').map((branch) => jsonReader(branch, notation))
  return (cell) => {
    if (cell === '') {
      if (isNullable || isOmittable) return ok(isNullable ? 'null' : undefined)
      return allowsText ? ok('""') : fail('is empty, but the schema requires a value')
    }
    let failure
    for (const read of readers) {
      const json = read(cell)
      // If the type also allows text, keep the cell as text when conversion would change its spelling, as with 007.
      if (json.ok && (!allowsText || (json.value === cell && cell !== 'null'))) return json
      failure ??= json
    }
    return allowsText ? ok(JSON.stringify(cell)) : (failure ?? fail('must be empty'))
  }
}

function jsonReader(schema: Schema, notation: Notation): Read<string> {
  const kind = kindOf(schema)
  if (kind === 'structure') return structureOf
  if (kind === 'integer') return (cell) => integerOf(cell.trim(), notation.numbers)
  const read: Read<string> =
    kind === 'number'
      ? (cell) => notation.numbers.read(cell.trim())
      : then(valueReader(schema, notation), (value) => ok(jsonOf(schema.type.startsWith('int') ? null : schema, value)))
  // Protobuf stores dates and decimals in messages, which can also be written out.
  return schema.type === 'struct' ? (cell) => (cell.startsWith('{') ? structureOf(cell) : read(cell)) : read
}
