import type { Engine } from '../config/jdbc-url.ts'

const synonyms = new Map([
  ['timestamp without time zone', 'timestamp'],
  ['timestamp with time zone', 'timestamptz'],
  ['time without time zone', 'time'],
  ['time with time zone', 'timetz'],
  ['bit varying', 'varbit'],
  ['character varying', 'varchar'],
  ['character', 'bpchar'],
  ['double precision', 'double'],
  ['real', 'float'],
  ['integer', 'int'],
  ['decimal', 'numeric'],
  ['datetime', 'timestamp'],
  ['longtext', 'text'],
  ['mediumtext', 'text'],
  ['longblob', 'bytea'],
  ['varbinary', 'bytea']
])
const integers = ['tinyint', 'smallint', 'mediumint', 'int', 'bigint']
const floats = ['float', 'double']
/** The types that also store every value of another type, apart from numbers and text. */
const narrower = new Map([
  ['timestamp', ['date']],
  ['timestamptz', ['date', 'timestamp']],
  ['varbit', ['bit']],
  ['jsonb', ['json']],
  ['json', ['jsonb']]
])

interface Parsed {
  readonly base: string
  /** The decimal places of a decimal type, or the length of a bit string. */
  readonly size: number
  readonly isArray: boolean
}

function parse(definition: string): Parsed {
  const [modifier = '', first, second] = /\((\d+)(?:,(-?\d+))?\)/.exec(definition) ?? []
  const name = definition.replace(modifier, '').replace(/\[\]$| unsigned.*$/, '')
  const base = definition === 'tinyint(1)' ? 'boolean' : (synonyms.get(name) ?? name)
  const size = base === 'bit' ? first : base === 'numeric' && first !== undefined ? (second ?? 0) : undefined
  return { base, size: Number(size ?? Infinity), isArray: definition.endsWith('[]') }
}

const isNumber = ({ base }: Parsed): boolean => base === 'numeric' || integers.includes(base) || floats.includes(base)

export function isSameType(a: string, b: string): boolean {
  return JSON.stringify(parse(a)) === JSON.stringify(parse(b))
}

/** Returns whether both are integers, both are floats, or both are decimals. */
export function isSameFamily(a: string, b: string): boolean {
  const [first, second] = [parse(a), parse(b)]
  const isBoth = (family: readonly string[]): boolean => family.includes(first.base) && family.includes(second.base)
  return first.isArray === second.isArray && [integers, floats, ['numeric']].some(isBoth)
}

/** Returns whether a column of one type stores the values of the other. A limit on the length does not count. */
export function holds(engine: Engine, column: string, field: string): boolean {
  const [has, wants] = [parse(column), parse(field)]
  if (has.base === 'text' && !has.isArray) return engine === 'postgres' || wants.base !== 'bytea'
  if (has.base === 'bytea' && engine === 'mysql') return true
  if (has.isArray !== wants.isArray) return false
  // A user who limits the decimal places in Postgres gets an error for a value with more.
  if (has.base === wants.base) return has.size >= wants.size || (has.base === 'numeric' && engine === 'postgres')
  if (has.base === 'varchar' || has.base === 'text') return ['text', 'varchar', 'char', 'bpchar'].includes(wants.base)
  if (integers.includes(wants.base)) {
    if (integers.includes(has.base)) return integers.indexOf(has.base) >= integers.indexOf(wants.base)
    return has.base === 'numeric' || (has.base === 'double' && wants.base !== 'bigint')
  }
  if (floats.includes(wants.base)) return has.base === 'double' || (has.base === 'numeric' && has.size === Infinity)
  return narrower.get(has.base)?.includes(wants.base) ?? false
}

/**
 * Returns a type that keeps the values of the column and also stores those of the field. Old and new values occur side
 * by side until the table has been read again.
 */
export function commonType(engine: Engine, column: string, field: string): string {
  if (holds(engine, field, column)) return field
  const [has, wants] = [parse(column), parse(field)]
  if (engine === 'mysql') return 'longtext'
  return isNumber(has) && isNumber(wants) && has.isArray === wants.isArray
    ? `numeric${has.isArray ? '[]' : ''}`
    : 'text'
}
