import type { Delivery } from '@gregor/client'
import { expect, test } from '@jest/globals'
import { Webhook } from 'standardwebhooks'
import { webhookPlugins } from '../../../src/connectors/webhook/plugins.ts'
import { requestOf, signer, webhookIds } from '../../../src/connectors/webhook/request.ts'
import { Config, type SinkRecord } from '../../../src/kit/index.ts'

test('a webhook-id is the same for each delivery of a record, and differs for any other record at its offset', () => {
  const record = { topic: 'shop.orders', topicId: 'first', partition: 1, offset: 7, timestamp: 1000 } as Delivery
  const id = webhookIds('hook')(record)
  expect(id).toMatch(/^shop%2Eorders-1-7-[\da-f]+$/)
  expect(webhookIds('hook')({ ...record, deliveryCount: 2, lock: 9 })).toBe(id)
  const others = [{ topicId: 'second' }, { timestamp: 1001 }].map((it) => webhookIds('hook')({ ...record, ...it }))
  expect(new Set([id, ...others, webhookIds('other')(record)]).size).toBe(4)
})

test('during a rotation, a receiver can verify a request with either secret', () => {
  const [current = '', previous = '', other = ''] = ['a', 'b', 'c'].map(
    (fill) => `whsec_${Buffer.alloc(32, fill).toString('base64')}`
  )
  const given = new Map(Object.entries({ 'webhook.secret': current, 'webhook.secret.previous': previous }))
  const sign = signer(new Config(given, webhookPlugins[0]!.keys))
  const { headers } = sign({ headers: { 'webhook-id': 'id' }, body: Buffer.from('7') }, Date.now())
  expect([current, previous].map((secret) => new Webhook(secret).verify('7', headers))).toEqual([7, 7])
  expect(() => new Webhook(other).verify('7', headers)).toThrow('No matching signature')
})

test('a request names the columns whose values are unavailable or newer', () => {
  const headersOf = (marks: Record<string, string[]>) => {
    const headers = Object.entries(marks).map(([key, names]) => ({ key, value: Buffer.from(JSON.stringify(names)) }))
    const record = { topic: 'a', keySchema: null, key: null, valueSchema: null, value: 1, headers }
    return requestOf(record as unknown as SinkRecord, 'id').headers
  }
  expect(headersOf({ '__gregor.unavailable': ['body', 'é,'], '__gregor.newer': ['x'.repeat(3000)] })).toMatchObject({
    'gregor-unavailable': 'body,%C3%A9%2C',
    'gregor-newer': '*'
  })
  expect(Object.keys(headersOf({ other: ['a'] })).join()).not.toContain('gregor')
})

test('a request says so if its key is too long for a header', () => {
  const record = { topic: 'a', keySchema: null, key: 'k'.repeat(2049), valueSchema: null, value: null } as SinkRecord
  const { headers } = requestOf(record, 'id')
  expect([headers['kafka-key'], headers['kafka-key-omitted']]).toEqual([undefined, 'true'])
})
