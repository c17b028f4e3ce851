import { describe, expect, test } from '@jest/globals'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import { until } from '../../../../../test/support/until.ts'
import { avro, faultOf, json, proto3, valueOf } from '../../../../shared/schemas/test/support.ts'
import { SchemaProcess } from '../../src/io/schema-process.ts'

const entry = new URL('../../dist/io/schema-worker.js', import.meta.url)

function start() {
  const time = new ManualTime()
  return { time, service: new SchemaProcess({ clock: time, scheduler: time }, entry) }
}

describe('the schema process', () => {
  test('supports every operation, and one invalid item does not fail the whole request', async () => {
    const { service } = start()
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
    const { time, service } = start()
    const outcomes = service.encode(json({ pattern: '^(?=a)(a+)+$' }), [`"${'a'.repeat(60)}b"`, '"a"'])
    await until('the task has started', () => time.timerCount === 2)
    time.advance(10_000)
    const fault = { kind: 'limit', message: expect.stringContaining('more than 10 s') }
    expect((await outcomes).map(faultOf)).toEqual([fault, fault])
    await service.close()
  })

  test('fails running and queued tasks when it is closed', async () => {
    const { service } = start()
    const outcomes = Promise.all(['"int"', '"int"', '"long"'].map((text) => service.inspect(avro(text))))
    await service.close()
    for (const outcome of await outcomes) expect(faultOf(outcome).message).toContain('shutting down')
  })
})
