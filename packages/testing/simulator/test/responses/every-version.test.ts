// Calls every version of every advertised API against a fully populated cluster. If a field is set in one version, it
// must be set in all versions that have the field. No version may cause an error.
import { ErrorCode } from '@gregor/protocol'
import { beforeAll, describe, expect, test } from '@jest/globals'
import { apiSchemas } from '../../../../shared/protocol/src/generator/schemas.ts'
import type { ApiSchema } from '../../../../shared/protocol/src/schema/schema.ts'
import { parseVersions } from '../../../../shared/protocol/src/schema/versions.ts'
import { advertisedApis } from '@gregor/kafka-api'
import { FullCluster } from './full-cluster.ts'
import { apiOf, type AnyApi, cut, filledIn, has, placesIn, type Message } from './message-fields.ts'
import { questions } from './full-answers.ts'

let full: FullCluster
beforeAll(async () => {
  full = await FullCluster.start()
}, 60_000)

/**
 * These errors come from a broker that is not the leader or coordinator. They tell the client to use another broker.
 */
const notHere = new Set<string>(['NOT_LEADER_OR_FOLLOWER', 'NOT_COORDINATOR'])
const passing = new Set<string>([
  'CONCURRENT_TRANSACTIONS',
  'COORDINATOR_LOAD_IN_PROGRESS',
  'COORDINATOR_NOT_AVAILABLE'
])

const nameOf = (code: unknown): string =>
  Object.entries(ErrorCode).find(([, known]) => known === code)?.[0] ?? String(code)

function errorsIn(value: unknown): string[] {
  if (Array.isArray(value)) return value.flatMap(errorsIn)
  if (value === null || typeof value !== 'object' || Buffer.isBuffer(value)) return []
  return Object.entries(value).flatMap(([key, inner]) =>
    /errorcode$/i.test(key) && inner !== 0 ? [nameOf(inner)] : errorsIn(inner)
  )
}

interface Reply {
  readonly response: Message
  readonly errors: readonly string[]
}

/** Returns the response from each live broker. */
async function responses(schema: ApiSchema, api: AnyApi, version: number): Promise<Reply[]> {
  const { ask } = questions[schema.name]!
  const found: Reply[] = []
  for (const [broker, client] of full.links) {
    for (let attempt = 0; ; attempt++) {
      const request = cut(schema.request, await ask(full, version, broker), version)
      const response = await client.request(api, version, request)
      const errors = errorsIn(response)
      if (attempt < 100 && errors.some((error) => passing.has(error))) continue
      found.push({ response, errors })
      break
    }
  }
  return found
}

/** Error and throttle fields are empty in a successful response. */
const errorFields = /(^|\.)(\w*[eE]rrorCode|\w*[eE]rrorMessage|throttleTimeMs)$/

describe.each(advertisedApis)('$name', ({ apiKey, name, maxVersion }) => {
  const schema = apiSchemas.find(({ key }) => key === apiKey)!
  const { min } = parseVersions(schema.versions)
  const versions = Array.from({ length: maxVersion - min + 1 }, (_, index) => min + index)

  test(`returns a fully populated response in each of versions ${schema.versions}`, async () => {
    const question = questions[name]
    if (question === undefined) throw new Error(`full-answers.ts has no request for ${name}`)
    const api = await apiOf(schema)
    const filled = new Map<number, ReadonlySet<string>>()
    for (const version of versions) {
      const given = await full.live(() => responses(schema, api, version))
      const unexpected = given.flatMap(({ errors }) =>
        errors.filter((error) => !notHere.has(error) && !question.errors?.some((expected) => expected === error))
      )
      expect({ version, unexpected }).toEqual({ version, unexpected: [] })
      expect(given.some(({ errors }) => !errors.some((error) => notHere.has(error)))).toBe(true)
      filled.set(version, new Set(given.flatMap(({ response }) => [...filledIn(schema.response, response)])))
    }
    const lost: string[] = []
    for (const { path, fields } of placesIn(schema.response)) {
      if (errorFields.test(path) || lost.some((above) => path.startsWith(`${above}.`))) continue
      const able = versions.filter((version) => fields.every((field) => has(field, version)))
      const silent = able.filter((version) => !filled.get(version)!.has(path))
      if (silent.length === 0) continue
      lost.push(silent.length === able.length ? path : `${path} in ${silent.join(', ')}`)
    }
    expect(lost).toEqual(question.empty ?? [])
  }, 60_000)
})
