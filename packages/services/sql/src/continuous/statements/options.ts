import { parseSpan, spanWords } from '@gregor/base/format'
import { asTyped, quoteText } from '../../engine/quote.ts'
import { SqlError } from '../../sql-error.ts'
import { keyNamesOf } from '../plan/key-option.ts'
import type { QueryOptions } from '../query-config.ts'
import type { Scanner } from './scanner.ts'

const TASKS_MAX = 64
const PARTITIONS_MAX = 10_000

interface OptionSyntax {
  readonly field: keyof QueryOptions | 'acceptLoss'
  readonly expected: string
  readonly parse: (text: string) => string | number | undefined
}

const positiveSpan = (text: string): number | undefined => parseSpan(text) || undefined

const oneOf = (field: OptionSyntax['field'], ...values: string[]): OptionSyntax => ({
  field,
  expected: values.map((value) => `'${value}'`).join(' or '),
  parse: (text) => values.find((value) => value === text.toLowerCase())
})

const countUpTo = (field: keyof QueryOptions, max: number): OptionSyntax => ({
  field,
  expected: `a whole number from 1 to ${max}`,
  parse: (text) => (/^[1-9]\d*$/.test(text) && Number(text) <= max ? Number(text) : undefined)
})

const syntaxes = {
  lateness: { field: 'latenessMs', expected: spanWords, parse: (text) => (text === '0' ? 0 : parseSpan(text)) },
  idle: {
    field: 'idleMs',
    expected: `'never', or a positive duration given as ${spanWords}`,
    parse: (text) => (text.toLowerCase() === 'never' ? 'never' : positiveSpan(text))
  },
  retention: { field: 'retentionMs', expected: `a positive duration given as ${spanWords}`, parse: positiveSpan },
  refresh: { field: 'refreshMs', expected: `a positive duration given as ${spanWords}`, parse: positiveSpan },
  partitions: countUpTo('partitions', PARTITIONS_MAX),
  format: oneOf('format', 'json', 'json_schema', 'avro'),
  key: {
    field: 'key',
    expected: "columns of the result in single quotes, such as 'id' or 'country, city'",
    parse: (text) => keyNamesOf(text)?.map(asTyped).join(', ')
  },
  start: oneOf('start', 'earliest', 'latest'),
  tasks: countUpTo('tasks', TASKS_MAX),
  accept_loss: { ...oneOf('acceptLoss', 'true', 'false'), expected: 'true or false' }
} satisfies Record<string, OptionSyntax>

export type OptionName = keyof typeof syntaxes

export interface ParsedOptions {
  readonly options: QueryOptions
  /** This option applies only to the statement, and is not stored. */
  readonly acceptsLoss?: boolean
  /** The position of each option in the statement. */
  readonly optionPositions: Partial<Record<OptionName, number>>
}

/** Parses `(name = value, …)`. */
export function parseOptions(scanner: Scanner): ParsedOptions {
  const options: Record<string, string | number> = {}
  const optionPositions: ParsedOptions['optionPositions'] = {}
  scanner.expect('(', '"(" and a list of options')
  do {
    if (scanner.next.kind !== 'word') throw scanner.unexpected('the name of an option')
    const { value: typed, position } = scanner.take()
    const name = typed.toLowerCase() as OptionName
    if (!Object.hasOwn(syntaxes, name)) {
      const known = Object.keys(syntaxes).join(', ')
      throw new SqlError('invalid', `There is no option ${typed}. The options are ${known}.`, position)
    }
    if (name in optionPositions) throw new SqlError('invalid', `The option ${name} is set twice.`, position)
    scanner.expect('=', '"="')
    const { field, expected, parse } = syntaxes[name]
    const token = scanner.take()
    const value = parse(token.value)
    if (value === undefined) throw new SqlError('invalid', `The option ${name} must be ${expected}.`, token.position)
    options[field] = value
    optionPositions[name] = position
  } while (scanner.accept(','))
  scanner.expect(')', '"," or ")"')
  const { acceptLoss, ...stored } = options
  return { options: stored, optionPositions, ...(acceptLoss === 'true' && { acceptsLoss: true }) }
}

const units = Object.entries({ d: 86_400_000, h: 3_600_000, m: 60_000, s: 1000, ms: 1 })

function spanText(ms: number): string {
  const [unit, unitMs] = units.find(([, size]) => ms >= size && ms % size === 0) ?? ['s', 1000]
  return `${ms / unitMs}${unit}`
}

/** The inverse of `parseOptions`. Returns an empty string if no option is set. */
export function optionsText(options: QueryOptions): string {
  const settings = Object.entries(syntaxes).flatMap(([name, { field }]) => {
    const value = field === 'acceptLoss' ? undefined : options[field]
    if (value === undefined) return []
    if (typeof value === 'string') return `${name} = ${quoteText(value)}`
    return field.endsWith('Ms') ? `${name} = '${spanText(value)}'` : `${name} = ${value}`
  })
  return settings.length === 0 ? '' : `(${settings.join(', ')})`
}
