import { expect, test } from '@jest/globals'
import type { Delivery } from '../../../../../clients/client/src/share/deliveries.ts'
import { messageVariables } from '../../../src/commands/queue/message-variables.ts'

const place = {
  topicId: 'id',
  topic: 'mails',
  partition: 1,
  offset: 17,
  timestamp: 99,
  deliveryCount: 2,
  lock: 1,
  lockMs: 1
}
const variablesOf = (record: Partial<Delivery>) =>
  messageVariables('mail', { ...place, key: null, value: null, headers: [], unpackedBytes: 0, ...record })

test("passes the message's position, attempt number, key and headers to the command", () => {
  expect(variablesOf({ key: Buffer.from('anna'), headers: [{ key: 'trace-id', value: Buffer.from('x') }] })).toEqual({
    GREGOR_GROUP: 'mail',
    GREGOR_TOPIC: 'mails',
    GREGOR_PARTITION: '1',
    GREGOR_OFFSET: '17',
    GREGOR_TIMESTAMP: '99',
    GREGOR_TRY: '2',
    GREGOR_KEY: 'anna',
    GREGOR_HEADERS: '[{"key":"trace-id","value":"x"}]',
    GREGOR_HEADER_TRACE_ID: 'x'
  })
})

test('omits variables that the operating system would reject', () => {
  const zero = Buffer.from([0, 1])
  const binary = variablesOf({ key: zero, headers: [{ key: 'a=\0', value: zero }] })
  expect(binary['GREGOR_KEY_BASE64']).toBe('AAE=')
  expect(Object.entries(binary).flat().join()).not.toContain('\0')
  const large = Buffer.alloc(200_000, 'a')
  expect(JSON.stringify(variablesOf({ key: large, headers: [{ key: 'a', value: large }] })).length).toBeLessThan(1000)
})
