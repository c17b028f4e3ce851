import { describe, expect, test } from '@jest/globals'
import { Registries } from './support/registries.ts'
import { avro, referring } from './support/schemas.ts'

const [first, second, third] = [avro('A', 'a'), avro('A', 'a', 'b?'), avro('A', 'a', 'b')]
const allFields = { headers: { 'confluent-accept-unknown-properties': 'true' } }

/** Subject `s` has two versions, with ids 1 and 2. */
async function filled(): Promise<Registries> {
  const registries = new Registries()
  for (const schema of [first, second]) await registries.register('s', schema)
  return registries
}

test.each<[string, unknown, unknown?]>([
  ['GET /subjects', ['s']],
  ['GET /subjects?subjectPrefix=t', []],
  ['GET /subjects/s/versions?offset=1&limit=5', [2]],
  ['GET /subjects/s/versions?limit=1', [1]],
  ['GET /subjects/s/versions?limit=x', 422],
  ['GET /subjects/t/versions', 40401],
  ['GET /subjects/s/versions/-1', { subject: 's', version: 2, id: 2, ...second }],
  ['GET /subjects/s/versions/1/schema', JSON.parse(first.schema)],
  ['GET /subjects/s/versions/3', 40402],
  ['GET /subjects/s/versions/0', 42202],
  ['GET /subjects/s/versions/2147483648', 42202],
  ['GET /subjects/s/metadata?key=a&value=b', 40403],
  ['GET /schemas/ids/1?subject=&fetchMaxId=True', { ...first, maxId: 2 }],
  ['GET /schemas/ids/2/subjects', ['s']],
  ['GET /schemas/ids/2/versions', [{ subject: 's', version: 2 }]],
  ['GET /schemas/ids/1?includeSubjects=true', { ...first, subjects: ['s'] }],
  ['GET /schemas/ids/3', 40403],
  ['GET /schemas/guids/nothing', 40403],
  ['GET /schemas?latestOnly=true', [{ subject: 's', version: 2, id: 2, ...second }]],
  ['GET /associations/resources/-/s?resourceType=topic', []],
  ['GET /config', { compatibilityLevel: 'BACKWARD' }],
  ['GET /config/s', 40408],
  ['GET /mode/s', 40409],
  ['GET /mode/s?defaultToGlobal=true', { mode: 'READWRITE' }],
  ['DELETE /config/s', 40401],
  ['DELETE /subjects/s?permanent=true', 40405],
  ['DELETE /subjects/s/versions/1?permanent=true', 40407],
  ['PUT /config', 42203, { compatibility: 'SIDEWAYS' }],
  ['PUT /config', 42205, { validateFields: true }],
  ['PUT /config/s', 42205, { validateRules: true }],
  ['PUT /mode', 42204, {}],
  ['PUT /mode/s', 42204, { mode: 'FORWARD' }],
  ['PUT /mode', 42205, { mode: 'IMPORT' }],
  ['POST /subjects/s', { subject: 's', version: 1, id: 1, ...first }, first],
  ['POST /subjects/s', 40403, third],
  ['POST /subjects/t', 40401, first],
  ['POST /subjects/s/versions', { id: 1 }, { schema: JSON.stringify(JSON.parse(first.schema), null, 2) }],
  ['POST /subjects/s/versions', 409, avro('A', 'c')],
  ['POST /subjects/s/versions', 422, []],
  ['POST /subjects/s/versions', 42201, {}],
  ['POST /subjects/s/versions', 42201, { schema: '{' }],
  ['POST /subjects/s/versions', 42201, { ...third, schemaType: 'XML' }],
  ['POST /subjects/s/versions', 42201, { ...third, version: 9 }],
  ['POST /subjects/t/versions', 42201, referring('nothing')],
  ['POST /subjects/s/versions', 42205, { ...third, id: 9 }],
  ['POST /subjects/a%00/versions', 42208, first],
  ['POST /subjects/:.c:/versions', 42208, first],
  ['POST /subjects/s/versions', 42209, { schema: 'x'.repeat(2 ** 20 + 1) }],
  ['POST /subjects/s/versions', 42209, { ...third, metadata: { properties: { a: 'x'.repeat(2 ** 17) } } }],
  ['POST /subjects/s/versions', 42210, { ...third, ruleSet: { domainRules: [{ name: 'a' }, { name: 'a' }] } }],
  ['POST /subjects/s/versions', 42210, { ...third, ruleSet: { domainrules: [{ name: 'a' }] } }],
  ['PUT /config/s', 42210, { defaultRuleSet: { rules: [{ name: 'a' }] } }],
  ['POST /compatibility/subjects/s/versions', { is_compatible: true }, third],
  ['POST /compatibility/subjects/s/versions/1', { is_compatible: false }, third],
  ['POST /compatibility/subjects/s/versions/3', 40402, third],
  ['POST /compatibility/subjects/t/versions/latest', { is_compatible: true }, third],
  ['POST /compatibility/subjects/s/versions', 42201, { schema: '{' }],
  [
    'POST /compatibility/subjects/s/versions?verbose=true',
    { is_compatible: false, messages: [expect.any(String)] },
    { schema: '{' }
  ]
])('%s returns %j and writes nothing', async (...[line, expected, body]) => {
  const { ask, log } = await filled()
  const before = await log.end()
  expect(await ask(line, body)).toEqual(expected)
  expect(await log.end()).toBe(before)
})

describe('registration', () => {
  test('the same schema gets the same id under any other subject', async () => {
    const { ask, register } = await filled()
    const odd = `a/b: ü%${'x'.repeat(300)}`
    expect(await register(odd, second)).toBe(2)
    expect(await ask('GET /schemas/ids/2/subjects')).toEqual(['s', odd])
  })

  test('a transitive level checks all versions that are not deleted', async () => {
    const { ask, register } = await filled()
    expect(await ask('PUT /config/s', { compatibility: 'backward_transitive' })).toEqual({
      compatibility: 'BACKWARD_TRANSITIVE'
    })
    expect(await register('s', third)).toBe(409)
    await ask('DELETE /subjects/s/versions/1')
    expect(await register('s', third)).toBe(3)
  })

  test('a schema is still found if it was registered before normalization was enabled', async () => {
    const { ask, register } = new Registries()
    await register('j', { schemaType: 'JSON', schema: '{"type":"object","title":"J"}' })
    await ask('PUT /config', { normalize: true })
    expect(await register('j', { schemaType: 'JSON', schema: '{"title":"J","type":"object"}' })).toBe(1)
  })

  test('a Protobuf schema gets the same id whether it is registered as text or as a descriptor', async () => {
    const { ask, register } = new Registries()
    await register('p', { schemaType: 'PROTOBUF', schema: 'syntax = "proto3"; message M { int32 a = 1; }' })
    const serialized = await ask('GET /schemas/ids/1?format=serialized')
    expect(serialized).toEqual({ schemaType: 'PROTOBUF', schema: expect.stringMatching(/^[\w+/=]+$/) })
    expect(await register('p', serialized)).toBe(1)
  })

  test("a new version inherits the previous version's metadata, which is merged with the metadata from the config", async () => {
    const { ask, register } = new Registries()
    await ask('PUT /config/s', { compatibilityGroup: 'major', overrideMetadata: { properties: { team: 'x' } } })
    await register('s', { ...first, metadata: { properties: { major: '1' } } })
    expect(await register('s', third)).toBe(409)
    expect([await register('s', second), await register('s', second)]).toEqual([2, 2])
    expect(await register('s', { ...avro('B', 'z'), metadata: { properties: { major: '2' } } })).toBe(3)
    expect(await ask('GET /subjects/s/metadata?key=major&value=1')).toMatchObject({
      id: 2,
      metadata: { properties: { major: '1', team: 'x' } }
    })
  })

  test('registering an earlier schema with version -1 makes it the latest version, unless it is already the latest', async () => {
    const { register } = await filled()
    expect([await register('s', { ...first, version: -1 }), await register('s', { ...first, version: -1 })]).toEqual([
      3, 3
    ])
  })

  test('an alias resolves to its subject', async () => {
    const { ask, register } = await filled()
    await ask('PUT /config/other', { alias: 's' })
    await register('other', third)
    expect(await ask('GET /subjects/other/versions/latest')).toMatchObject({ subject: 's', version: 3 })
  })
})

describe('deletion', () => {
  test('a soft-deleted schema can be found only by its id, and keeps that id if it is registered again', async () => {
    const { ask, register } = await filled()
    expect([await ask('DELETE /subjects/s/versions/latest'), await ask('DELETE /subjects/s/versions/2')]).toEqual([
      2, 40406
    ])
    expect([await ask('DELETE /subjects/s'), await ask('DELETE /subjects/s')]).toEqual([[1], 40404])
    expect([await ask('GET /subjects'), await ask('GET /subjects?deletedOnly=true')]).toEqual([[], ['s']])
    expect(await ask('GET /schemas/ids/1')).toEqual(first)
    expect(await ask('POST /subjects/s?deleted=true', first)).toMatchObject({ version: 1 })
    expect(await register('s', first)).toBe(1)
    expect(await ask('GET /subjects/s/versions?deleted=true')).toEqual([2, 3])
  })

  test("a permanent deletion also removes the subject's config and mode", async () => {
    const { ask } = await filled()
    await ask('PUT /config/s', { compatibility: 'NONE' })
    await ask('PUT /mode/s', { mode: 'READWRITE' })
    await ask('DELETE /subjects/s')
    expect(await ask('DELETE /subjects/s?permanent=true')).toEqual([1, 2])
    expect([await ask('GET /config/s'), await ask('GET /mode/s'), await ask('GET /schemas/ids/1')]).toEqual([
      40408, 40409, 40403
    ])
  })
})

describe('references', () => {
  test('prevent the referenced schema from being deleted, even if the referring schema is soft-deleted', async () => {
    const { ask, register } = new Registries()
    await register('part', avro('Part', 'a'))
    await register('whole', referring('part', -1))
    expect(await ask('GET /schemas/ids/2')).toEqual(referring('part', 1))
    expect(await ask('GET /subjects/part/versions/1/referencedby')).toEqual([2])
    expect(await ask('DELETE /subjects/part')).toBe(42206)
    await ask('DELETE /subjects/whole')
    expect(await ask('DELETE /subjects/part')).toEqual([1])
    expect(await ask('DELETE /subjects/part?permanent=true')).toBe(42206)
    expect(await register('new', referring('part'))).toBe(42201)
    await register('part', avro('Part', 'a'))
    expect(await ask('GET /subjects/part/versions?deleted=true')).toEqual([1, 2])
  })

  test('can be inlined in a lookup', async () => {
    const { ask, register } = new Registries()
    await register('part', avro('Part', 'a'))
    await register('whole', referring('part'))
    const schema = referring('part').schema.replace('"Part"', avro('Part', 'a').schema)
    expect(await ask('POST /subjects/whole', { schema })).toMatchObject({ id: 2 })
  })
})

describe('modes', () => {
  test('READONLY allows only the mode to be changed', async () => {
    const { ask, register } = await filled()
    await ask('PUT /mode', { mode: 'READONLY' })
    expect([
      await register('s', third),
      await ask('DELETE /subjects/s'),
      await ask('PUT /config', { normalize: true })
    ]).toEqual([42205, 42205, 42205])
    await ask('PUT /mode/s', { mode: 'READWRITE' })
    expect(await register('s', third)).toBe(3)
    expect(await ask('DELETE /mode?recursive=true')).toEqual({ mode: 'READONLY' })
    expect(await ask('GET /mode/s')).toBe(40409)
  })

  test("IMPORT uses the caller's ids and versions but never overwrites existing ones", async () => {
    const { ask, register } = await filled()
    await ask('DELETE /subjects/s')
    await ask('PUT /mode', { mode: 'IMPORT' })
    expect(await ask('GET /subjects?deleted=true')).toEqual([])
    expect(await register('s', first)).toBe(42205)
    expect(await register('s', { ...first, id: 70, version: 5 })).toBe(70)
    expect(await register('s', { ...third, id: 60, version: 7 })).toBe(60)
    expect(await register('t', { ...first, id: 70 })).toBe(70)
    expect(await register('t', { ...second, id: 70 })).toBe(42205)
    expect(await register('s', { ...second, id: 80, version: 5 })).toBe(42207)
    await ask('DELETE /mode')
    expect(await register('s', second)).toBe(71)
    expect(await ask('GET /subjects/s/versions')).toEqual([5, 7, 8])
  })
})

describe('contexts', () => {
  test('each context has its own id sequence, and lookups try the default context before the others', async () => {
    const { ask } = await filled()
    expect(await ask('POST /contexts/.c/subjects/t/versions', third)).toEqual({ id: 1 })
    expect([await ask('GET /subjects'), await ask('GET /contexts/.c/subjects')]).toEqual([[':.c:t', 's'], [':.c:t']])
    expect(await ask('GET /schemas/ids/1')).toEqual(first)
    expect(await ask('GET /schemas/ids/1?subject=t')).toEqual(third)
    expect(await ask('GET /contexts/.c/schemas/ids/2')).toBe(40403)
    expect(await ask('POST /subjects/t', third)).toMatchObject({ subject: ':.c:t' })
    expect([await ask('GET /contexts'), await ask('DELETE /contexts/.c')]).toEqual([['.', '.c'], 42211])
    for (const permanent of [false, true]) await ask(`DELETE /subjects/:.c:t?permanent=${permanent}`)
    expect([await ask('DELETE /contexts/.c'), await ask('GET /contexts')]).toEqual([204, ['.']])
  })

  test('other contexts are searched if a referenced version is not in the default context', async () => {
    const { ask } = await filled()
    for (const subject of ['s', 't']) await ask(`POST /contexts/.c/subjects/${subject}/versions`, third)
    for (const version of ['1', 'latest'])
      expect(await ask(`GET /subjects/t/versions/${version}`)).toEqual({
        subject: ':.c:t',
        version: 1,
        id: 1,
        ...third
      })
    expect(await ask('GET /subjects/s/versions/1')).toMatchObject({ subject: 's' })
    expect(await ask('GET /contexts/.d/subjects/t/versions/1')).toBe(40401)
    expect(await ask('DELETE /subjects/t/versions/1')).toBe(40401)
  })

  test("a context's compatibility level overrides the global level but not a subject's level", async () => {
    const { ask } = new Registries()
    for (const [path, compatibility] of [
      ['/config', 'FULL'],
      ['/contexts/.c/config', 'NONE'],
      ['/config/:.c:s', 'FORWARD']
    ]) {
      await ask(`PUT ${path}`, { compatibility })
      expect(await ask('GET /config/:.c:s?defaultToGlobal=true')).toEqual({ compatibilityLevel: compatibility })
    }
    expect(await ask('DELETE /config')).toEqual({ compatibilityLevel: 'FULL' })
  })
})

describe('responses', () => {
  test('include the newer fields only if the client accepts them', async () => {
    const { ask } = await filled()
    const response = (await ask('GET /subjects/s/versions/1', undefined, allFields)) as { guid: string }
    expect(response).toMatchObject({ schemaType: 'AVRO', ts: 1000, deleted: false })
    expect(await ask(`GET /schemas/guids/${response.guid}`)).toEqual(first)
    expect(await ask(`GET /schemas/guids/${response.guid}/ids`)).toEqual([{ context: '.', id: 1 }])
  })

  test.each([
    [{ accept: 'text/html, */*;q=.2' }, 200, 'application/vnd.schemaregistry.v1+json'],
    [{ accept: 'application/*;q=0.5, application/json' }, 200, 'application/json'],
    [{ accept: 'application/json;q=0' }, 406, 'application/vnd.schemaregistry.v1+json'],
    [{ accept: 'application/json', 'content-type': 'text/plain' }, 415, 'application/json']
  ])('a request with %j gets status %i and content type %s', async (headers, status, type) => {
    const response = await new Registries().send('PUT /config', { normalize: true }, { headers })
    expect(response).toMatchObject({ status, headers: { 'content-type': type } })
  })

  test('a long list of large schemas is streamed in chunks', async () => {
    const { ask, register } = new Registries()
    for (const name of 'ABC') await register(name, avro(name, 'x'.repeat(40_000)))
    expect(await ask('GET /schemas')).toMatchObject([{ id: 1 }, { id: 2 }, { id: 3 }])
  })
})

describe('permissions', () => {
  const all = ['Describe s', 'Write s', 'Delete s', 'AlterConfigs s', 'AlterConfigs cluster']

  test.each([
    ['GET /subjects/s/versions', 'Describe s'],
    ['GET /subjects/s/versions/1/schema', 'Describe s'],
    ['GET /subjects/s/metadata', 'Describe s'],
    ['GET /schemas/ids/1', 'Describe s'],
    ['GET /schemas/ids/1/versions', 'Describe s'],
    ['GET /config/s', 'Describe s'],
    ['GET /mode/s', 'Describe s'],
    ['POST /subjects/s', 'Describe s'],
    ['POST /compatibility/subjects/s/versions', 'Describe s'],
    ['POST /subjects/s/versions', 'Write s'],
    ['POST /subjects/:.c:s-key/versions', 'Write s'],
    ['DELETE /subjects/s', 'Delete s'],
    ['DELETE /subjects/s/versions/1', 'Delete s'],
    ['PUT /config/s', 'AlterConfigs s'],
    ['PUT /config/:.c:', 'AlterConfigs cluster'],
    ['DELETE /config', 'AlterConfigs cluster'],
    ['PUT /mode/s', 'AlterConfigs cluster'],
    ['DELETE /contexts/.c', 'AlterConfigs cluster']
  ])('%s requires %s', async (line, permission) => {
    const { ask } = await filled()
    const body = { ...first, compatibility: 'NONE', mode: 'READONLY' }
    expect(await ask(line, body, { permissions: all.filter((other) => other !== permission) })).toBe(40301)
    expect(await ask(line, body, { permissions: [permission] })).not.toBe(40301)
  })

  test('a caller cannot see a subject that it lacks permission for, unless the subject is referenced by a schema that the caller can read', async () => {
    const { ask, register } = new Registries()
    const as = { permissions: all }
    await register('part', avro('Part', 'a'))
    expect([await ask('GET /subjects', null, as), await ask('GET /schemas', null, as)]).toEqual([[], []])
    expect(await register('s', referring('part'), as)).toBe(40301)
    await ask('PUT /config/s-key', { alias: 'part' }, as)
    expect([await ask('GET /subjects/s-key/versions/1', null, as), await register('s-key', first, as)]).toEqual([
      40301, 40301
    ])
    await register('s', referring('part'))
    expect(await ask('GET /subjects/part/versions/1', null, as)).toMatchObject({ id: 1 })
  })

  test('the audit log records each change once', async () => {
    const { audited, register } = await filled()
    await register('s', first)
    expect(audited).toEqual([1, 2].map((n) => `RegisterSchema subject s {"id":${n},"version":${n}}`))
  })
})
