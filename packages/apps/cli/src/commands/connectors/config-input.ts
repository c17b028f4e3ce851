import { isUtf8 } from 'node:buffer'
import { buffer } from 'node:stream/consumers'
import { printable } from '@gregor/base/format'
import { InvalidInputError, inUtf8 } from '@gregor/client'
import { parseProperties } from '@gregor/config'
import { isJsonObject, type Json, JsonNumber, parseJson } from '@gregor/schemas'
import { CommandError } from '../../errors.ts'
import type { TerminalSession } from '../../terminal-session.ts'

type Input = Pick<TerminalSession, 'input' | 'remark'>

export interface ConfigInput {
  /** Includes `name` if the arguments or the file contain one. */
  readonly config: Readonly<Record<string, string>>
  readonly initialState?: string | undefined
}

/** The arguments are an optional name and then `key=value` pairs. They override the file. */
export async function readConfigInput(session: Input, words: readonly string[], file?: string): Promise<ConfigInput> {
  const [first] = words
  const name = first?.includes('=') === false ? first : undefined
  if (file === undefined && name !== undefined && words.length === 1 && /\.(?:json|properties)$/i.test(name))
    throw new InvalidInputError(`to read the config from a file, write --file ${name}`)
  const pairs = words.slice(name === undefined ? 0 : 1).map((word, index) => {
    const equals = word.indexOf('=')
    // The word is not quoted, because it may be a part of a password.
    if (equals < 1) throw new InvalidInputError(`setting ${index + 1} is not of the form key=value`)
    return [word.slice(0, equals), word.slice(equals + 1)] as const
  })
  const saved = file === undefined ? { config: {} } : await readConfigFile(session, file)
  return { ...saved, config: { ...saved.config, ...Object.fromEntries(pairs), ...(name !== undefined && { name }) } }
}

/** The file name `-` means standard input. Like Java, this reads a file that is not Unicode as ISO 8859-1. */
export async function readText(session: Input, file: string): Promise<{ text: string; source: string }> {
  const bytes = await buffer(inUtf8(session.input(file === '-' ? undefined : file)))
  const source = file === '-' ? 'the input' : file
  const text = bytes.toString(isUtf8(bytes) ? 'utf8' : 'latin1')
  if (text.trim() === '') throw new CommandError(`${source} is empty`)
  return { text, source }
}

async function readConfigFile(session: Input, file: string): Promise<ConfigInput> {
  const { text, source } = await readText(session, file)
  if (/^\s*[[{]/.test(text) || /\.json$/i.test(file)) return configInJson(text, source)
  const config = new Map<string, string>()
  for (const { key, value, line } of parseProperties(text)) {
    if (config.has(key)) session.remark(printable(`warning: line ${line} of ${source} replaces an earlier ${key}`))
    config.set(key, value)
  }
  return { config: Object.fromEntries(config) }
}

/** These fields accompany `config` in a request to create a connector, or in a saved description of one. */
const outerFields = new Set(['name', 'config', 'initial_state', 'tasks', 'type', 'status', 'topics'])

function configInJson(text: string, source: string): ConfigInput {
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
