// Compares Gregor's codecs with fastavro and Google's protobuf on random schemas and values.
import { fileURLToPath } from 'node:url'
import { expect, test } from '@jest/globals'
import type { SchemaType } from '@gregor/data'
import { compileCodec } from '@gregor/schemas/engine'
import { runOk } from '../support/run.ts'

interface Case {
  readonly type: SchemaType
  readonly schema: string
  readonly hex: string
  readonly json: string
}

test('Gregor encodes values exactly as other implementations do, and decodes their output losslessly', async () => {
  const script = fileURLToPath(new URL('librdkafka/schema_values.py', import.meta.url))
  const count = process.env['VALUE_RUNS'] ?? '300'
  const { stdout } = await runOk(process.env['GREGOR_PYTHON'] ?? 'python3', [script, '1', count], {
    timeoutMs: 120_000
  })
  const cases = JSON.parse(stdout) as Case[]
  expect(cases).toHaveLength(2 * Number(count))
  for (const one of cases) {
    const codec = compileCodec({ type: one.type, text: one.schema, references: [] })
    if (!codec.ok) throw new Error(`${one.schema}: ${codec.error.message}`)
    const encoded = codec.value.encode(one.json)
    const hex = encoded.ok ? Buffer.from(encoded.value.bytes).toString('hex') : encoded.error.message
    const read = codec.value.decodeAndCheck({ bytes: Buffer.from(one.hex, 'hex') })
    expect({ ...one, hex, read }).toMatchObject({
      hex: one.hex,
      json: one.json,
      read: { value: { isReversible: true } }
    })
  }
})
