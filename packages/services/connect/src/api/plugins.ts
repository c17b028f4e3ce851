import { type KeyDefinition, type PluginInfo, SECRET_MASK, type Validation } from '@gregor/admin/connect'
import { HttpError, type HttpRequest, type HttpResponse, json } from '@gregor/http'
import { keysOf, pluginOf, unknownPluginText } from '../config/keys.ts'
import { maskConfig } from '../config/masks.ts'
import { plugins } from '../connectors/catalog.ts'
import type { ConfigKey, Plugin, Problem } from '../kit/index.ts'
import { configIn } from './bodies.ts'
import { findConnector } from './stored-connectors.ts'
import { isError, validate } from './validation.ts'

export function listPlugins({ node: { version } }: HttpRequest): HttpResponse {
  return json(
    plugins.map(({ name, type, doc }): PluginInfo => ({ class: name, type, version, gregor: { documentation: doc } }))
  )
}

function pluginInPath({ param }: HttpRequest, status: number): Plugin {
  const plugin = pluginOf(param('plugin'))
  if (plugin === undefined) throw new HttpError(status, unknownPluginText(param('plugin')))
  return plugin
}

/** KIP-769. */
export const readPluginKeys = (request: HttpRequest): HttpResponse =>
  json(definitionsOf(keysOf(pluginInPath(request, 404), new Map())))

export async function validateConfig(request: HttpRequest): Promise<HttpResponse> {
  const plugin = pluginInPath(request, 400)
  const given = configIn(await request.json(), { 'connector.class': plugin.name })
  if (pluginOf(given['connector.class']) !== plugin) {
    throw new HttpError(
      400,
      `Included connector type ${given['connector.class']} does not match request type ${plugin.name}`
    )
  }
  const previous = await findConnector(request, given['name'] ?? '')
  const validated = await validate(request, given, { previous, connects: request.query.get('connect') !== 'false' })
  return 'forwarded' in validated
    ? validated.forwarded
    : json({ ...validationOf(plugin, given, validated.problems), name: given['connector.class'] })
}

function validationOf(
  plugin: Plugin,
  given: Readonly<Record<string, string>>,
  problems: readonly Problem[]
): Omit<Validation, 'name'> {
  const keys = keysOf(plugin, new Map(Object.entries(given)))
  const definitions = definitionsOf(keys)
  const shown = new Map(Object.entries(maskConfig(given).masked))
  const names = new Set([...keys.map(({ name }) => name), ...problems.map(({ key }) => key)])
  const configs = Array.from(names, (name, index) => {
    const key = keys[index]
    const own = problems.filter((problem) => problem.key === name)
    // Mask the value of an unknown key, because the key may be misspelled and hold a secret.
    const isHidden = key === undefined && shown.has(name) && own.some(isError)
    const value = {
      name,
      value: isHidden ? SECRET_MASK : (shown.get(name) ?? key?.default ?? null),
      recommended_values: key?.choices ?? [],
      errors: own.filter(isError).map(({ message }) => message),
      visible: true,
      gregor: { warnings: own.filter((problem) => !isError(problem)).map(({ message }) => message) }
    }
    return { definition: definitions[index] ?? null, value }
  })
  const groups = [...new Set(keys.map(({ group }) => group))]
  return { error_count: problems.filter(isError).length, groups, configs }
}

function definitionsOf(keys: readonly ConfigKey[]): KeyDefinition[] {
  return keys.map((key) => ({
    name: key.name,
    type: key.type,
    required: key.isRequired === true,
    default_value: key.default ?? null,
    importance: key.isRequired ? 'HIGH' : 'MEDIUM',
    documentation: key.doc,
    group: key.group,
    width: 'NONE',
    display_name: key.name,
    dependents: [],
    order_in_group: keys.filter(({ group }) => group === key.group).indexOf(key) + 1,
    gregor: { choices: key.choices ?? [] }
  }))
}
