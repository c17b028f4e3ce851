import { describe, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { until } from '../../../../test/support/until.ts'
import type { StoreRecord } from '../src/core/records.ts'
import { Registries } from './support/registries.ts'
import { avro, referring } from './support/schemas.ts'

const [a, b, c] = [avro('A'), avro('B'), avro('C')]
const record = (key: object, value: object | null): StoreRecord => ({
  key: JSON.stringify(key),
  value: value && JSON.stringify(value)
})

test("the records in _schemas match Confluent's byte for byte", async () => {
  const { ask, register, log } = new Registries()
  await register(':.c:s', { schema: '"int"' })
  await ask('PUT /config', { compatibility: 'FULL' })
  await ask('PUT /mode/s', { mode: 'READONLY' })
  await ask('DELETE /subjects/:.c:s')
  expect(log.records.map(({ key, value }) => `${key} ${value}`)).toEqual([
    '{"keytype":"NOOP","magic":0} null',
    '{"keytype":"CONTEXT","tenant":"default","context":".c","magic":0} {"tenant":"default","context":".c"}',
    '{"keytype":"SCHEMA","subject":":.c:s","version":1,"magic":1} {"subject":":.c:s","version":1,"id":1,"schema":"\\"int\\"","deleted":false}',
    '{"keytype":"CONFIG","magic":0} {"compatibilityLevel":"FULL"}',
    '{"keytype":"MODE","subject":"s","magic":0} {"subject":"s","mode":"READONLY"}',
    '{"keytype":"DELETE_SUBJECT","subject":":.c:s","magic":0} {"subject":":.c:s","version":1}'
  ])
})

test('reads and rejected changes do not create the _schemas topic', async () => {
  const { ask, register, log } = new Registries()
  expect([await ask('GET /subjects'), await ask('DELETE /subjects/s'), await register('s', { schema: '{' })]).toEqual([
    [],
    40401,
    42201
  ])
  expect(log.current).toBeUndefined()
})

test('the first change is applied even if it takes a long time because the registry is large', async () => {
  const registries = new Registries()
  registries.log.beforeAppend = async () => (registries.nowMs += 60_000)
  expect(await registries.register('a', a)).toBe(1)
})

test('a full registry rejects new entries until something is deleted', async () => {
  const { ask, register } = Object.assign(new Registries(), { bytesMax: 10_000 })
  const large = avro('A', 'x'.repeat(10_000))
  expect([await register('a', large), await register('a', large), await register('b', b)]).toEqual([1, 1, 42209])
  for (const permanent of [false, true]) await ask(`DELETE /subjects/a?permanent=${permanent}`)
  expect(await register('b', b)).toBe(2)
})

test('a slow compatibility check runs only once, and does not delay changes to other subjects', async () => {
  const registries = new Registries()
  const { register, ask, log } = registries
  await register('slow', { schema: '"int"' })
  const { formats } = registries.at(log.current!.leader)
  const check = formats.check.bind(formats)
  const finishes: (() => void)[] = []
  formats.check = async (question) => {
    if (question.candidate.text === '"long"') await new Promise<void>((resolve) => finishes.push(resolve))
    return check(question)
  }
  const slow = register('slow', { schema: '"long"' })
  await until('the check has started', () => finishes.length > 0)
  expect([await register('a', a), await ask('DELETE /subjects/a')]).toEqual([2, [1]])
  finishes[0]!()
  expect([await slow, finishes.length]).toEqual([3, 1])
})

describe('no id is assigned twice', () => {
  test('when several brokers receive requests concurrently', async () => {
    const { register } = new Registries()
    const ids = await Promise.all([a, b, c, a, b, c].map((schema, n) => register(`s${n}`, schema, { broker: n + 1 })))
    expect(ids.slice(3)).toEqual(ids.slice(0, 3))
    expect(new Set(ids)).toEqual(new Set([1, 2, 3]))
  })

  test('when the leader picks an id, and is then replaced and re-elected before it writes that id', async () => {
    const { register, log } = new Registries()
    await register('a', a)
    log.beforeAppend = async () => {
      log.elect(3)
      await register('b', b)
      log.elect(1)
    }
    expect([await register('c', c), await register('b', b)]).toEqual([3, 2])
  })

  test('when a write that timed out is committed later', async () => {
    const { register, log } = new Registries()
    await register('a', a)
    log.delaysNext = true
    expect(await Promise.all([register('b', b), register('c', c)])).toEqual([2, 3])
  })

  test('after any sequence of changes and compactions', async () => {
    const step = fc.record({
      kind: fc.constantFrom('register', 'register', 'subject', 'version', 'purge', 'elect', 'compact'),
      subject: fc.constantFrom('s', 't'),
      n: fc.integer({ min: 1, max: 4 }),
      permanent: fc.boolean()
    })
    const property = fc.asyncProperty(fc.array(step, { minLength: 25 }), async (steps) => {
      const registries = new Registries()
      const { ask, register, log } = registries
      const meanings = new Map<number, number>()
      for (const { kind, subject, n, permanent } of steps) {
        if (kind === 'elect') log.elect(n)
        if (kind === 'version') await ask(`DELETE /subjects/${subject}/versions/${n}?permanent=${permanent}`)
        if (kind === 'subject' || kind === 'purge') await ask(`DELETE /subjects/${subject}`)
        if (kind === 'purge') await ask(`DELETE /subjects/${subject}?permanent=true`)
        if (kind === 'register') {
          const id = await register(subject, avro('A', `f${n}?`), { broker: n })
          expect(meanings.get(id) ?? n).toBe(n)
          meanings.set(id, n)
        }
        if (kind !== 'compact') continue
        const lists = () => Promise.all([ask('GET /schemas'), ask('GET /schemas?deleted=true')])
        const before = await lists()
        registries.compactAndRestart()
        expect(await lists()).toEqual(before)
      }
    })
    await fc.assert(property, { numRuns: 15 })
  })
})

describe('when the leader fails', () => {
  test('known schemas are still served, but unknown schemas are not reported as missing', async () => {
    const { ask, register, log } = new Registries()
    for (const [subject, schema] of Object.entries({ a, ':.c:b': b, ':.c:c': c })) await register(subject, schema)
    await ask('GET /subjects')
    await register('b', b, { broker: 1 })
    log.isDown = true
    expect([await ask('GET /schemas/ids/1'), await register('a', a)]).toEqual([a, 1])
    expect([await ask('GET /schemas/ids/2'), await ask('POST /subjects/x', b), await ask('GET /subjects')]).toEqual([
      50004, 50004, 50004
    ])
    expect(await ask('GET /master_available')).toEqual({ master_available: false })
  })

  test('a deletion with an unknown outcome is not retried', async () => {
    const { ask, register, log } = new Registries()
    for (const schema of [a, avro('A', 'a?')]) await register('a', schema)
    log.delaysNext = true
    expect(await ask('DELETE /subjects/a/versions/latest')).toBe(50002)
    await register('b', b)
    expect(await ask('GET /subjects/a/versions')).toEqual([1])
  })

  test('a broker that has missed tombstones reloads the topic', async () => {
    const registries = new Registries()
    const { ask, register, log } = registries
    await register('a', a)
    await ask('GET /subjects', null, { broker: 3 })
    for (const permanent of [false, true]) await ask(`DELETE /subjects/a?permanent=${permanent}`)
    log.compact()
    registries.nowMs += 86_400_000
    expect(await ask('GET /schemas/ids/1', null, { broker: 3 })).toBe(40403)
  })
})

describe('a topic written by another registry', () => {
  const stored = (subject: string, id: number, content: object, key: object = {}): StoreRecord =>
    record(
      { keytype: 'SCHEMA', subject, version: 1, magic: 1, ...key },
      { subject, version: 1, id, deleted: false, ...content }
    )

  test.each([
    ['Confluent', { keytype: 'SCHEMA', subject: 's', version: 1, magic: 0 }],
    ['Karapace', { subject: 's', version: 1, magic: 1, keytype: 'SCHEMA' }],
    ['Redpanda', { keytype: 'SCHEMA', subject: 's', version: 1, magic: 1, seq: 0, node: 2 }]
  ])('lookups work and deletions survive compaction if the keys were encoded by %s', async (_, key) => {
    const registries = new Registries()
    const { ask, register, log } = registries
    log.add(
      record(key, {
        subject: 's',
        version: 1,
        id: 41,
        schema: '{"fields": [], "name": "A", "type": "record"}',
        references: null
      }),
      record({ keytype: 'CONFIG', subject: null, magic: 0 }, { compatibilityLevel: 'FULL' })
    )
    expect([await register('s', a), await ask('DELETE /config')]).toEqual([41, { compatibilityLevel: 'FULL' }])
    for (const permanent of [false, true]) await ask(`DELETE /subjects/s/versions/1?permanent=${permanent}`)
    log.add(record({ keytype: 'NOOP', magic: 0 }, null))
    registries.compactAndRestart()
    expect([await ask('GET /subjects?deleted=true'), await ask('GET /config')]).toEqual([
      [],
      { compatibilityLevel: 'BACKWARD' }
    ])
    expect(await register('t', b)).toBe(42)
  })

  test('the ids of unreadable records are not reused', async () => {
    const { ask, register, log, warnings } = new Registries()
    log.add({ key: '', value: '{' }, record({ keytype: 'NEW' }, {}), record({ keytype: 'ASSOC' }, {}))
    log.add(
      stored('broken', 1, { schema: '{' }),
      stored('lone', 2, referring('gone')),
      stored('xml', 9, { schema: '<a/>', schemaType: 'XML' })
    )
    expect(await ask('GET /schemas/ids/2')).toEqual(referring('gone'))
    expect(warnings).toHaveLength(3)
    expect(await register('a', a)).toBe(10)
  })

  test('the first schema wins if two schemas have the same id', async () => {
    const registries = new Registries()
    const { ask, register, log } = registries
    log.add(stored('a', 1, a), stored('b', 1, b))
    await ask('DELETE /subjects/a/versions/1')
    registries.compactAndRestart()
    expect([await ask('GET /schemas/ids/1?subject=b'), await register('b', b)]).toEqual([a, 2])
  })

  test('a Redpanda write that lost a race is ignored, even if the topic was copied and its offsets changed', async () => {
    const { ask, log } = new Registries()
    log.add(
      stored('a', 1, a, { seq: 7, node: 0 }),
      stored('a', 1, b, { seq: 7, node: 1 }),
      stored('c', 2, c, { seq: 9, node: 1 })
    )
    expect(await ask('GET /schemas')).toMatchObject([a, c])
  })

  test('the highest id stays reserved after compaction, even if the other registry deleted that id', async () => {
    const registries = new Registries()
    const { ask, register, log } = registries
    log.add(stored('a', 5, a), { ...stored('a', 5, a), value: null }, stored('b', 1, { ...b, deleted: true }))
    log.add(record({ keytype: 'CLEAR_SUBJECT', subject: 'b', magic: 0 }, { subject: 'b' }))
    await ask('PUT /config', { compatibility: 'FULL' })
    registries.compactAndRestart()
    expect(await register('b', b)).toBe(6)
  })
})
