import { expect, test } from '@jest/globals'
import { postgresKeys } from '../../../src/connectors/postgres/keys.ts'
import { lsnText, parseLsn, statusUpdate } from '../../../src/connectors/postgres/pgoutput.ts'
import { offsetsOf, type Position, positionOf } from '../../../src/connectors/postgres/position.ts'
import { Config, type OffsetFields } from '../../../src/kit/index.ts'

const config = new Config(new Map([['topic.prefix', 'shop']]), postgresKeys(false))
const read = (offset: OffsetFields) => positionOf(config, [{ partition: { server: 'shop' }, offset }])

test.each<Position>([
  { lsn: 2 ** 45 },
  { lsn: 100, partial: { txId: 7, lsn: 90, count: 3, operation: 'INSERT' } },
  { lsn: 100, snapshot: { tables: undefined } },
  { lsn: 100, snapshot: { tables: [4, 2], key: { id: '9007199254740993' } } }
])('round-trips the position %j', (position) => {
  expect(positionOf(config, offsetsOf(config, position))).toEqual(position)
})

test("reads Debezium's offsets during and after a snapshot", () => {
  expect(read({ lsn: 5n, snapshot: 'INITIAL', snapshot_completed: false })).toEqual({ lsn: 5, snapshot: {} })
  expect(read({ lsn: 5, snapshot: true, last_snapshot_record: true })).toEqual({ lsn: 5 })
})

test('rejects an offset without an LSN', () => {
  expect(() => read({ position: 5 })).toThrow('needs an integer in lsn')
})

test('confirms exactly the given LSN', () => {
  const bytes = statusUpdate(parseLsn('1A/FFFFFFFF'), 0, false)
  expect(lsnText(Number(bytes.readBigUInt64BE(9)))).toBe('1A/FFFFFFFF')
})
