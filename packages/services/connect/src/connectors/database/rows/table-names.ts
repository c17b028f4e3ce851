import { TableError } from '../../../kit/index.ts'
import type { Engine } from '../config/jdbc-url.ts'
import type { Settings } from '../config/settings.ts'
import type { TableName } from '../database.ts'

/** Returns why the database cannot store this name exactly. Postgres would shorten a long name without an error. */
export function nameProblem(name: string, engine: Engine): string | undefined {
  if (name === '') return 'is empty'
  if (/[\0\p{Surrogate}]/u.test(name)) return 'contains a NUL character or invalid Unicode'
  if (engine === 'postgres') return Buffer.byteLength(name) > 63 ? 'is longer than 63 bytes' : undefined
  if (name.length > 64) return 'is longer than 64 characters'
  return /[\u{10000}-\u{10FFFF}]|\s$/u.test(name) ? 'ends with a space or has a character above U+FFFF' : undefined
}

/** Postgres lowercases only the ASCII letters of an unquoted name. */
export const foldName = (name: string, settings: Settings): string =>
  settings.isLowercase ? name.replaceAll(/[A-Z]/g, (letter) => letter.toLowerCase()) : name

export const sourceFieldsOf = (format: string): string[] =>
  [...format.matchAll(/\$\{source\.(\w+)\}/g)].map((match) => match[1]!)

/** `source` has the values for the `${source.FIELD}` placeholders. A dot in such a value is not a schema separator. */
export function tableNameOf(settings: Settings, topic: string, source?: ReadonlyMap<string, string>): TableName {
  const { flavor, nameFormat, url } = settings
  const fill = (part: string): string =>
    part.replaceAll(/\$\{(?:topic|source\.(\w+))\}/g, (_, field?: string) =>
      field === undefined ? topic.replaceAll('.', '_') : source!.get(field)!
    )
  const filled =
    flavor === 'confluent'
      ? nameFormat.replaceAll('${topic}', () => topic).split('.')
      : nameFormat.split(/(?<!\$\{source)\./).map(fill)
  const parts = filled.map((part) => foldName(part, settings))
  const hasDatabase = url.engine === 'postgres' && parts.length === 3 && parts[0] === url.database
  const problem =
    parts.length > 2 && !hasDatabase
      ? 'has too many dots'
      : parts.map((part) => nameProblem(part, url.engine)).find((found) => found !== undefined)
  if (problem !== undefined) {
    throw new TableError(
      `The table name ${JSON.stringify(parts.join('.'))} ${problem}. Rename the topic with a RegexRouter in this connector, or change the table name format.`
    )
  }
  return { schema: parts.at(-2), table: parts.at(-1)! }
}
