import { type InputField, type Operation, permissionText, routeOf } from '@gregor/admin'
import * as s from '@gregor/admin/schema'
import { version } from '@gregor/base/version'

export const errorStatuses = {
  400: 'The input is invalid, or Kafka rejected it.',
  401: 'The cluster requires a login.',
  403: 'The caller lacks a permission, the request comes from another site, or console.read.only is set.',
  404: 'The resource does not exist.',
  405: 'The path does not support the method.',
  409: 'The current state of the cluster does not allow the operation.',
  415: 'The Content-Type of the request is not application/json.',
  421: 'The Host header contains a host name that this broker does not accept (see console.hosts).',
  503: 'A broker is unavailable, or is too old (reason `too-old`). The request may succeed later.'
} as const

const jsonOf = (schema: object): object => ({ 'application/json': { schema } })

export const objectOf = (fields: readonly InputField[]): s.Schema<Readonly<Record<string, unknown>>> =>
  s.object(Object.fromEntries(fields.map((it) => [it.name, it.isRequired ? it.schema : s.optional(it.schema)])))

export function openApi(operations: readonly Operation[]): object {
  const paths: Record<string, object> = {}
  for (const operation of operations) {
    const { method, path } = routeOf(operation)
    paths[path] = { ...paths[path], [method.toLowerCase()]: entryOf(operation) }
  }
  const error = s.object({
    error_code: s.integer('The HTTP status, or a longer code that starts with the HTTP status.'),
    message: s.string(),
    reason: s.optional(s.string('A stable name of the cause, such as `too-old`.')),
    fields: s.optional(s.record({}, 'The values that belong to the reason.'))
  })
  const statuses = Object.entries(errorStatuses).map(([status, meaning]) => `${status}: ${meaning}`)
  return {
    openapi: '3.1.0',
    info: { title: 'Gregor admin API', version, license: { name: 'Apache-2.0', identifier: 'Apache-2.0' } },
    servers: [{ url: '/', description: 'The admin port of any broker.' }],
    // The empty security requirement applies to clusters that use client certificates or have no authentication.
    security: [{}, { basic: [] }, { bearer: [] }],
    paths,
    components: {
      securitySchemes: { basic: { type: 'http', scheme: 'basic' }, bearer: { type: 'http', scheme: 'bearer' } },
      responses: { Error: { description: statuses.join('\n\n'), content: jsonOf(error) } }
    }
  }
}

function entryOf(operation: Operation): object {
  const { name, summary, permission, result } = operation
  const { method, fields } = routeOf(operation)
  const inBody = fields.filter((field) => field.in === 'body')
  return {
    operationId: name.replaceAll(/[ -](\w)/g, (_, letter: string) => letter.toUpperCase()),
    tags: name.split(' ', 1),
    summary,
    description: `Permission: ${permissionText(permission)}.`,
    parameters: fields
      .filter((field) => field.in !== 'body')
      .map(({ schema: { description, ...schema }, ...field }) => ({
        name: field.name,
        in: field.in,
        required: field.isRequired,
        description,
        schema
      })),
    // A POST always needs a body, because its content type proves that the request is not a cross-site form submission.
    ...((inBody.length > 0 || method === 'POST') && {
      requestBody: { required: true, content: jsonOf({ ...objectOf(inBody), additionalProperties: false }) }
    }),
    responses: {
      200: { description: 'The operation succeeded.', content: jsonOf(result) },
      default: { $ref: '#/components/responses/Error' }
    }
  }
}
