import { expect, test } from '@jest/globals'
import { framePayload } from '@gregor/data'
import { buildRecordBatch, CompressionCodec, ErrorCode, type NewRecord, prepareBatch } from '@gregor/protocol'
import { schemaGuid } from '@gregor/schemas'
import { RecordChecker } from '../src/validation/record-checker.ts'
import { Registries } from './support/registries.ts'
import { avro } from './support/schemas.ts'

const tagged = (id: number, indexes?: number[]): Buffer => framePayload(id, { bytes: Buffer.alloc(0), indexes })
const plain = {
  needsKeys: false,
  timestamps: undefined,
  compression: { codec: CompressionCodec.NONE, level: undefined }
}

function setUp(strategy = 'TopicName') {
  const registries = new Registries()
  const { scheduler, register, ask, log } = registries
  const checker = new RecordChecker({
    registry: registries.at(3),
    scheduler,
    unpack: async (batch) => prepareBatch(batch, plain, 100_000)
  })
  const rules = (['key', 'value'] as const).map((field) => ({ topic: 't', field, strategy: `.${strategy}Strategy` }))
  const check = (records: readonly Partial<NewRecord>[], compression: CompressionCodec = CompressionCodec.NONE) =>
    checker.check(
      buildRecordBatch({
        compression,
        records: records.map((record) => ({ key: null, value: null, timestamp: 1, ...record }))
      }),
      rules
    )
  const refused = async (...records: Partial<NewRecord>[]) =>
    (await check(records))?.recordErrors?.map(({ batchIndex }) => batchIndex)
  return { register, ask, log, check, refused }
}

test.each([CompressionCodec.NONE, CompressionCodec.GZIP])(
  'record validation reports each invalid record once (codec %i)',
  async (codec) => {
    const { register, check } = setUp()
    await register('t-value', avro('A'))
    const records = [
      { value: tagged(1) },
      {},
      { value: Buffer.alloc(0) },
      { value: tagged(42) },
      { key: tagged(1), value: tagged(2) }
    ]
    expect(await check(records, codec)).toMatchObject({
      code: ErrorCode.INVALID_RECORD,
      recordErrors: [
        { batchIndex: 2, message: expect.stringContaining('no schema id') },
        { batchIndex: 3, message: 'value of record 3: id 42 is not registered for t-value' },
        { batchIndex: 4, message: 'key of record 4: id 1 is not registered for t-key' }
      ]
    })
  }
)

test('record validation accepts a schema id from the time the schema is registered until it is permanently deleted', async () => {
  const { register, ask, refused } = setUp()
  const record = { value: tagged(1) }
  expect(await refused(record)).toEqual([0])
  await register('t-value', avro('A'))
  await ask('DELETE /subjects/t-value')
  expect(await refused(record)).toBeUndefined()
  await ask('DELETE /subjects/t-value?permanent=true')
  await ask('GET /subjects', null, { broker: 3 })
  expect(await refused(record)).toEqual([0])
})

test('a schema id in a record header takes precedence over the one in the payload prefix', async () => {
  const { register, refused } = setUp()
  await register('t-value', avro('A'))
  const naming = (name: string) => [
    { key: 'other', value: null },
    {
      key: '__value_schema_id',
      value: Buffer.from(`01${schemaGuid({ text: avro(name).schema }).replaceAll('-', '')}`, 'hex')
    }
  ]
  expect(
    await refused({ value: Buffer.from('x'), headers: naming('A') }, { value: tagged(1), headers: naming('B') })
  ).toEqual([1])
})

test.each([
  ['RecordName', ''],
  ['TopicRecordName', 't-']
])('%sStrategy looks up the subject by record or message name', async (strategy, prefix) => {
  const { register, refused } = setUp(strategy)
  await register(`${prefix}x.A`, avro('x.A'))
  await register('t-value', avro('B'))
  await register(`${prefix}p.N`, {
    schemaType: 'PROTOBUF',
    schema: 'syntax = "proto3"; package p; message M {} message N {}'
  })
  const values = [tagged(1), tagged(2), tagged(3, [1]), tagged(3, [0]), tagged(3, [7]), tagged(9)]
  expect(await refused(...values.map((value) => ({ value })))).toEqual([1, 3, 4, 5])
})

test('record validation limits both its response size and the number of concurrent decompressions', async () => {
  const { check, refused } = setUp()
  expect(await refused(...Array.from({ length: 3000 }, (_, id) => ({ value: tagged(id) })))).toHaveLength(1000)
  expect(await check([{ value: Buffer.alloc(200_000) }], CompressionCodec.GZIP)).toMatchObject({
    code: ErrorCode.MESSAGE_TOO_LARGE
  })
})

test('if there is no leader, record validation still accepts known ids, and it throws on an unknown id instead of reporting the id as invalid', async () => {
  const { register, log, refused } = setUp()
  await register('t-value', avro('A'))
  await refused({ value: tagged(1) })
  await new Promise(setImmediate)
  log.isDown = true
  expect(await refused({ value: tagged(1) })).toBeUndefined()
  await expect(refused({ value: tagged(2) })).rejects.toThrow('no leader')
})
