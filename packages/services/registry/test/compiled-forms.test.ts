import { describe, expect, test } from '@jest/globals'
import { rules, samples } from './support/protoc-samples.ts'
import { Registries } from './support/registries.ts'

const references = [{ name: 'rules.proto', subject: 'rules', version: 1 }]
const proto = (schema: string, more: object = {}) => ({ schemaType: 'PROTOBUF', schema, ...more })
const proto3 = (body: string) => proto(`syntax = "proto3"; ${body}`)

/** Registers the options file (`rules.proto`), which gets schema id 1. */
async function withRules(normalize = false): Promise<Registries> {
  const registries = new Registries()
  await registries.ask('PUT /config', { normalize, compatibility: 'NONE' })
  await registries.register('rules', proto(rules))
  return registries
}

async function idsOf(schemas: readonly object[], normalize = false): Promise<number[]> {
  const registries = await withRules(normalize)
  const ids: number[] = []
  for (const schema of schemas) ids.push(await registries.register('s', schema))
  return ids
}

describe.each([false, true])('with normalize=%s', (normalize) => {
  test.each(Object.entries(samples))(
    'the text and the descriptor of a schema with %s match each other',
    async (_, sample) => {
      const forms = [sample.text, sample.descriptor].map((schema) => proto(schema, { references }))
      for (const [first, second] of [forms, forms.toReversed()]) {
        const registries = await withRules(normalize)
        expect(await registries.register('s', first)).toBe(2)
        expect(await registries.ask('POST /subjects/s', second)).toMatchObject({ id: 2, version: 1 })
        expect([await registries.register('s', second), await registries.register('t', second)]).toEqual([2, 2])
        expect(await registries.ask('GET /subjects/s/versions')).toEqual([1])
      }
    }
  )

  test('a serializer does not need references for option imports', async () => {
    const { text, descriptor } = samples['edition 2024']
    expect(await idsOf([proto(text, { references }), proto(descriptor)], normalize)).toEqual([2, 2])
    expect(await idsOf([proto(descriptor), proto(text, { references })], normalize)).toEqual([2, 2])
  })

  test.each<[keyof typeof samples, string, string]>([
    ['maps and optional fields', 'optional int32', 'int32'],
    ['scalar and repeated options', '0x10', '10'],
    ['scalar and repeated options', '"b", (rules.weight)', '"a", (rules.weight)'],
    ['scalar and repeated options', 'json_name = "a"', 'json_name = "a", (unknown) = 1'],
    ['scalar and repeated options', 'json_name = "a"', 'json_name = "b"'],
    ['options that are set field by field', '(rules.rule).next.strict = false,', ''],
    ['maps and Any in options', 'sizes: 2 sizes: [1]', 'sizes: [1, 2]'],
    ['maps and Any in options', '"d"', '"e"'],
    ['options with source retention', '"h"', '"i"'],
    ['groups, defaults, extensions and services', '1.00000001', '1.0000001'],
    ['groups, defaults, extensions and services', '010', '10'],
    ['edition 2024', 'local enum', 'export enum'],
    ['edition 2024', 'export message', 'message'],
    ['edition 2024', '"t"', '"u"']
  ])('in the schema with %s, changing %s to %s creates a version', async (name, from, to) => {
    const { text } = samples[name]
    const versions = [text, text.replace(from, to)].map((schema) => proto(schema, { references }))
    expect(await idsOf(versions, normalize)).toEqual([2, 3])
  })
})

describe("the text that Java's serializer sends for a map", () => {
  const forms = (nested: string) => [
    proto3(`message A { map<string, int64> pages = 1; ${nested} }`),
    proto3(`message A {
      repeated .A.PagesEntry pages = 1;
      message PagesEntry { option map_entry = true; string key = 1; int64 value = 2; } ${nested}
    }`)
  ]

  test.each<[string, boolean, number[]]>([
    ['', false, [2, 2]],
    ['message B {}', false, [2, 2]],
    // The message index that the serializer uses for B would refer to C in the stored schema.
    ['message B {} message C {}', false, [2, 3]],
    ['message B { message C {} }', false, [2, 3]],
    // The serializer does not know about the registry's config, so its message indexes still count the map entry type.
    ['message B {} message C {}', true, [2, 3]]
  ])('followed by "%s", with normalize=%s, gets the ids %j', async (nested, normalize, ids) => {
    expect(await idsOf(forms(nested), normalize)).toEqual(ids)
  })

  test.each<[string, 0 | 1, 0 | 1, number]>([
    ['matches the source text', 0, 1, 2],
    ['does not match a stored form that counts the entry', 1, 0, 3]
  ])('%s if the serializer requests normalization', async (_, first, second, id) => {
    const [registries, both] = [await withRules(), forms('message B {} message C {}')]
    expect(await registries.register('s', both[first]!)).toBe(2)
    expect(await registries.ask('POST /subjects/s/versions?normalize=true', both[second])).toMatchObject({ id })
  })

  test.each<[string, boolean]>([
    ['', true],
    ['?normalize=true', false]
  ])('is stored with the indexes that the serializer uses, given the query "%s"', async (query, hasEntry) => {
    const registries = await withRules(true)
    await registries.ask(`POST /subjects/s/versions${query}`, forms('message B {} message C {}')[1])
    const { schema } = (await registries.ask('GET /schemas/ids/2')) as { readonly schema: string }
    expect(schema.includes('message PagesEntry')).toBe(hasEntry)
  })

  test('keeps its own id if an earlier release stored both forms', async () => {
    const registries = new Registries()
    await registries.ask('PUT /mode/s', { mode: 'IMPORT' })
    const [text, compiled] = forms('')
    await registries.register('s', { ...text, id: 7, version: 1 })
    await registries.register('s', { ...compiled, id: 8, version: 2 })
    await registries.ask('PUT /mode/s', { mode: 'READWRITE' })
    registries.compactAndRestart()
    for (const query of ['', '?normalize=true']) {
      expect(await registries.ask(`POST /subjects/s${query}`, text)).toMatchObject({ id: 7 })
      expect(await registries.ask(`POST /subjects/s${query}`, compiled)).toMatchObject({ id: 8 })
    }
    expect([await registries.register('s', text), await registries.register('s', compiled)]).toEqual([7, 8])
  })
})

test('a lookup finds an edition 2024 descriptor that an earlier release stored without its keywords', async () => {
  const registries = new Registries()
  const stored = `edition = "2024"; package shop; option features = {};
    message A {
      string s = 1 [features = { field_presence: IMPLICIT }];
      map<string, .shop.A.E> m = 2 [features = { utf8_validation: NONE }];
      enum E { E_ZERO = 0; }
    }`
  await registries.register('s', proto(stored))
  expect(await registries.ask('POST /subjects/s', proto(samples['edition 2024'].descriptor))).toMatchObject({ id: 1 })
})

test("an unsigned option matches the negative number that Java's serializer prints", async () => {
  const withLimit = (limit: string) =>
    proto3(`import "google/protobuf/descriptor.proto";
      extend google.protobuf.FileOptions { uint32 limit = 5000; } option (limit) = ${limit};`)
  expect(await idsOf(['4294967295', '-1', '8589934591'].map(withLimit))).toEqual([2, 2, 3])
})

test('a descriptor with different references is treated as a different schema', async () => {
  const { text, descriptor } = samples['maps and optional fields']
  expect(await idsOf([proto(text, { references }), proto(descriptor)])).toEqual([2, 3])
})
