import { validate } from '@gregor/admin'
import type { Schema } from '@gregor/admin/schema'
import type { HttpRequest } from '@gregor/http'

/** Forms send numbers as strings, and pages send back rows that have more fields than a route needs. */
const lenient = { allowsQuoted: true, ignoresUnknown: true }

export const inputOf = <Value>(schema: Schema<Value>, value: unknown): Value => validate(schema, value, lenient)

export async function bodyOf<Value>(
  request: Pick<HttpRequest, 'json'>,
  schema: Schema<Value>,
  bytesMax?: number
): Promise<Value> {
  return inputOf(schema, await request.json(bytesMax))
}
