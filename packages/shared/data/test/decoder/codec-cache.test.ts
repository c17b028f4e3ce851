import { expect, test } from '@jest/globals'
import { err, ok } from '@gregor/base'
import { CodecCache, type Found, framePayload, tagName } from '../../src/index.ts'

const codec = { type: 'AVRO' } as const
const data = (id: number) => framePayload(id, { bytes: Buffer.of(7) })

function cacheOf(schemas: Map<unknown, Found<typeof codec> | Error>, options = {}) {
  const asked: string[] = []
  const cache = new CodecCache(async (tag, scope) => {
    asked.push(`${scope} ${tagName(tag)}`)
    const found = schemas.get(tagName(tag))
    if (found instanceof Error) throw found
    return found
  }, options)
  return { asked, cache }
}

test('looks a schema up once for each scope, and then answers without waiting', async () => {
  const { asked, cache } = cacheOf(new Map([[1, ok(codec)]]))
  expect(cache.open(data(1), null, 'a')).toEqual({ kind: 'unloaded', tag: { id: 1 } })
  for (const scope of ['a', 'a', 'b']) await cache.loadAndOpen(data(1), null, scope)
  expect(cache.open(data(1), null, 'a')).toEqual({
    kind: 'framed',
    tag: { id: 1 },
    codec,
    payload: { bytes: Buffer.of(7) }
  })
  expect(asked).toEqual(['a 1', 'b 1'])
})

test('does not take text, or a number that looks like the id 0, for data with a schema', () => {
  const { cache } = cacheOf(new Map())
  expect([Buffer.from('hello'), Buffer.alloc(8)].map((bytes) => cache.open(bytes, null))).toEqual([
    undefined,
    undefined
  ])
})

test('remembers a missing or unusable schema until it is told to retry, but never an outage', async () => {
  const schemas = new Map<unknown, Found<typeof codec> | Error>([
    [2, err('it is encrypted')],
    [3, new Error('down')]
  ])
  const { cache } = cacheOf(schemas)
  const open = (id: number) => cache.loadAndOpen(data(id), null)
  await expect(open(3)).rejects.toThrow('down')
  const failures = [{ reason: 'unknown' }, { reason: 'unusable', message: 'it is encrypted' }]
  expect([await open(1), await open(2)]).toMatchObject(failures)
  for (const id of [1, 2, 3]) schemas.set(id, ok(codec))
  expect([await open(1), await open(2), await open(3)]).toMatchObject([...failures, { codec }])
  cache.retryLookups()
  expect([await open(1), await open(2)]).toMatchObject([{ codec }, { codec }])
})

test('ends the lookups after too many failures, and still knows the schemas that it found', async () => {
  const { asked, cache } = cacheOf(new Map([[1, ok(codec)]]), { failuresMax: 2 })
  for (const id of [1, 2, 3, 4, 5]) await cache.loadAndOpen(data(id), null)
  expect([asked.length, cache.open(data(1), null)?.kind]).toEqual([3, 'framed'])
})
