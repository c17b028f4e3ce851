import { pause } from '@gregor/base'
import type { Delivery, Outcome } from '@gregor/client'
import { describe, expect, jest, test } from '@jest/globals'
import { ManualTime } from '../../../../../../test/support/manual-time.ts'
import { webhookPlugins } from '../../../src/connectors/webhook/plugins.ts'
import { resultOf, Unreachable, type WebhookResponse } from '../../../src/connectors/webhook/response.ts'
import { Sender } from '../../../src/connectors/webhook/sender.ts'
import { type Queue, Worker, type WorkerContext } from '../../../src/connectors/webhook/worker.ts'
import { Config } from '../../../src/kit/index.ts'

const lockMs = 15_000
const batch = Buffer.alloc(1 << 20, 'kvvhhh')
const responseOf = (status: number, retryAfter?: string): WebhookResponse => ({ status, retryAfter, text: '' })

function unreachable(): WebhookResponse {
  throw new Unreachable('connect ECONNREFUSED')
}

function start(
  count: number,
  respond: (offset: number) => WebhookResponse,
  renewal: Outcome = { status: 'done', lockMs },
  given: Record<string, string> = {}
) {
  const time = new ManualTime()
  const state = { taken: 0, requests: 0, verdicts: [] as string[], details: {} }
  const context: WorkerContext = {
    name: 'hook',
    mask: (text) => text,
    config: new Config(new Map(Object.entries(given)), webhookPlugins[0]!.keys),
    clock: time,
    pause: (delayMs, until) => pause(time, delayMs, until),
    stopping: new AbortController().signal,
    report: (details) => void Object.assign(state.details, details),
    decode: async (origin) => ({
      topic: 'orders',
      keySchema: null,
      key: null,
      valueSchema: null,
      value: String(origin.offset),
      origin
    })
  }
  const queue: Queue = {
    obstacle: undefined,
    take: async ({ recordsMax, waitMs }) => {
      if (state.taken === count) await pause(time, waitMs)
      return Array.from({ length: Math.min(recordsMax, count - state.taken) }, (): Delivery => {
        const offset = state.taken++
        return {
          topic: 'orders',
          topicId: 'first',
          partition: 0,
          offset,
          timestamp: 0,
          key: batch.subarray(0, 1),
          value: batch.subarray(1, 3),
          headers: [{ key: 'trace', value: batch.subarray(3, 6) }],
          deliveryCount: 1,
          lock: offset,
          lockMs,
          unpackedBytes: 0
        }
      })
    },
    acknowledge: async (_, verdict) => {
      state.verdicts.push(verdict)
      return renewal
    }
  }
  const sender = new Sender(context, async ({ body }) => {
    state.requests++
    return respond(Number(body.toString()))
  })
  void new Worker(context, queue, sender).run()
  const advance = async (seconds: number): Promise<void> => {
    for (let second = 0; second <= seconds; second++) {
      await new Promise((resolve) => setImmediate(resolve))
      if (second < seconds) time.advance(1000)
    }
  }
  return { context, state, advance, accepted: () => state.verdicts.filter((verdict) => verdict === 'accept').length }
}

describe('the webhook worker', () => {
  test.each([
    ['responds with 503', () => responseOf(503), 1],
    ['cannot be reached', unreachable, 1],
    ['responds with 500, which one record could cause', () => responseOf(500), 5]
  ])('does not acquire the backlog, and only renews its locks, while the receiver %s', async (_, fail, taken) => {
    let isDown = true
    const { state, advance, accepted } = start(600, () => (isDown ? fail() : responseOf(200)))
    await advance(22)
    expect([state.taken, new Set(state.verdicts)]).toEqual([taken, new Set(['renew'])])
    expect(state.details).toEqual({ error: expect.stringContaining('has not been delivered yet') })
    isDown = false
    await advance(12)
    expect([accepted(), state.details]).toEqual([600, { error: null }])
  })

  test('acquires no more records once an outage has begun', async () => {
    let takenBefore: number | undefined
    const { state, advance } = start(2000, (offset) => {
      if (offset < 300) return responseOf(200)
      takenBefore ??= state.taken
      return responseOf(503)
    })
    await advance(60)
    expect(state.taken).toBe(takenBefore)
  })

  test('does not keep the batch of a held record in memory', async () => {
    const { context, advance } = start(1, () => responseOf(503))
    const decode = jest.spyOn(context, 'decode')
    await advance(1)
    const { key, value, headers } = decode.mock.calls[0]![0]
    expect([key, value, headers[0]!.value].map((bytes) => Buffer.from(bytes!.buffer).toString())).toEqual([
      'k',
      'vv',
      'hhh'
    ])
  })

  test('delivers other records while one keeps failing', async () => {
    const { advance, accepted } = start(600, (offset) => responseOf(offset === 0 ? 500 : 200))
    await advance(7)
    expect(accepted()).toBe(599)
  })

  test('rejects a record after webhook.max.attempts failures, not counting those of an outage', async () => {
    const statuses = [503, 500, 429, 503, 500, 502, 500, 200]
    const { state, advance } = start(1, () => responseOf(statuses.shift()!), undefined, { 'webhook.max.attempts': '3' })
    await advance(60)
    expect([state.requests, state.verdicts.filter((verdict) => verdict !== 'renew')]).toEqual([7, ['reject']])
    expect(state.details).toMatchObject({
      error: null,
      lastBadRecord: expect.stringMatching(/offset 0 .*Gave up after 3 attempts.*status 500/)
    })
  })

  test('rejects a record that cannot be printed as JSON, and delivers the others', async () => {
    const { context, state, advance } = start(2, () => responseOf(200))
    const { decode } = context
    const fields = [{ name: 'a'.repeat(1 << 20), schema: { type: 'int8', optional: true } }]
    const huge = {
      valueSchema: { type: 'array', optional: false, items: { type: 'struct', optional: false, fields } },
      value: Array.from({ length: 300 }, () => [null])
    }
    Object.assign(context, {
      decode: async (delivery: Delivery) => ({
        ...(await decode(delivery)),
        ...(delivery.offset === 0 && huge)
      })
    })
    await advance(2)
    expect(state.verdicts).toEqual(['reject', 'accept'])
    expect(state.details).toMatchObject({ lastBadRecord: expect.stringContaining('offset 0 of topic orders') })
  })

  test('sends nothing until Retry-After has passed', async () => {
    const { state, advance } = start(1, () => responseOf(429, '30'))
    await advance(29)
    expect([state.requests, state.details]).toEqual([1, { error: expect.stringContaining('status 429') }])
    await advance(2)
    expect(state.requests).toBe(2)
  })

  test('stops retrying a request whose lock is lost, because later records of its key may have been sent', async () => {
    const { state, advance } = start(1, () => responseOf(503), { status: 'lost', why: 'expired' })
    await advance(7)
    const { requests } = state
    await advance(30)
    expect(state.requests).toBe(requests)
  })
})

describe('resultOf', () => {
  test.each([
    ['delivered', [200, 202, 204]],
    ['refused', [400, 413, 422]],
    ['failed', [301, 307, 401, 403, 404, 405, 408, 409, 410, 415, 429, 500, 503]]
  ])('returns %s for %j', (kind, statuses) => {
    expect(statuses.map((status) => resultOf(responseOf(status), 0).kind)).toEqual(statuses.map(() => kind))
  })

  test.each([
    ['Thu, 01 Jan 1970 00:01:00 GMT', 60_000],
    ['soon', 0],
    ['99999999', 3_600_000]
  ])('reads Retry-After: %s', (header, retryAfterMs) => {
    expect(resultOf(responseOf(503, header), 0)).toMatchObject({ retryAfterMs })
  })
})
