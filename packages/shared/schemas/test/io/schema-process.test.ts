import { describe, expect, test } from '@jest/globals'
import { SchemaProcess } from '../../src/index.ts'
import { avro, faultOf, json, proto3, valueOf } from '../support.ts'

const entry = new URL('../../dist/io/schema-worker.js', import.meta.url)

describe('the schema process', () => {
  test('supports every operation, and one invalid item does not fail the whole request', async () => {
    const service = new SchemaProcess(entry, { deadlineMs: 50_000 })
    const source = proto3('message A { int32 n = 1; }')
    expect(valueOf(await service.inspect(source)).messageNames.get('0')).toBe('A')
    expect(valueOf(await service.format(source, 'serialized'))).toMatch(/^CgdkZWZhdWx0/)
    const earlier = [{ version: 1, schema: avro('"int"') }]
    expect(valueOf(await service.check({ level: 'FULL', candidate: source, earlier })).compatible).toBe(false)
    const [bad, good] = await service.encode(source, ['{"m":1}', '{"n":1}'])
    expect(faultOf(bad!).kind).toBe('payload')
    expect(await service.decode(source, [valueOf(good!)])).toEqual([{ ok: true, value: '{"n":1}' }])
    await service.close()
  })

  test('aborts a pattern with catastrophic backtracking', async () => {
    const service = new SchemaProcess(entry, { deadlineMs: 200 })
    const outcomes = await service.encode(json({ pattern: '^(?=a)(a+)+$' }), [`"${'a'.repeat(60)}b"`, '"a"'])
    expect(outcomes.map((outcome) => faultOf(outcome).kind)).toEqual(['limit', 'limit'])
    await service.close()
  })
})
