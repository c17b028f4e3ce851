import { expect, test } from '@jest/globals'
import type { Value } from '@gregor/data'
import { type ConnectRecord, readOfHeaders } from '../../../src/kit/index.ts'
import { OutputTopic } from '../../../src/runtime/output-topics.ts'
import { encodeBatch, type EncoderPorts } from '../../../src/runtime/source/encoder.ts'
import { OwedMarks } from '../../../src/runtime/source/read-marks.ts'

const event = (op: string, key: Value): ConnectRecord => ({
  topic: 't',
  keySchema: null,
  key,
  valueSchema: null,
  value: new Map([['op', op]])
})

test("a compacted topic gets no truncate, and the table's next record announces it", async () => {
  const converter = {
    encode: (_topic: string, _schema: unknown, value: Value) => (value === null ? null : Buffer.from('x'))
  }
  const marks = new OwedMarks(new Map())
  const ports = {
    codec: { key: converter, value: converter, transform: (record: ConnectRecord) => record },
    topics: { get: () => new OutputTopic('t', 1, { isCompacted: true, bytesMax: 1000, requestBytesMax: 1000 }) },
    marks,
    deleteForm: 'tombstones'
  } as unknown as EncoderPorts
  const encode = async (record: ConnectRecord) =>
    (await encodeBatch({ records: [record], offsets: [] }, 0, ports)).records
  expect(await encode({ ...event('t', null), read: { isFirst: true, isLast: true } })).toMatchObject([
    { read: { isUnwritten: true, deletes: { topic: 't', hasTombstones: true } } }
  ])
  const [next] = await encode(event('c', 1))
  expect([next!.read?.mark, readOfHeaders(next!.headers)?.source]).toEqual([
    { isFirst: true, isLast: true, isIncomplete: false },
    't'
  ])
})
