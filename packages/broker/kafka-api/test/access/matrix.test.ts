import { describe, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import { apiSchemas } from '../../../../shared/protocol/src/generator/schemas.ts'
import type { ApiSchema } from '../../../../shared/protocol/src/schema/schema.ts'
import { neededAccess } from '../../src/handlers/all.ts'
import { allow, authorizer, deny } from '../support/acls.ts'
import { Harness } from '../support/harness.ts'
import { realTime } from '../support/real-time.ts'
import { sampleMessage } from '../support/sample-message.ts'
import { type Case, casesFor, casesOf, leftOut, waysOf } from './matrix.ts'

const refusals: ReadonlySet<number> = new Set([
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.GROUP_AUTHORIZATION_FAILED,
  ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
  ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED
])

/** Returns the distinct authorization error codes found anywhere in a response. */
function refusalsIn(value: unknown): readonly number[] {
  const codes = new Set<number>()
  const search = (inner: unknown): void => {
    if (inner === null || typeof inner !== 'object' || Buffer.isBuffer(inner)) return
    for (const [key, part] of Object.entries(inner)) {
      // This error only means that part of the response is omitted. left-out.test.ts covers that case.
      if (key === 'topicConfigErrorCode') continue
      if (/errorcode$/i.test(key) && refusals.has(part as number)) codes.add(part as number)
      else search(part)
    }
  }
  search(value)
  return [...codes]
}

interface Asked {
  readonly answer: unknown
  /** The number of changes that the request made or attempted. */
  readonly effects: number
}

type Prepare = (harness: Harness) => void

const served = [...new Harness().registry].map(({ api }) => api)
type ServedApi = (typeof served)[number]

async function ask(
  api: ServedApi,
  { version, one, prepare, superUser = false }: { version: number; one: Case; prepare: Prepare; superUser?: boolean }
): Promise<Asked> {
  const config = { 'authorizer.class.name': authorizer, ...(superUser && { 'super.users': 'User:ANONYMOUS' }) }
  const harness = new Harness({ time: realTime, config })
  const topicId = harness.cluster.addTopic({ name: 'flights', leaders: [1] })
  harness.cluster.addTopic({ name: '__consumer_offsets', leaders: [1] })
  const { request, response }: ApiSchema = apiSchemas.find(({ key }) => key === api.key)!
  harness.controller.answers.set(api.key, sampleMessage(response, version, topicId))
  await new Promise(setImmediate)
  prepare(harness)
  await one.before?.(harness)
  const effects = () => {
    const { replicas, controller, cluster } = harness
    return (
      replicas.appends.length + replicas.deletions.length + controller.forwarded.length + cluster.image.appliedIndex
    )
  }
  const before = effects()
  const message = sampleMessage(request, version, topicId)
  const answer = await harness.call(api, version, one.ask?.(message) ?? message)
  return { answer, effects: effects() - before }
}

describe.each(served.map((api) => ({ api, name: api.name })))('$name', ({ api, name }) => {
  const declared = neededAccess.get(api.key)!
  const cases = casesOf(api)

  test('the matrix lists the same permissions as the API table', () => {
    const named = casesFor(api)
      .flatMap(({ needs }) => needs.flat())
      .concat(leftOut[name] ?? [])
    expect(cases.length).toBeGreaterThan(0)
    expect(new Set(named)).toEqual(new Set(declared.flatMap(({ permissions }) => permissions)))
  })

  test.each(cases)(
    'v$version succeeds with the required permissions, and has no effect if any permission is missing or denied',
    async ({ version, one }) => {
      for (const permissions of waysOf(one)) {
        const allowed = await ask(api, { version, one, prepare: (harness) => allow(harness, ...permissions) })
        expect(refusalsIn(allowed.answer)).toEqual([])
        for (const missing of permissions) {
          const others = permissions.filter((permission) => permission !== missing)
          // If several permissions are acceptable, the error names the last one in the list.
          const alternatives = one.needs.flatMap((need) => ('name' in need || !need.includes(missing) ? [] : need))
          const expected = [(alternatives.at(-1) ?? missing).errorCode]
          const lacking = await ask(api, { version, one, prepare: (harness) => allow(harness, ...others) })
          const denied = await ask(api, {
            version,
            one,
            prepare: (harness) => {
              allow(harness, ...permissions)
              deny(harness, missing)
            }
          })
          for (const refused of [lacking, denied]) {
            expect({ missing: missing.name, ...refused, answer: refusalsIn(refused.answer) }).toEqual({
              missing: missing.name,
              answer: expected,
              effects: 0
            })
          }
        }
      }
      const byNobody = await ask(api, { version, one, prepare: () => {} })
      expect(refusalsIn(byNobody.answer).length > 0).toBe(one.needs.length > 0)
      if (one.needs.length > 0) expect(byNobody.effects).toBe(0)
      const bySuperUser = await ask(api, { version, one, prepare: () => {}, superUser: true })
      expect(refusalsIn(bySuperUser.answer)).toEqual([])
    }
  )
})
