import {
  ADMIN_API,
  CLUSTER_HEADER,
  type InputField,
  type Operation,
  permissionText,
  routeOf,
  validate
} from '@gregor/admin'
import { onAbort, Semaphore } from '@gregor/base'
import { HttpError, type HttpRequest, json, type Part, type Route } from '@gregor/http'
import { requirePermission } from '@gregor/runtime/calls'
import { objectOf, openApi } from './openapi.ts'

type Input = Readonly<Record<string, unknown>>

const booleans = new Map([
  ['', true],
  ['true', true],
  ['false', false]
])

/** The routes of `/admin/v1`: one for each operation, and the OpenAPI file. */
export const operationRoutes = (
  operations: readonly Operation[],
  privateOperations: readonly Operation[] = []
): readonly Route[] => [
  ...[...operations, ...privateOperations].map(operationRoute),
  {
    method: 'GET',
    path: `${ADMIN_API}/openapi.json`,
    doc: 'Returns the OpenAPI 3.1 description of these routes.',
    permission: 'none',
    handle: () => json(openApi(operations))
  }
]

function operationRoute(operation: Operation): Route {
  const { summary, permission, isReadOnly, runsOn, atOnceMax } = operation
  const turns: Part<Semaphore> | undefined =
    atOnceMax === undefined ? undefined : { open: () => new Semaphore(atOnceMax) }
  const { method, path, fields } = routeOf(operation)
  return {
    method,
    path,
    doc: summary,
    permission: permissionText(permission),
    ...(isReadOnly && { isReadOnly }),
    ...(runsOn && { servesCommand: true }),
    async handle(request) {
      requireCluster(request)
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

function requireCluster({ headers, node }: HttpRequest): void {
  const wanted = headers[CLUSTER_HEADER]
  if (wanted !== undefined && wanted !== node.metadata.image.clusterId)
    throw new HttpError(421, 'This broker belongs to another cluster.')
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
