import {
  isDefaultConfig,
  isTierPluginKey,
  type BrokerConfig,
  brokerKey,
  parseBrokerConfig,
  parseProperties,
  type Property
} from '@gregor/config'
import { toleratedValue } from './tolerated-values.ts'
import { resolveVariables, type VariableSources } from './variables.ts'

/** A problem that prevents startup. */
export interface FileProblem {
  readonly file: string
  /** The 1-based line number, or undefined if the file does not set the key. */
  readonly line: number | undefined
  readonly key: string
  readonly value: string | undefined
  readonly message: string
}

/** Thrown for an invalid config file. The message lists every problem on its own line. */
export class ConfigFileError extends Error {
  override readonly name = 'ConfigFileError'
  readonly problems: readonly FileProblem[]

  constructor(problems: readonly FileProblem[]) {
    super(problems.map(describeProblem).join('\n'))
    this.problems = problems
  }
}

export function describeProblem({ file, line, key, value, message }: FileProblem): string {
  return `${locationIn(file, line)}: ${value === undefined ? key : `${key}=${value}`}: ${message}`
}

function locationIn(file: string, line: number | undefined): string {
  return line === undefined ? file : `${file}:${line}`
}

/** Reports an invalid config key. */
export type Reject = (key: string, message: string) => void

export interface ConfigFile {
  /** Invalid values are replaced by their defaults. */
  readonly config: BrokerConfig
  readonly problems: readonly FileProblem[]
  /** Warnings about unknown and duplicate keys, ready to print. */
  readonly warnings: readonly string[]
  /** Creates a problem report that points to the line on which the key is set. */
  readonly problem: (key: string, message: string) => FileProblem
}

export function readConfigFile(file: string, text: string, sources: VariableSources): ConfigFile {
  return checkProperties(file, resolveVariables(parseProperties(text), sources))
}

/** Warns about each unknown key and suggests the closest known key. If a key is set twice, the last value wins. */
export function checkProperties(file: string, resolved: ReturnType<typeof resolveVariables>): ConfigFile {
  const properties = new Map<string, Property>()
  const warnings: string[] = []
  for (const property of resolved.properties) {
    const { key, line } = property
    if (properties.has(key))
      warnings.push(`${locationIn(file, line)}: ${key} is set more than once; this line takes effect`)
    properties.set(key, property)
  }
  const entries = new Map([...properties].map(([key, { value }]) => [key, value]))
  for (const { key, value, line } of properties.values()) {
    const tolerated = toleratedValue(key, value)
    if (tolerated === undefined) continue
    warnings.push(`${locationIn(file, line)}: ${tolerated.warning}`)
    if (tolerated.kept === undefined) entries.delete(key)
    else entries.set(key, tolerated.kept)
  }
  // An unresolved variable is harmless if its config key is unknown. An unused provider is harmless too.
  const isIgnored = (key: string): boolean => brokerKey(key) === undefined || key === 'config.providers'
  const unresolved = resolved.problems.filter(({ property }) => !isIgnored(property.key))
  for (const { property, message } of resolved.problems) {
    if (isIgnored(property.key)) warnings.push(`${locationIn(file, property.line)}: ${message}`)
  }
  const { config, problems, unknown } = parseBrokerConfig(entries)
  const valueless = new Set(resolved.problems.map(({ property }) => property.key))
  const lineOf = (key: string) => properties.get(key)?.line
  const locationOf = (key: string) => locationIn(file, lineOf(key))

  for (const { key, nearest } of unknown) {
    const suggestion = nearest === undefined ? '' : `; did you mean ${nearest}?`
    warnings.push(`${locationOf(key)}: unknown key ${key} is ignored${suggestion}`)
  }
  warnings.push(...effectWarnings(entries, locationOf))
  return {
    config,
    problems: [
      ...unresolved.map(({ property, message }) => ({ file, ...property, message })),
      ...problems
        .filter(({ key }) => !valueless.has(key))
        .map(({ key, value, allowed }) => ({
          file,
          line: lineOf(key),
          key,
          value: shown(key, value),
          message: `expected ${allowed}`
        }))
    ],
    warnings,
    problem: (key, message) => ({
      file,
      line: lineOf(key),
      key,
      value: shown(key, properties.get(key)?.value),
      message
    })
  }
}

/** Hides passwords, because these messages are logged. */
function shown(key: string, value: string | undefined): string | undefined {
  return value !== undefined && brokerKey(key)?.type === 'password' ? '(hidden)' : value
}

/** Warns about settings that have no effect. Settings that equal their default are skipped. */
function effectWarnings(entries: ReadonlyMap<string, string>, locationOf: (key: string) => string): string[] {
  const warnings: string[] = []
  const ineffective: string[] = []
  for (const [name, text] of entries) {
    const key = brokerKey(name)
    if (isTierPluginKey(name)) ineffective.push(name)
    if (key === undefined || isDefaultConfig(key, text)) continue
    if (key.unsupported !== undefined) warnings.push(`${locationOf(name)}: ${name} is ignored: ${key.unsupported}`)
    else if (key.ignored === true) ineffective.push(name)
  }
  if (ineffective.length > 0) {
    warnings.push(
      `accepted for compatibility, but without effect: ${ineffective.join(', ')} (see docs/reference/config-broker.md)`
    )
  }
  return warnings
}
