import { describe, expect, test } from '@jest/globals'
import { SchemaThread } from '../../src/index.ts'
import { avro, faultOf, json, proto3, valueOf } from '../support.ts'

const entry = new URL('../../dist/io/schema-worker.js', import.meta.url)

describe('the thread for schemas', () => {
  test('does each kind of work, and a bad item fails alone', async () => {
    const thread = new SchemaThread(entry, { deadlineMs: 50_000 })
    const source = proto3('message A { int32 n = 1; }')
    expect(valueOf(await thread.inspect(source)).messageNames.get('0')).toBe('A')
    expect(valueOf(await thread.format(source, 'serialized'))).toMatch(/^CgdkZWZhdWx0/)
    const earlier = [{ version: 1, schema: avro('"int"') }]
    expect(valueOf(await thread.check({ level: 'FULL', candidate: source, earlier })).compatible).toBe(false)
    const [bad, good] = await thread.encode(source, ['{"m":1}', '{"n":1}'])
    expect(faultOf(bad!).kind).toBe('payload')
    expect(await thread.decode(source, [valueOf(good!)])).toEqual([{ ok: true, value: '{"n":1}' }])
    await thread.close()
  })

  test('ends a pattern that backtracks without end', async () => {
    const thread = new SchemaThread(entry, { deadlineMs: 200 })
    const outcomes = await thread.encode(json({ pattern: '^(a+)+$' }), [`"${'a'.repeat(60)}b"`, '"a"'])
    expect(outcomes.map((outcome) => faultOf(outcome).kind)).toEqual(['limit', 'limit'])
    await thread.close()
  })
})
