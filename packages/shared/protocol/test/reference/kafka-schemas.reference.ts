import { beforeAll, describe, expect, test } from '@jest/globals'
import { apiSchemas, dataSchemas } from '../../src/generator/schemas.ts'
import type { Field } from '../../src/schema/schema.ts'
import { parseVersions } from '../../src/schema/versions.ts'
import { ownFacts, referenceFacts } from './facts.ts'
import { readReference, type ReferenceMessage } from './reference.ts'

/**
 * Compares every schema with Kafka's version of it. Before running this file with `npm test -- schemas`, unpack Kafka's
 * schemas into the directory named by GREGOR_KAFKA_MESSAGES. Plain `npm test` skips the file, because it needs more
 * than just Node.
 */
let reference: Map<string, ReferenceMessage>

beforeAll(() => {
  const directory = process.env['GREGOR_KAFKA_MESSAGES']
  if (!directory) throw new Error("GREGOR_KAFKA_MESSAGES must name the directory of Kafka's message schemas")
  reference = readReference(directory)
})

/** The API keys between 52 and 82 that Kafka's brokers and controllers use internally. Gregor uses gRPC instead. */
const INTERNAL_KEYS = [52, 53, 54, 56, 58, 59, 62, 63, 67, 70, 73, 82]

function expectSame(name: string, own: { versions: string; flexible: string; fields: readonly Field[] }): void {
  const message = reference.get(name)
  if (!message) throw new Error(`the reference has no ${name}`)
  const stable = stableVersions(message)
  const range = parseVersions(own.versions as '0')
  expect({ versions: range, flexible: own.flexible, fields: ownFacts(own.fields, range) }).toEqual({
    versions: stable,
    flexible: message.flexibleVersions,
    fields: referenceFacts(message.fields, message, stable)
  })
}

function stableVersions(message: ReferenceMessage): { min: number; max: number } {
  const { min, max } = parseVersions(message.validVersions as '0')
  // This flag appears only in the request schema, but it applies to the response too.
  const request = reference.get(message.name.replace(/Response$/, 'Request'))
  return { min, max: request?.latestVersionUnstable ? max - 1 : max }
}

describe.each(apiSchemas)('$name', (schema) => {
  const { name, key, versions, flexible } = schema

  test("the request's key and fields match Kafka's", () => {
    expect(reference.get(`${name}Request`)?.apiKey).toBe(key)
    expectSame(`${name}Request`, { versions, flexible, fields: schema.request })
  })

  test("the response's fields match Kafka's", () => {
    expect(reference.get(`${name}Response`)?.apiKey).toBe(key)
    expectSame(`${name}Response`, { versions, flexible, fields: schema.response })
  })
})

test.each(dataSchemas)("$name matches Kafka's schema", (schema) => expectSame(schema.name, schema))

test('there is a schema for every current API key that clients may use', () => {
  const live = [...reference.values()].filter(
    ({ type, validVersions }) => type === 'request' && validVersions !== 'none'
  )
  const keys = live.map(({ apiKey }) => apiKey!).filter((key) => !INTERNAL_KEYS.includes(key))
  expect(apiSchemas.map(({ key }) => key)).toEqual(keys.sort((left, right) => left - right))
})
