import { asError } from '@gregor/base'
import type { Config, Problem } from '../../../kit/index.ts'
import { digestOf } from '../digest.ts'
import { type JdbcUrl, parseJdbcUrl } from './jdbc-url.ts'
import { debeziumNames } from './keys.ts'

/** The connector whose keys and defaults apply. */
export type Flavor = 'gregor' | 'debezium' | 'confluent'

const INSERTED_FIELD = /^transforms\..+\.(?:topic|partition|offset|timestamp|static)\.field$/

export interface Settings {
  readonly flavor: Flavor
  readonly url: JdbcUrl
  readonly user: string
  readonly password: string | undefined
  readonly insertMode: 'insert' | 'upsert' | 'update'
  readonly keyMode: 'none' | 'kafka' | 'record_key' | 'record_value'
  readonly keyFields: readonly string[]
  readonly onDelete: 'apply' | 'skip' | 'reject'
  readonly onTruncate: 'apply' | 'skip' | 'reject'
  /** Whether rows that a source's snapshot lacks are deleted. */
  readonly removesRows: boolean
  readonly included: readonly string[]
  readonly excluded: readonly string[]
  readonly placeholder: string
  readonly nameFormat: string
  /** Changes whenever a topic's records may go to other tables than before. */
  readonly routing: string
  /** The names of the fields that InsertField transforms add. */
  readonly insertedFields: readonly string[]
  /**
   * The sink always quotes names. If the original connector would leave them unquoted, the sink converts them to
   * lowercase, as Postgres would.
   */
  readonly isLowercase: boolean
  readonly canCreate: boolean
  readonly canEvolve: boolean
}

/** For a key that Debezium and Confluent name differently, returns the name that this config uses. */
export function keyNameIn(config: Config, flavor: Flavor, name: string): string {
  const other = debeziumNames.get(name)!
  return config.given.has(other) || (flavor === 'debezium' && !config.given.has(name)) ? other : name
}

export function settingsOf(config: Config, flavor: Flavor): Settings {
  const named = (name: string): string => keyNameIn(config, flavor, name)
  const actionOf = (key: string): Settings['onDelete'] => {
    if (config.boolean(key)) return 'apply'
    return flavor === 'confluent' || config.optional(key) === undefined ? 'reject' : 'skip'
  }
  const url = parseJdbcUrl(config.string('connection.url'))
  const isEvolving = config.optional('schema.evolution') === 'basic'
  const isUnquoted =
    flavor === 'debezium' ? !config.boolean('quote.identifiers') : config.optional('quote.sql.identifiers') === 'never'
  const nameFormat = config.string(named('table.name.format'))
  const transforms = [...config.given]
    .filter(([key]) => /^(?:transforms|predicates)\b/.test(key))
    .map(String)
    .sort()
  return {
    flavor,
    url,
    user: url.user ?? config.optional(named('connection.user')) ?? '',
    password: url.password ?? config.optional('connection.password'),
    insertMode: config.string('insert.mode') as Settings['insertMode'],
    keyMode: config.string(named('pk.mode')) as Settings['keyMode'],
    keyFields: config.list(named('pk.fields')),
    onDelete: actionOf('delete.enabled'),
    onTruncate: actionOf('truncate.enabled'),
    removesRows:
      config.boolean('delete.enabled') && (!config.given.has('truncate.enabled') || config.boolean('truncate.enabled')),
    included: config.list(flavor === 'confluent' ? 'fields.whitelist' : 'field.include.list'),
    excluded: config.list('field.exclude.list'),
    placeholder: config.string('unavailable.value.placeholder'),
    nameFormat,
    routing: digestOf([nameFormat, isUnquoted, url.schema, transforms]),
    insertedFields: [...config.given].flatMap(([key, name]) =>
      INSERTED_FIELD.test(key) ? name.trim().replace(/[?!]$/, '') : []
    ),
    isLowercase: isUnquoted && url.engine === 'postgres',
    canCreate: isEvolving || config.boolean('auto.create'),
    canEvolve: isEvolving || config.boolean('auto.evolve')
  }
}

const exclusive: readonly (readonly [string, string])[] = [
  ...debeziumNames,
  ['auto.create', 'schema.evolution'],
  ['auto.evolve', 'schema.evolution'],
  ['field.include.list', 'field.exclude.list']
]

export function checkSettings(config: Config, flavor: Flavor): Problem[] {
  const problems: Problem[] = exclusive
    .filter((pair) => pair.every((key) => config.given.has(key)))
    .map(([first, key]) => ({ key, message: `Set either ${first} or ${key}, not both.` }))
  if (!config.given.has('connection.url')) return problems
  try {
    return [...problems, ...conflictsOf(config, settingsOf(config, flavor))]
  } catch (error) {
    // A reference to a secret is resolved later, and validation then checks the result.
    if (config.string('connection.url').includes('${')) return problems
    return [...problems, { key: 'connection.url', message: asError(error).message }]
  }
}

function* conflictsOf(config: Config, settings: Settings): Iterable<Problem> {
  const { flavor, url, insertMode, keyMode, keyFields, nameFormat } = settings
  const named = (name: string): string => keyNameIn(config, flavor, name)
  const [mode, fields] = [named('pk.mode'), named('pk.fields')]
  for (const name of url.ignored) {
    yield { key: 'connection.url', message: `The URL parameter ${name} has no effect.`, isWarning: true }
  }
  if (settings.user === '') yield { key: named('connection.user'), message: 'Set the name of the database user.' }
  if (insertMode !== 'insert' && keyMode === 'none') {
    yield { key: mode, message: `insert.mode=${insertMode} needs a key. Set ${mode}, for example to record_key.` }
  }
  if (settings.onDelete === 'apply' && keyMode !== 'record_key') {
    yield { key: 'delete.enabled', message: `Deleting rows needs ${mode}=record_key.` }
  }
  if (keyMode === 'kafka' && keyFields.length !== 0 && keyFields.length !== 3) {
    yield {
      key: fields,
      message: `With ${mode}=kafka, specify three columns, one each for the topic, partition and offset.`
    }
  }
  if (keyMode === 'none' && keyFields.length > 0) {
    const message = `${fields} has no effect with ${mode}=none.`
    yield flavor === 'gregor' ? { key: fields, message } : { key: fields, message, isWarning: true }
  }
  const dialect = config.optional('dialect.name')
  if (dialect && !dialect.toLowerCase().startsWith(url.engine)) {
    yield { key: 'dialect.name', message: `${dialect} does not agree with connection.url.` }
  }
  const rest = nameFormat.replaceAll(flavor === 'confluent' ? '${topic}' : /\$\{(?:topic|source\.\w+)\}/g, 'x')
  if (rest.includes('${') || !/^[^.]+(?:\.[^.]+){0,2}$/.test(rest)) {
    const allowed = flavor === 'confluent' ? '${topic}' : '${topic} and ${source.FIELD}'
    yield { key: named('table.name.format'), message: `Expected TABLE or SCHEMA.TABLE, which may contain ${allowed}.` }
  }
}
