import { PRECISION_MAX } from '@gregor/data'
import type { Scanner } from '../../continuous/statements/scanner.ts'
import { type Member, scalar, type SqlType } from '../../engine/types.ts'
import { SqlError } from '../../sql-error.ts'
import { DEPTH_MAX } from '../columns.ts'

/** The types that a field can have, each with the other names that DuckDB, Flink and ksqlDB have for its values. */
const otherNames: Readonly<Record<string, readonly string[]>> = {
  BOOLEAN: ['BOOL'],
  INTEGER: ['INT', 'INT4', 'SMALLINT', 'TINYINT'],
  BIGINT: ['LONG', 'INT8'],
  UBIGINT: [],
  HUGEINT: [],
  FLOAT: ['REAL'],
  DOUBLE: [],
  DECIMAL: ['NUMERIC'],
  VARCHAR: ['STRING', 'TEXT', 'UUID'],
  BLOB: ['BYTES', 'BYTEA', 'VARBINARY'],
  JSON: [],
  DATE: [],
  TIME: [],
  TIME_NS: [],
  TIMESTAMP: ['DATETIME', 'TIMESTAMPTZ', 'TIMESTAMP_LTZ'],
  TIMESTAMP_NS: []
}
const MICROSECOND_DIGITS = 6

/** Ends the error for a constraint that other systems have. */
const constraintAdvice: Readonly<Record<string, string>> = {
  NOT: 'Every column can be NULL.',
  KEY: "The record's key is the column _key. Set its type with WITH (key_type = 'BIGINT').",
  PRIMARY: "The record's key is the column _key. Read the last value of each key with latest(topic).",
  WATERMARK: "Use WITH (event_time = 'column'), and set lateness on the query."
}

export const scalarNamed = (word: string): string | undefined =>
  Object.keys(otherNames).find((name) => [name, ...otherNames[name]!].includes(word.toUpperCase()))

/** Parses `name type, …` and the closing bracket. `taken` has lowercase names that cannot be used. */
export function parseMembers(scanner: Scanner, close: string, taken: readonly string[], depth = 0): Member[] {
  const members: Member[] = []
  do {
    for (const words of [
      ['PRIMARY', 'KEY'],
      ['WATERMARK', 'FOR']
    ])
      refuseConstraint(scanner, words)
    const { position } = scanner.next
    const name = parseName(scanner)
    if (taken.includes(name.toLowerCase()))
      throw new SqlError('invalid', `Every table has the column ${name}, so it cannot be declared.`, position)
    if (members.some((member) => member.name.toLowerCase() === name.toLowerCase()))
      throw new SqlError('invalid', `The name ${name} is declared twice.`, position)
    members.push({ name, type: parseColumnType(scanner, depth) })
    for (const words of [['NOT', 'NULL'], ['KEY'], ['PRIMARY', 'KEY']]) refuseConstraint(scanner, words)
  } while (scanner.accept(','))
  scanner.expect(close, `"," or "${close}"`)
  return members
}

function refuseConstraint(scanner: Scanner, words: readonly string[]): void {
  const { position } = scanner.next
  if (scanner.accept(...words))
    throw new SqlError('unsupported', `${words.join(' ')} is not supported. ${constraintAdvice[words[0]!]}`, position)
}

function parseName(scanner: Scanner): string {
  const hasBackticks = scanner.accept('`')
  const { kind, value } = scanner.next
  const isName = kind === 'word' || (kind === 'name' && /^[^\p{Control}\p{Surrogate}]+$/u.test(value))
  if (!isName) throw scanner.unexpected('the name of a column')
  scanner.take()
  if (hasBackticks) scanner.expect('`', '"`"')
  return value
}

function parseColumnType(scanner: Scanner, depth: number): SqlType {
  const checkDepth = (levels: number): void => {
    if (levels > DEPTH_MAX)
      throw new SqlError('invalid', `A type can have at most ${DEPTH_MAX} levels. Use JSON.`, scanner.next.position)
  }
  checkDepth(depth)
  let type = parseNested(scanner, depth + 1) ?? parseScalar(scanner)
  for (let levels = depth + 1; scanner.accept('[', ']'); levels++) {
    checkDepth(levels)
    type = { kind: 'list', element: type }
  }
  return type
}

function parseNested(scanner: Scanner, depth: number): SqlType | undefined {
  const kind = ['STRUCT', 'ROW', 'MAP', 'ARRAY'].find((word) => scanner.accept(word))
  if (kind === undefined) return undefined
  const close = scanner.accept('<') ? '>' : ')'
  if (close === ')') scanner.expect('(', '"(" or "<"')
  if (kind === 'STRUCT' || kind === 'ROW') return { kind: 'struct', members: parseMembers(scanner, close, [], depth) }
  if (kind === 'MAP') {
    if (scalarNamed(scanner.next.value) !== 'VARCHAR') throw scanner.unexpected('VARCHAR as the type of the keys')
    scanner.take()
    scanner.expect(',', '","')
  }
  const inner = parseColumnType(scanner, depth)
  scanner.expect(close, `"${close}"`)
  return kind === 'MAP' ? { kind: 'map', key: scalar('VARCHAR'), value: inner } : { kind: 'list', element: inner }
}

function parseScalar(scanner: Scanner): SqlType {
  const { kind, value, position } = scanner.next
  const name = kind === 'word' ? scalarNamed(value) : undefined
  if (name === undefined)
    throw scanner.unexpected(`a type (${Object.keys(otherNames).join(', ')}, STRUCT, MAP or ARRAY)`)
  scanner.take()
  if (name === 'DOUBLE') scanner.accept('PRECISION')
  const numbers = scanner.accept('(') ? parseNumbers(scanner) : []
  const [digits = 0, scale = 0] = numbers
  if (name === 'DECIMAL') {
    if (digits >= Math.max(1, scale) && digits <= PRECISION_MAX && numbers.length <= 2)
      return scalar(`DECIMAL(${digits},${scale})`)
    const message = `Write DECIMAL(digits, places) with at most ${PRECISION_MAX} digits, such as DECIMAL(12,2).`
    throw new SqlError('invalid', message, position)
  }
  const isTime = name === 'TIME' || name === 'TIMESTAMP'
  if (numbers.length > (isTime ? 1 : 0) || digits > 9)
    throw new SqlError('invalid', `Write ${name} without the brackets, which would have no effect.`, position)
  if (name === 'TIMESTAMP') scanner.accept('WITH', 'TIME', 'ZONE')
  return scalar(digits > MICROSECOND_DIGITS ? `${name}_NS` : name)
}

function parseNumbers(scanner: Scanner): number[] {
  const numbers: number[] = []
  do {
    if (scanner.next.kind !== 'word' || !/^\d+$/.test(scanner.next.value)) throw scanner.unexpected('a number')
    numbers.push(Number(scanner.take().value))
  } while (scanner.accept(','))
  scanner.expect(')', '")"')
  return numbers
}
