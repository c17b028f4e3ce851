import { printable } from '@gregor/base/format'
import { isJsonObject, type Json, JsonNumber, parseJson } from '@gregor/data'
import { CommandError } from '../../errors.ts'

export interface ConfigInput {
  /** Includes `name` if the arguments or the file contain one. */
  readonly config: Readonly<Record<string, string>>
  readonly initialState?: string | undefined
}

/** These fields accompany `config` in a request to create a connector, or in a saved description of one. */
const outerFields = new Set(['name', 'config', 'initial_state', 'tasks', 'type', 'status', 'topics'])

export function configInJson(text: string, source: string): ConfigInput {
  const parsed = parseJson(text)
  if (!parsed.ok) throw new CommandError(`${source} is not valid JSON: ${parsed.error}`)
  const outer = parsed.value
  if (!isJsonObject(outer)) throw new CommandError(`${source} must contain one JSON object`)
  const textOf = (key: string, value: Json): string => {
    if (value instanceof JsonNumber) return value.text
    if (typeof value === 'string' || typeof value === 'boolean') return String(value)
    throw new CommandError(printable(`${key} in ${source} must be a string; separate the items of a list with commas`))
  }
  const entriesOf = (entries: Iterable<readonly [string, Json]>): Record<string, string> =>
    Object.fromEntries(Array.from(entries, ([key, value]) => [key, textOf(key, value)]))
  const inner = outer.get('config')
  if (!isJsonObject(inner)) return { config: entriesOf(outer) }
  const stray = [...outer].find(([key, value]) => !outerFields.has(key) || (key === 'topics' && !Array.isArray(value)))
  if (stray !== undefined) throw new CommandError(printable(`${stray[0]} in ${source} must be inside "config"`))
  const config = entriesOf(inner)
  const { name, initial_state } = entriesOf([...outer].filter(([key]) => key === 'name' || key === 'initial_state'))
  if (name !== undefined && (config['name'] ?? name) !== name)
    throw new CommandError(printable(`${source} has two different names, ${name} and ${config['name']}`))
  return { config: { ...config, ...(name !== undefined && { name }) }, initialState: initial_state }
}
