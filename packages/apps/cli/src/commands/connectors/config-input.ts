import { isUtf8 } from 'node:buffer'
import { buffer } from 'node:stream/consumers'
import { printable } from '@gregor/base/format'
import { InvalidInputError, inUtf8 } from '@gregor/client'
import { parseProperties } from '@gregor/config'
import { CommandError } from '../../errors.ts'
import type { TerminalSession } from '../../terminal-session.ts'
import type { ConfigInput } from './json-config.ts'

type Input = Pick<TerminalSession, 'input' | 'remark'>

/** The arguments are an optional name and then `key=value` pairs. They override the file. */
export async function readConfigInput(session: Input, words: readonly string[], file?: string): Promise<ConfigInput> {
  const [first] = words
  const name = first?.includes('=') === false ? first : undefined
  if (file === undefined && name !== undefined && words.length === 1 && /\.(?:json|properties)$/i.test(name))
    throw new InvalidInputError(`to read the config from a file, write --file ${name}`)
  const pairs = words.slice(name === undefined ? 0 : 1).map((word, index) => {
    const equals = word.indexOf('=')
    // The error message does not repeat the argument, because it may be part of a password.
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
  if (/^\s*[[{]/.test(text) || /\.json$/i.test(file)) {
    // The import is lazy, so that other commands do not load the schema library.
    const { configInJson } = await import('./json-config.ts')
    return configInJson(text, source)
  }
  const config = new Map<string, string>()
  for (const { key, value, line } of parseProperties(text)) {
    if (config.has(key))
      session.remark(printable(`warning: line ${line} of ${source} overrides an earlier value of ${key}`))
    config.set(key, value)
  }
  return { config: Object.fromEntries(config) }
}
