import { expect, test } from '@jest/globals'
import { createDecoder } from '../../../src/records/work/decode.ts'
import { compileFilter, type Filter } from '../../../src/records/work/filter.ts'

const record = {
  offset: 0,
  timestamp: 0,
  key: Buffer.from('order-7'),
  value: Buffer.from(
    '{"id":9007199254740993,"to":{"city":"K\\u00f6ln"},"items":[{"n":1},{"n":2}],"a.b":null,"sum":"x = y"}'
  ),
  headers: [
    { key: 'trace', value: Buffer.from('abc') },
    { key: 'raw', value: Buffer.from([0xca, 0xfe]) }
  ]
}
const decode = createDecoder({ key: 'auto', value: 'auto' }, () => undefined)

test.each<[Partial<Filter>, unknown]>([
  [{}, true],
  [{ search: 'ORDER' }, true],
  [{ search: 'order', scope: 'value' }, false],
  [{ search: 'trace', scope: 'headers' }, true],
  [{ search: 'ca fe' }, true],
  [{ search: 'id = 9007199254740993' }, true],
  [{ search: 'id = 9007199254740992' }, false],
  [{ search: 'id = "9007199254740993"' }, false],
  [{ search: '$.to.city = Köln' }, true],
  [{ search: 'items.n = 2' }, true],
  [{ search: 'items[0].n = 2' }, false],
  [{ search: 'a.b = null' }, true],
  [{ search: 'absent = null' }, false],
  [{ search: 'trace = abc' }, true],
  [{ search: 'x = y' }, false],
  [{ search: '"x = y"' }, true],
  [{ search: '/^order-\\d$/' }, true],
  [{ search: '/ORDER/' }, false],
  [{ search: '/ORDER/i' }, true],
  [{ search: '/(.*.*)*!/' }, false],
  [{ search: '/(/' }, expect.stringContaining('The pattern is invalid')],
  [{ key: 'order-7' }, true],
  [{ key: 'order' }, false]
])('the filter %j returns %p', (filter, expected) => {
  const matches = compileFilter({ search: '', scope: 'all', ...filter }, decode)
  expect(matches.ok ? matches.value(record) : matches.error).toEqual(expected)
})
