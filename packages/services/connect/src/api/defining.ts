import { type ConnectorConfig, connectPath } from '@gregor/admin/connect'
import { HttpError, type HttpRequest, type HttpResponse, json } from '@gregor/http'
import { type JobDefinition, jobsOf, type StoredJob } from '@gregor/jobs'
import { CONNECTOR_JOB_KIND, configOf, type ConnectorJob } from '../config/index.ts'
import type { Problem } from '../kit/index.ts'
import { configIn, creationIn, withName } from './bodies.ts'
import { lackingSecrets } from './job-copies.ts'
import { type Connector, connectorOf, findConnector } from './stored-connectors.ts'
import { isError, validate, type Validated } from './validation.ts'
import { infoOf } from './views.ts'

interface Definition {
  readonly config: ConnectorConfig
  readonly previous: Connector | undefined
  readonly target: JobDefinition['target']
}

export async function createConnector(request: HttpRequest): Promise<HttpResponse> {
  const creation = creationIn(await request.json())
  const name = creation.config['name']!
  if ((await findConnector(request, name)) !== undefined) throw new HttpError(409, `Connector ${name} already exists`)
  return define(request, { ...creation, previous: undefined })
}

export async function putConfig(request: HttpRequest): Promise<HttpResponse> {
  const name = request.param('connector')
  const config = withName(name, configIn(await request.json()))
  const previous = await findConnector(request, name)
  return define(request, { config, previous, target: previous?.target ?? 'running' })
}

/**
 * Patches a config (KIP-477). The patch is applied to the masked config, so a client that changes an address must send
 * the secrets again.
 */
export async function patchConfig(request: HttpRequest): Promise<HttpResponse> {
  const previous = await connectorOf(request)
  const config = withName(previous.name, configIn(await request.json(), infoOf(previous).config))
  return define(request, { config, previous, target: previous.target })
}

async function define(request: HttpRequest, definition: Definition): Promise<HttpResponse> {
  const { config, previous } = definition
  const validated = await validate(request, config, { previous, connects: true })
  if ('forwarded' in validated) return validated.forwarded
  const errors = validated.problems.filter(isError)
  if (errors.length > 0) throw new HttpError(400, invalidText(errors))
  const info = infoOf((await store(request, definition, validated)) as Connector)
  const warnings = validated.problems.map(({ message }) => message)
  const body = warnings.length === 0 ? info : { ...info, gregor: { warnings } }
  if (previous !== undefined) return json(body)
  return json(body, { status: 201, headers: { location: `${request.origin}${connectPath}/connectors/${info.name}` } })
}

async function store(
  { node, caller }: HttpRequest,
  { previous, target }: Definition,
  validated: Validated
): Promise<StoredJob> {
  const { plugin, config } = configOf(validated.resolved.config)
  const program = {
    config: { config: validated.config } satisfies ConnectorJob,
    connector: { type: plugin.type, class: plugin.name },
    taskCount: plugin.isSingleTask ? 1 : config.number('tasks.max'),
    broker: validated.broker,
    lacksSecrets: lackingSecrets(validated.config),
    target
  }
  const jobs = jobsOf(node)
  if (previous === undefined)
    return jobs.create(caller, { ...program, name: config.string('name'), kind: CONNECTOR_JOB_KIND })
  // Deployment tools keep resending the config, because the masked config that they read never equals their own copy.
  if (previous.owner === caller.principal && isSame(previous.config.config, validated.config)) return previous
  const { withheld } = previous.config
  if (
    withheld !== undefined &&
    isSame({ ...previous.config.config, ...withheld }, { ...validated.config, ...withheld })
  ) {
    const config = { config: validated.config, withheld } satisfies ConnectorJob
    return jobs.supplySecrets(caller, previous, { config, lacksSecrets: program.lacksSecrets })
  }
  return jobs.replace(caller, previous, { ...program, keepState: true, outlivesOwner: true })
}

const isSame = (a: ConnectorConfig, b: ConnectorConfig): boolean =>
  Object.keys({ ...a, ...b }).every((key) => a[key] === b[key])

function invalidText(errors: readonly Problem[]): string {
  return [
    `Connector configuration is invalid and contains the following ${errors.length} error(s):`,
    ...errors.map(({ key, message }) => (message.includes(key) ? message : `${key}: ${message}`)),
    'You can also find the above list of errors at the endpoint `/connector-plugins/{connectorType}/config/validate`'
  ].join('\n')
}
