import { addressText, type HostPort } from '@gregor/base'
import { DEFAULT_PLACEHOLDER } from '@gregor/data/debezium'
import type { Config, Problem } from '../../kit/index.ts'
import { parseHosts } from './hosts.ts'
import { filterLevels } from './keys.ts'
import { missingRootCertificate } from './ssl-modes.ts'

const NAME_LENGTH_MAX = 63

const nameOf = (config: Config, key: string): string =>
  config.optional(key) ??
  `gregor_${config.string('topic.prefix').toLowerCase().replaceAll(/\W/g, '_')}`.slice(0, NAME_LENGTH_MAX)

export const slotNameOf = (config: Config): string => nameOf(config, 'slot.name')
export const publicationNameOf = (config: Config): string => nameOf(config, 'publication.name')

/** A slot belongs to the server, not to one of its databases. */
export function slotClaimOf(config: Config): { key: string; what: string } | undefined {
  if (config.string('snapshot.mode') === 'initial_only') return undefined
  const servers = hostsOf(config).map(({ host, port }) =>
    addressText({ host: host.toLowerCase().replace(/^localhost$/, '127.0.0.1'), port })
  )
  return { key: 'slot.name', what: `replication slot ${slotNameOf(config)} on ${servers.toSorted().join(', ')}` }
}

/** Returns no host for a value that `checkSettings` refuses. */
export const hostsOf = (config: Config): HostPort[] =>
  parseHosts(config.string('database.hostname'), config.number('database.port')) ?? []

/** Returns the operations that the user has chosen to skip. A read makes up for the TRUNCATE that Debezium's default skips. */
export const ignoredOperationsOf = (config: Config): string[] =>
  config.given.has('skipped.operations') ? config.list('skipped.operations').filter((one) => one !== 'none') : []

export const hasDebeziumSchemas = (config: Config): boolean => config.string('schema.style') === 'debezium'

/** As in Debezium, a pattern must match the whole name, case is ignored, and `\,` is a comma within a pattern. */
export const patternsOf = (config: Config, key: string): RegExp[] =>
  (config.optional(key) ?? '')
    .split(/(?<!\\),/)
    .map((pattern) => pattern.trim().replaceAll('\\,', ','))
    .filter((pattern) => pattern !== '')
    .map((pattern) => new RegExp(`^(?:${pattern})$`, 'i'))

export function filterOf(config: Config, level: keyof typeof filterLevels): (name: string) => boolean {
  const included = patternsOf(config, `${level}.include.list`)
  const excluded = patternsOf(config, `${level}.exclude.list`)
  return (name) =>
    included.length > 0
      ? included.some((pattern) => pattern.test(name))
      : !excluded.some((pattern) => pattern.test(name))
}

export interface TableName {
  readonly schema: string
  readonly name: string
}

export const fullName = ({ schema, name }: TableName): string => `${schema}.${name}`

export function tableFilterOf(config: Config): (table: TableName) => boolean {
  const [hasSchema, hasTable] = [filterOf(config, 'schema'), filterOf(config, 'table')]
  return (table) => hasSchema(table.schema) && hasTable(fullName(table))
}

/** The include list has the table's name, and not only a pattern that matches it. */
export const namesTable = (config: Config, table: TableName): boolean =>
  config.list('table.include.list').some((pattern) => pattern.replaceAll('\\', '') === fullName(table))

export const unmatchedPatterns = (config: Config, tables: readonly TableName[]): string[] =>
  patternsOf(config, 'table.include.list')
    .filter((pattern) => !tables.some((table) => pattern.test(fullName(table))))
    .map(({ source }) => source.slice('^(?:'.length, -')$'.length))

const forms: readonly (readonly [key: string, form: RegExp, message: string])[] = [
  ['topic.prefix', /^[\w.-]+$/, 'Use only letters, digits, dots, hyphens and underscores.'],
  ['topic.heartbeat.prefix', /^[\w.-]+$/, 'Use only letters, digits, dots, hyphens and underscores.'],
  ['slot.name', /^[a-z\d_]{1,63}$/, 'Use at most 63 lowercase letters, digits and underscores.'],
  ['publication.name', /^[\w$-]{1,63}$/, 'Use at most 63 letters, digits, hyphens and underscores.'],
  ['skipped.operations', /^(?:none|[cudt](?:\s*,\s*[cudt])*)$/, 'Expected `none`, or a list of c, u, d and t.'],
  ['unavailable.value.placeholder', /^(?!hex:)./, 'Expected text. The `hex:` form is not supported.']
]

function* idleKeyProblems(config: Config): Iterable<Problem> {
  const hasHeartbeats = config.number('heartbeat.interval.ms') > 0
  const needsInterval = 'It has no effect without heartbeat.interval.ms.'
  if (!hasHeartbeats && config.optional('heartbeat.action.query'))
    yield { key: 'heartbeat.action.query', message: needsInterval }
  if (!hasHeartbeats && config.given.has('topic.heartbeat.prefix'))
    yield { key: 'topic.heartbeat.prefix', message: needsInterval, isWarning: true }
  if (config.string('snapshot.mode') !== 'initial_only') return
  const message = 'It has no effect with snapshot.mode=initial_only, which uses no slot.'
  if (hasHeartbeats) yield { key: 'heartbeat.interval.ms', message, isWarning: true }
  if (config.boolean('slot.failover')) yield { key: 'slot.failover', message }
}

export function checkSettings(config: Config): Problem[] {
  const problems: Problem[] = forms.flatMap(([key, form, message]) => {
    const value = config.optional(key)
    return value === undefined || form.test(value) ? [] : [{ key, message }]
  })
  // A reference to a secret is resolved later, and the result is then checked.
  if (hostsOf(config).length === 0 && config.optional('database.hostname')?.includes('${') === false)
    problems.push({ key: 'database.hostname', message: 'Expected HOST or HOST:PORT, or several separated by commas.' })
  if (config.string('database.sslmode') === 'verify-ca' && !config.optional('database.sslrootcert'))
    problems.push({ key: 'database.sslrootcert', message: missingRootCertificate('database.sslrootcert') })
  problems.push(...idleKeyProblems(config))
  if (config.string('unavailable.value.placeholder') !== DEFAULT_PLACEHOLDER) {
    const message = "Gregor's SQL recognizes only the default placeholder, and would read this one as a column's value."
    problems.push({ key: 'unavailable.value.placeholder', message, isWarning: true })
  }
  for (const level of Object.keys(filterLevels)) {
    const [include, exclude] = [`${level}.include.list`, `${level}.exclude.list`]
    if (config.optional(include) && config.optional(exclude))
      problems.push({ key: exclude, message: `Set either ${include} or ${exclude}, not both.` })
    problems.push(...patternProblems(config, include), ...patternProblems(config, exclude))
  }
  return problems
}

export function patternProblems(config: Config, key: string): Problem[] {
  // JavaScript would read these Java escapes as plain letters.
  if (/\\[QEpPAZzh]/.test(config.optional(key) ?? ''))
    return [{ key, message: 'The escapes \\Q, \\p, \\A, \\Z and \\h are not supported.' }]
  try {
    patternsOf(config, key)
    return []
  } catch (error) {
    const cause = (error as Error).message.replace(/\/\^\(\?:(.*)\)\$\/i/, '$1')
    return [{ key, message: `${cause}. To match any text, write .* instead of *.` }]
  }
}
