import { createHash } from 'node:crypto'
import { RecordError, type Schema } from '@gregor/data'
import type { Config, ConfigKey, Problem } from '../../kit/index.ts'
import { filterOf, fullName, patternProblems, patternsOf, type TableName } from './settings.ts'
import type { Column, TableShape } from './table-shape.ts'

const STARS = /^column\.mask\.with\.(\d{1,6})\.chars$/
const TRUNCATION = /^column\.truncate\.to\.(\d{1,9})\.chars$/
const HASH = /^column\.mask\.hash\.(?:(v[12])\.)?([^.]+)\.with\.salt\.(.+)$/
/** The type modifier of `varchar` and `char` includes the size of a value's header. */
const HEADER_BYTES = 4

export interface ColumnMask {
  /** Debezium's parameters for the field's schema. */
  readonly parameters: NonNullable<Schema['parameters']>
  /** Takes and returns PostgreSQL's text. */
  readonly apply: (text: string) => string
  /** The result, if it is the same for every value. */
  readonly constant?: string
  /** Set if a `bytea` stays binary. */
  readonly keepsBytes?: true
}

const maskNames = (given: ReadonlyMap<string, string>): string[] =>
  [...given.keys()].filter((name) => [STARS, TRUNCATION, HASH].some((form) => form.test(name)))

/** Returns the keys of the masks for a `SCHEMA.TABLE.COLUMN`. */
export const masksMatching = (config: Config, path: string): string[] =>
  maskNames(config.given).filter((name) => patternsOf(config, name).some((one) => one.test(path)))

/** The names of these keys contain their parameters. */
export const columnMaskKeys = (given: ReadonlyMap<string, string>): ConfigKey[] =>
  maskNames(given).map((name) => ({
    name,
    type: 'LIST',
    group: 'Tables',
    doc: 'Regular expressions for the columns to mask or truncate, matched against SCHEMA.TABLE.COLUMN.'
  }))

export function checkColumnMasks(config: Config): Problem[] {
  return maskNames(config.given).flatMap((key) => {
    const algorithm = HASH.exec(key)?.[2]
    try {
      if (algorithm !== undefined) createHash(algorithm)
    } catch {
      return [{ key, message: `The hash algorithm ${algorithm} is not known. Use SHA-256, for example.` }]
    }
    return patternProblems(config, key)
  })
}

/** A mask that matches no column is mistyped, and the column that was meant would leave the database. */
export function unmatchedMasks(config: Config, shapes: readonly TableShape[]): Problem[] {
  const columns = shapes.flatMap((shape) => shape.columns.map(({ name }) => `${fullName(shape)}.${name}`))
  return maskNames(config.given).flatMap((key) =>
    patternsOf(config, key)
      .filter((pattern) => !columns.some((column) => pattern.test(column)))
      .map(({ source }) => ({
        key,
        message: `No column matches ${source.slice('^(?:'.length, -')$'.length)}. Patterns are matched against SCHEMA.TABLE.COLUMN, such as public.users.email.`
      }))
  )
}

/** Returns the mask, if any, of each column. Throws if a value would pass unmasked. */
export function columnMasksOf(config: Config, shape: TableShape, key: readonly string[]): (ColumnMask | undefined)[] {
  checkMaskedColumns(config, shape)
  return shape.columns.map((column) => {
    const mask = columnMaskOf(config, shape, column)
    if (!mask || !key.includes(column.name)) return mask
    throw new RecordError(
      `The masked column ${fullName(shape)}.${column.name} is part of the key, which would still show it. Choose another key with message.key.columns.`
    )
  })
}

/** Throws if a mask names a column that the table does not have, since the column may only have been renamed. */
function checkMaskedColumns(config: Config, shape: TableShape): void {
  const hasColumn = filterOf(config, 'column')
  const prefix = `${fullName(shape)}.`.toLowerCase()
  for (const entry of maskNames(config.given).flatMap((key) => config.list(key))) {
    const path = entry.replaceAll('\\.', '.').toLowerCase()
    const column = path.slice(prefix.length)
    if (
      hasColumn(path) &&
      path.startsWith(prefix) &&
      /^\w+$/.test(column) &&
      !shape.columns.some(({ name }) => name.toLowerCase() === column)
    )
      throw new RecordError(`The masked column ${path} does not exist. If it was renamed or dropped, update the mask.`)
  }
}

function columnMaskOf(config: Config, table: TableName, column: Pick<Column, 'name' | 'type'>): ColumnMask | undefined {
  const path = `${fullName(table)}.${column.name}`
  const [key, other] = masksMatching(config, path)
  if (other !== undefined) throw new RecordError(`The column ${path} matches two masks. Remove it from one of them.`)
  if (key === undefined) return undefined
  const [stars, length] = [STARS.exec(key)?.[1], TRUNCATION.exec(key)?.[1]]
  if (length !== undefined) {
    const end = column.type.name === 'bytea' ? '\\x'.length + 2 * Number(length) : Number(length)
    const apply = (text: string) => text.slice(0, end).replace(/[\ud800-\udbff]$/, '')
    return { parameters: { truncateLength: length }, apply, keepsBytes: true }
  }
  const parameters = { masked: 'true' }
  if (stars !== undefined) {
    const constant = '*'.repeat(Number(stars))
    return { parameters, apply: () => constant, constant }
  }
  const [, version, algorithm, salt] = HASH.exec(key)!
  const { name, modifier } = column.type
  const end = (name === 'varchar' || name === 'bpchar') && modifier >= 0 ? modifier - HEADER_BYTES : undefined
  const hash = (text: string) =>
    createHash(algorithm!)
      .update(salt!)
      .update(version === 'v2' ? text : serialized(text))
  return { parameters, apply: (text) => hash(text).digest('hex').slice(0, end) }
}

/** Returns what Java's ObjectOutputStream writes for a string, in which each half of a surrogate pair has three bytes. */
function serialized(text: string): Buffer {
  const parts = text.split(/([\ud800-\udfff])/).map((part, at) => {
    const unit = part.charCodeAt(0)
    return Buffer.from(at % 2 === 0 ? part : [0xed, 0x80 | ((unit >> 6) & 0x3f), 0x80 | (unit & 0x3f)])
  })
  const bytes = Buffer.concat(parts)
  const [tag, digits] = bytes.length <= 0xff_ff ? ['74', 4] : ['7c', 16]
  return Buffer.concat([Buffer.from(`aced0005${tag}${bytes.length.toString(16).padStart(digits, '0')}`, 'hex'), bytes])
}
