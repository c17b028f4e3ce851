import { logicalTypes, type Schema, timeTypes } from '@gregor/data'
import { expect, test } from '@jest/globals'
import { configOf } from '../../src/config/index.ts'
import { openConverter } from '../../src/converters/open.ts'

const of = (type: string): Schema => ({ ...timeTypes[type]!, optional: true })
const schema: Schema = {
  type: 'struct',
  optional: false,
  fields: [
    { name: 'day', schema: of('date') },
    { name: 'at', schema: { type: 'array', optional: false, items: of('local-timestamp-micros') } },
    { name: 'time', schema: of('time-millis') },
    { name: 'sum', schema: { type: 'bytes', optional: true, name: logicalTypes.decimal, parameters: { scale: '2' } } }
  ]
}
const numbers = '{"day":1,"at":[1,null],"time":1000,"sum":1.20}'

test.each([
  [{}, '{"day":"1970-01-02","at":["1970-01-01T00:00:00.000001",null],"time":"00:00:01","sum":1.20}'],
  [{ 'value.converter': 'json' }, numbers],
  [{ 'value.converter.schemas.enable': 'true' }, expect.stringContaining(`"payload":${numbers}`)]
])(
  'the file source writes dates and times as text unless a schema or a converter is chosen: %j',
  async (given, json) => {
    const { plugin, config } = configOf({ 'connector.class': 'file-source', ...given })
    const converter = openConverter(config, 'value', () => Promise.reject(new Error('no registry')), plugin.printsJson)
    const bytes = await converter.encode('orders', schema, [1, [1, null], 1000, Uint8Array.of(120)])
    expect(Buffer.from(bytes!).toString()).toEqual(json)
  }
)

test('under a class name, a null stays null in a field with a default unless the config says otherwise', async () => {
  const encode = async (given: Record<string, string>) => {
    const { config } = configOf({ 'connector.class': 'io.debezium.connector.postgresql.PostgresConnector', ...given })
    const converter = openConverter(config, 'value', () => Promise.reject(new Error('no registry')))
    const bytes = await converter.encode('orders', { type: 'int32', optional: true, default: 7 }, null)
    return JSON.parse(Buffer.from(bytes!).toString()).payload
  }
  const configs = [{}, { 'value.converter': 'JsonConverter' }, { 'value.converter.replace.null.with.default': 'true' }]
  expect(await Promise.all(configs.map(encode))).toEqual([null, null, 7])
})
