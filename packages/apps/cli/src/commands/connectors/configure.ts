import { type ConnectorConfig, type ConnectorInfo, problemsIn } from '@gregor/admin/connect'
import { count } from '@gregor/base/format'
import { InvalidInputError } from '@gregor/client'
import { printableLines } from '../../format/printable-lines.ts'
import type { Report } from '../../report.ts'
import type { TerminalSession } from '../../terminal-session.ts'
import { readConfigInput } from './config-input.ts'
import type { ConfigInput } from './json-config.ts'
import { type ClientOptions, ConnectClient, connectorPath } from './connect-client.ts'
import { awaitState, type WaitOptions, warn } from './lifecycle.ts'

/**
 * Commander passes the optional name and the settings separately, but the first argument may actually be a setting
 * rather than a name.
 */
const withInput =
  <Options extends ClientOptions>(
    run: (session: TerminalSession, client: ConnectClient, input: ConfigInput, options: Options) => Promise<Report>
  ) =>
  async (
    session: TerminalSession,
    first: string | undefined,
    rest: readonly string[],
    options: Options & { readonly file?: string }
  ): Promise<Report> => {
    const input = await readConfigInput(session, first === undefined ? [] : [first, ...rest], options.file)
    return run(session, new ConnectClient(session, options), input, options)
  }

function nameIn(config: ConnectorConfig): string {
  const name = config['name']?.trim()
  if (!name) throw new InvalidInputError('give the name of the connector as the first argument, or in the file')
  return name
}

function requireClass(config: ConnectorConfig): void {
  if (!config['connector.class']?.trim())
    throw new InvalidInputError('the config needs connector.class; `gregor connectors plugins` lists the classes')
}

/**
 * If a name is given without a class, validates the stored config of that connector, overridden by the given settings.
 */
export const validate = withInput(async (_, client, input, { file }: ClientOptions & { readonly file?: string }) => {
  const isStored = file === undefined && 'name' in input.config && !('connector.class' in input.config)
  const stored =
    isStored && (await client.call<ConnectorConfig>('GET', `${connectorPath(nameIn(input.config))}/config`))
  const config = { ...stored, ...input.config }
  requireClass(config)
  const { errors, warnings } = problemsIn(await client.validate(config, { connects: true }))
  const lines = [
    ...errors.map((error) => `error: ${error}`),
    ...warnings.map((warning) => `warning: ${warning}`),
    `the config ${verdictOf(errors.length, warnings.length)}`
  ]
  const healthy = errors.length === 0
  return { json: { valid: healthy, errors, warnings }, text: printableLines(lines.join('\n')), healthy }
})

function verdictOf(errors: number, warnings: number): string {
  if (errors > 0) return `has ${count(errors, 'error')}`
  return warnings > 0 ? `has ${count(warnings, 'warning')}` : 'is valid'
}

export const create = withInput(async (session, client, input, options: WaitOptions & { readonly stopped?: true }) => {
  const name = nameIn(input.config)
  requireClass(input.config)
  const initialState = options.stopped ? 'STOPPED' : input.initialState?.toUpperCase()
  const body = { name, config: { ...input.config, name }, initial_state: initialState }
  const created = await client.call<ConnectorInfo>('POST', '/connectors', body)
  const wanted = initialState === 'STOPPED' ? 'stopped' : initialState === 'PAUSED' ? 'paused' : 'running'
  return outcome(session, client, created, { wanted: [wanted], wait: options.wait })
})

interface UpdateOptions extends WaitOptions {
  readonly file?: string
  readonly unset?: readonly string[]
}

export const update = withInput(async (session, client, { config }, { file, unset = [], wait }: UpdateOptions) => {
  const name = nameIn(config)
  if (file === undefined && unset.length === 0 && Object.keys(config).length === 1)
    throw new InvalidInputError('there is nothing to change; give key=value, --unset or --file')
  const path = `${connectorPath(name)}/config`
  // A PUT would create the connector if the name is misspelled.
  const stored = await client.call<ConnectorConfig>('GET', path)
  for (const key of unset) {
    if (key in config) throw new InvalidInputError(`${key} cannot be both set and unset`)
    if (!(key in stored)) throw new InvalidInputError(`the config of ${name} has no key ${key}`)
  }
  const body = { ...config, name, ...Object.fromEntries(unset.map((key) => [key, null])) }
  const changed = await client.call<ConnectorInfo>(file === undefined ? 'PATCH' : 'PUT', path, body)
  return outcome(session, client, changed, { wanted: ['running', 'paused', 'stopped'], wait })
})

async function outcome(
  session: TerminalSession,
  client: ConnectClient,
  { name, gregor }: ConnectorInfo,
  waiting: Omit<Parameters<typeof awaitState>[2], 'name'>
): Promise<Report> {
  const warnings = gregor?.warnings ?? []
  warn(session, warnings)
  const report = await awaitState(session, client, { name, ...waiting })
  return { ...report, json: { ...report.json, warnings } }
}
