import {
  ADMIN_API,
  type InputField,
  type Operation,
  type Permission,
  permissionText,
  routeOf,
  validate
} from '@gregor/admin'
import { onAbort, Semaphore } from '@gregor/base'
import {
  type Caller,
  HttpError,
  type HttpRequest,
  json,
  type Part,
  type Permission as AclPermission,
  permissions,
  type Route
} from '@gregor/http'
import { objectOf, openApi } from './openapi.ts'

type Input = Readonly<Record<string, unknown>>

const booleans = new Map([
  ['', true],
  ['true', true],
  ['false', false]
])

/** The routes of `/admin/v1`: one for each operation, and the OpenAPI file. */
export const operationRoutes = (operations: readonly Operation[]): readonly Route[] => [
  ...operations.map(operationRoute),
  {
    method: 'GET',
    path: `${ADMIN_API}/openapi.json`,
    doc: 'Returns the OpenAPI 3.1 description of these routes.',
    permission: 'none',
    handle: () => json(openApi(operations))
  }
]

function operationRoute(operation: Operation): Route {
  const { summary, permission, isReadOnly, atOnceMax } = operation
  const turns: Part<Semaphore> | undefined =
    atOnceMax === undefined ? undefined : { open: () => new Semaphore(atOnceMax) }
  const { method, path, fields } = routeOf(operation)
  return {
    method,
    path,
    doc: summary,
    permission: permissionText(permission),
    ...(isReadOnly && { isReadOnly }),
    async handle(request) {
      // Cluster-level permissions do not depend on the input, so check them first. A caller without the permission gets
      // 403 even for invalid input.
      requirePermission(request.caller, permission, {})
      const input = await inputOf(request, fields)
      requirePermission(request.caller, permission, input)
      if (turns !== undefined) await takeTurn(request, turns)
      return json(await operation.run(request.session, input as never))
    }
  }
}

/** The turn lasts until the response has been sent. */
async function takeTurn({ node, signal }: HttpRequest, turns: Part<Semaphore>): Promise<void> {
  onAbort(signal, await node.part(turns).acquire())
  if (signal.aborted) throw new HttpError(503, 'The request ended while it was waiting for its turn.')
}

async function inputOf(request: HttpRequest, fields: readonly InputField[]): Promise<Input> {
  const { query, param } = request
  const schemaOf = (place: InputField['in']) => objectOf(fields.filter((field) => field.in === place))
  const entryOf = (name: string, values: readonly string[]): [string, unknown] => {
    const type = fields.find((field) => field.name === name)?.schema.type
    if (type === 'array') return [name, values]
    if (values.length > 1) throw new HttpError(400, `"${name}" must be given only once.`)
    return [name, type === 'boolean' ? (booleans.get(values[0]!) ?? values[0]) : values[0]]
  }
  const inPath = fields.filter((field) => field.in === 'path').map(({ name }) => entryOf(name, [param(name)]))
  const inQuery = Array.from(new Set(query.keys()), (name) => entryOf(name, query.getAll(name)))
  return {
    ...validate(schemaOf('path'), Object.fromEntries(inPath), { allowsQuotedNumbers: true }),
    ...validate(schemaOf('query'), Object.fromEntries(inQuery), { allowsQuotedNumbers: true }),
    ...validate(schemaOf('body'), (await request.json()) ?? {})
  }
}

/**
 * Checks the caller's permissions for the cluster and for the resources that the input names. Brokers check the
 * remaining permissions when they handle the operation's requests.
 */
function requirePermission(caller: Caller, permission: Permission, input: Input): void {
  for (const resource of ['cluster', 'topic', 'group', 'transactionalId'] as const) {
    const name = input[resource]
    if (resource !== 'cluster' && typeof name !== 'string') continue
    for (const operation of [permission[resource] ?? []].flat()) {
      // As in Kafka, the Create permission on the cluster allows the caller to create any topic.
      if (resource === 'topic' && operation === 'Create' && caller.may(permissions.cluster.create)) continue
      const required = Object.values<AclPermission>(permissions[resource]).find((known) => known.name === operation)!
      caller.require(required, resource === 'cluster' ? undefined : String(name))
    }
  }
}
