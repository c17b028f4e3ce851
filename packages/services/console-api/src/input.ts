import { validate } from '@gregor/admin'
import { integer, type Schema, string } from '@gregor/admin/schema'
import type { HttpRequest } from '@gregor/http'

/** Be lenient, because HTML forms send numbers as strings and the UI sends entire rows, including unneeded fields. */
const lenient = { allowsQuotedNumbers: true, ignoresUnknown: true }

export const inputOf = <Value>(schema: Schema<Value>, value: unknown): Value => validate(schema, value, lenient)

export async function bodyOf<Value>(
  request: Pick<HttpRequest, 'json'>,
  schema: Schema<Value>,
  bytesMax?: number
): Promise<Value> {
  return inputOf(schema, await request.json(bytesMax))
}

export const queryOf = <Value>({ query }: Pick<HttpRequest, 'query'>, schema: Schema<Value>): Value =>
  inputOf(schema, Object.fromEntries(query))

/** An offset or a timestamp. */
export const long = integer(undefined, { min: 0 })

/** A string that is limited only by the size of the body. */
export const longText: Schema<string> = { ...string(), maxLength: Infinity }
