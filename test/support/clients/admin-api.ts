import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { routeOf } from '@gregor/admin'
import { operations } from '@gregor/admin/operations'
import type { LocalCluster } from '@gregor/server'
import { Ajv2020 } from 'ajv/dist/2020.js'
import { http, type HttpOptions, type HttpReply, urlOf } from './http.ts'
import { repository } from '../sources.ts'

interface Response {
  readonly content: { readonly 'application/json': { readonly schema: object } }
}

interface OpenApi {
  readonly paths: Record<string, Record<string, { readonly responses: { readonly 200: Response } }>>
  readonly components: { readonly responses: { readonly Error: Response } }
}

export const openApiText = readFileSync(join(repository, 'docs/reference/openapi.json'), 'utf8')

// The OpenAPI file allows extra fields so that later releases can add them. The tests are stricter, because this
// release must not send undocumented fields.
const openApi = JSON.parse(openApiText, (_key, value: { type?: unknown; properties?: unknown } | null) =>
  value?.type === 'object' && value.properties !== undefined ? { additionalProperties: false, ...value } : value
) as OpenApi
const ajv = new Ajv2020()

/** Calls an operation's endpoint. Throws if the response does not match the OpenAPI file. */
export async function callOperation(
  cluster: Pick<LocalCluster, 'layout'>,
  name: string,
  input: Readonly<Record<string, unknown>> = {},
  options: HttpOptions = {}
): Promise<HttpReply> {
  const { method, path, fields } = routeOf(operations.find((operation) => operation.name === name)!)
  const url = new URL(
    path.replaceAll(/\{(\w+)\}/g, (_, key: string) => encodeURIComponent(String(input[key]))),
    urlOf(cluster)
  )
  const given = Object.entries(input).filter(([key]) => fields.find((field) => field.name === key)?.in !== 'path')
  const hasBody = method !== 'GET' && method !== 'DELETE'
  for (const [key, values] of hasBody ? [] : given)
    for (const value of [values].flat()) url.searchParams.append(key, String(value))
  const reply = await http(url.href, { method, ...(hasBody && { json: Object.fromEntries(given) }), ...options })
  const { content } =
    reply.status === 200
      ? openApi.paths[path]![method.toLowerCase()]!.responses[200]
      : openApi.components.responses.Error
  if (ajv.validate(content['application/json'].schema, reply.json)) return reply
  throw new Error(
    `the response of ${name} does not match the OpenAPI file: ${JSON.stringify(ajv.errors)}\n${reply.text}`
  )
}
