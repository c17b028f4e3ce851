import { expectation, type Operation, permissionText, routeOf } from '@gregor/admin'
import type { Schema } from '@gregor/admin/schema'
import { groupBy } from '@gregor/base'
import { errorStatuses } from '../http/openapi.ts'
import { table } from './table.ts'

export const adminApiIntroduction = `Every broker serves these routes on its admin port. [openapi.json](openapi.json) describes them in OpenAPI 3.1, and brokers serve that file as \`/admin/v1/openapi.json\`.

\`\`\`sh
curl localhost:9644/admin/v1/topics -H 'Content-Type: application/json' -d '{"topic": "orders", "partitions": 6}'
curl localhost:9644/admin/v1/topics/orders
\`\`\`

- Callers [log in](../operate/security.md#http) as they do on the Kafka port, and their ACLs apply. Lists contain only the resources that the caller may see. Changes appear in the audit log.
- Set \`Content-Type: application/json\` on every POST and on every request that has a body. Cross-site browser requests are rejected.
- Unknown fields are rejected. To pass a list in a query string, repeat the parameter.
- With \`console.read.only=true\`, the broker rejects every request that would change something, except those of the \`gregor\` command.
- A successful response has status 200. Later releases may add fields to it. An error is JSON with \`error_code\` and \`message\`. Some errors also have a stable \`reason\`, with its values in \`fields\`:

${table(['status', 'meaning'], Object.entries(errorStatuses)).trimEnd()}`

const sources = {
  leaders: 'The data comes from the leaders of the partitions.',
  coordinator: 'The data comes from the coordinator of the group.',
  controller: 'The data comes from the active controller.',
  'any broker': 'The operation runs in the broker that receives the request.'
} as const

export const adminApiReference = (operations: readonly Operation[]): string => operations.map(section).join('\n')

function section(operation: Operation): string {
  const { name, summary, permission, runsOn, result } = operation
  const { method, path, fields } = routeOf(operation)
  const inputs = fields.flatMap((field) => [
    [`\`${field.name}\``, `${field.in}${field.isRequired ? ', required' : ''}`, ...columnsOf(field.schema)],
    ...nestedFields(field.schema, field.name).map(([nested, schema]) => [`\`${nested}\``, '', ...columnsOf(schema)])
  ])
  const results = nestedFields(result, '').map(([field, schema]) => [`\`${field}\``, ...columnsOf(schema)])
  return [
    `## ${name}\n`,
    `\`${method} ${path}\`\n`,
    `${summary}${runsOn === undefined ? '' : ` ${sources[runsOn]}`}\n`,
    `Permission: ${permissionText(permission)}.\n`,
    ...(inputs.length === 0 ? [] : [table(['input', 'where', 'value', 'meaning'], inputs)]),
    ...(results.length === 0 ? [] : [table(['result', 'value', 'meaning'], results)])
  ].join('\n')
}

const columnsOf = (schema: Schema): string[] => [valueText(schema), schema.description ?? '']

function valueText(schema: Schema): string {
  const { items, additionalProperties, anyOf } = schema
  if (anyOf !== undefined) return [...new Set(anyOf.map(valueText))].join(' or ')
  if (items !== undefined) return `a list (each ${valueText(items)})`
  return additionalProperties === undefined ? expectation(schema) : `a map (each ${valueText(additionalProperties)})`
}

/** Lists all fields under `schema` by path, such as `topics[].name`. A union's shared fields are listed once. */
function nestedFields({ properties = {}, items, anyOf = [] }: Schema, path: string): [string, Schema][] {
  const fields = Object.entries(properties).flatMap(([key, field]): [string, Schema][] => {
    const name = path === '' ? key : `${path}.${key}`
    return [[name, field], ...nestedFields(field, name)]
  })
  const inItems = items === undefined ? [] : nestedFields(items, `${path}[]`)
  const all = [...fields, ...inItems, ...anyOf.flatMap((choice) => nestedFields(choice, path))]
  return Array.from(
    groupBy(all, ([name]) => name),
    ([name, same]) => [name, merged(same.map(([, schema]) => schema))]
  )
}

/** Merges the schemas of one field, such as `kind`, across the variants of a union. */
function merged(schemas: readonly Schema[]): Schema {
  const values = schemas.flatMap((schema) => schema.enum ?? [])
  const description = [...new Set(schemas.flatMap((schema) => schema.description ?? []))].join(' ')
  return { ...schemas.at(-1)!, description, ...(values.length > 0 && { enum: [...new Set(values)] }) }
}
