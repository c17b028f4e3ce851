import { err, ok, type Result } from '@gregor/base'
import { jsonOf } from '../json/form.ts'
import { parseJson } from '../json/parse.ts'
import { malformed, type TextProblem, UnreadableText } from '../text/problem.ts'
import { decimalBytes } from '../types/decimal.ts'
import { isTime, logicalOf } from '../types/logical.ts'
import type { Schema, Value } from '../types/schema.ts'
import type { Column } from './columns.ts'
import type { NumberReader } from './numbers.ts'
import type { Row } from './rows.ts'
import { type DateNotation, timeOf } from './times.ts'

/** How one file writes numbers and dates. */
export interface Notation extends DateNotation {
  readonly numbers: NumberReader
  readonly sample: readonly Row[]
}

/** The message of a problem completes the sentence "The cell …". */
type Read<Cell> = (cell: string) => Result<Cell, TextProblem>

type CellReader<Cell> = (column: Column, notation: Notation) => Read<Cell>

/** Returns a function that converts the given columns of a row, or throws. The missing cells of a short row are empty. */
export function rowReader<Cell>(columns: readonly Column[], cellReader: CellReader<Cell>, notation: Notation) {
  const readers = columns.map((column) => ({ ...column, read: cellReader(column, notation) }))
  const numeric = columns.filter(hasNumbers)
  const learnFrom = ({ cells }: Row): void =>
    numeric.forEach(({ index }) => notation.numbers.learnFrom(cells[index] ?? ''))
  notation.sample.forEach(learnFrom)
  return (row: Row): Cell[] => {
    learnFrom(row)
    return readers.map(({ index, title, read }) => {
      const text = row.cells[index] ?? ''
      const cell = read(text)
      if (cell.ok) return cell.value
      const shown = text === '' ? 'the cell' : JSON.stringify(text.slice(0, 60))
      const message = `line ${row.line}, column ${JSON.stringify(title)}: ${shown} ${cell.error.message}`
      throw new UnreadableText({ ...cell.error, message })
    })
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
function hasNumbers({ schema }: Column): boolean {
  const kinds = schema === null ? [] : branchesOf(schema).map(kindOf)
  return !kinds.includes('text') && (kinds.includes('number') || kinds.includes('integer'))
}

/** Reads a cell that is neither empty nor text as JSON. A date or time is its count, unless it is stored as a struct. */
function jsonReader(schema: Schema, notation: Notation): Read<string> {
  const [kind, logical] = [kindOf(schema), logicalOf(schema)]
  return (cell) => {
    // Protobuf stores dates and decimals in messages, which can also be written out.
    if (kind === 'structure' || (schema.type === 'struct' && cell.startsWith('{')))
      return /^\s*[{[]/.test(cell) && parseJson(cell).ok ? ok(cell) : fail('is not a JSON object or array')
    const text = cell.trim()
    if (kind === 'boolean')
      return /^(?:true|yes|1|false|no|0)$/i.test(text) ? ok(String(/^[ty1]/i.test(text))) : fail('is not true or false')
    if (isTime(logical)) {
      const count = timeOf(text, logical, notation)
      return count.ok ? ok(jsonOf(schema.type === 'struct' ? schema : null, logical.write(count.value))) : count
    }
    const number = notation.numbers.read(text)
    if (!number.ok || kind === 'number' || !/[.e]/i.test(number.value)) return number
    if (/e/i.test(number.value))
      return fail('has an exponent, so the spreadsheet may have dropped digits; format the column as a whole number')
    return /\.0+$/.test(number.value) ? ok(number.value.split('.')[0]!) : fail('is not a whole number')
  }
}

/** Reads a cell as a value of one of Kafka Connect's scalar types. An empty cell is null unless it is text. */
export const asValue: CellReader<Value> = ({ schema }, notation) => {
  if (schema === null || kindOf(schema) === 'text') return ok
  const [read, logical] = [jsonReader(schema, notation), logicalOf(schema)]
  const valueOf: Read<Value> = (json) => {
    if (schema.type === 'boolean') return ok(json === 'true')
    if (logical?.kind === 'decimal') {
      const bytes = decimalBytes(json, logical.scale!)
      return bytes === undefined ? fail(`has more than ${logical.scale} decimal places`) : ok(bytes)
    }
    const number = Number(json)
    if (schema.type === 'float64') return Number.isFinite(number) ? ok(number) : fail('is too large for a double')
    if (Number.isSafeInteger(number)) return ok(number || 0)
    const integer = BigInt(json)
    return integer === BigInt.asIntN(64, integer) ? ok(integer) : fail('does not fit in 64 bits; use a decimal type')
  }
  return (cell) => {
    const json = cell === '' ? undefined : read(cell)
    return json?.ok ? valueOf(json.value) : (json ?? ok(null))
  }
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
      if (json.ok && (!allowsText || json.value === cell)) return json
      failure ??= json
    }
    if (cell === 'null' && isNullable && !allowsText) return ok(cell)
    return allowsText ? ok(JSON.stringify(cell)) : (failure ?? fail('must be empty'))
  }
}
