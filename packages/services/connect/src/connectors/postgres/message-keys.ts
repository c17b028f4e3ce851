import { RecordError } from '@gregor/data'
import type { Config, Problem } from '../../kit/index.ts'
import { filterOf, fullName } from './settings.ts'
import type { TableShape } from './table-shape.ts'

const KEY = 'message.key.columns'

interface KeyRule {
  readonly text: string
  readonly table: RegExp
  readonly columns: readonly { readonly text: string; readonly pattern: RegExp }[]
}

const whole = (pattern: string): RegExp => new RegExp(`^(?:${pattern.trim()})$`, 'i')

function rulesOf(config: Config): KeyRule[] {
  const entries = (config.optional(KEY) ?? '').split(';').filter((entry) => entry.trim() !== '')
  return entries.map((entry) => {
    const [, table, columns] = /^(.+):([^:]+)$/.exec(entry.trim()) ?? []
    if (table === undefined) throw new Error(`Expected SCHEMA.TABLE:COLUMN,COLUMN, but found ${entry}`)
    const patterns = columns!.split(',').map((text) => ({ text: text.trim(), pattern: whole(text) }))
    return { text: table, table: whole(table), columns: patterns }
  })
}

export function checkMessageKeys(config: Config): Problem[] {
  try {
    rulesOf(config)
    return []
  } catch (error) {
    return [{ key: KEY, message: `${(error as Error).message}.` }]
  }
}

export const unmatchedMessageKeys = (config: Config, shapes: readonly TableShape[]): Problem[] =>
  rulesOf(config)
    .filter(({ table }) => !shapes.some((shape) => table.test(fullName(shape))))
    .map(({ text }) => ({ key: KEY, message: `No table matches ${text}. Patterns are matched against SCHEMA.TABLE.` }))

/** Returns the columns of the records' key. Throws if PostgreSQL would not send them for every change. */
export function messageKeyOf(config: Config, shape: TableShape): readonly string[] {
  const table = fullName(shape)
  const wanted = rulesOf(config).flatMap((rule) => (rule.table.test(table) ? rule.columns : []))
  if (wanted.length === 0) return shape.key
  const hasColumn = filterOf(config, 'column')
  const names = shape.columns
    .map(({ name }) => name)
    .filter((name) => shape.key.includes(name) || hasColumn(`${table}.${name}`))
  const key = wanted.flatMap(({ text, pattern }) => {
    const matches = names.filter((name) => pattern.test(name))
    if (matches.length > 0) return matches
    throw new RecordError(`${KEY} names the column ${text}, which ${table} does not have, or which is excluded.`)
  })
  // A table without a replica identity has only inserts.
  const unsent = shape.identity.length === 0 ? [] : key.filter((name) => !shape.identity.includes(name))
  if (unsent.length === 0) return [...new Set(key)]
  throw new RecordError(
    `${KEY} uses ${unsent.join(' and ')} of ${table}, but PostgreSQL sends the old values of only the replica identity, so deletes and updates would get wrong keys. Set REPLICA IDENTITY FULL on the table.`
  )
}
