import { expect, test } from '@jest/globals'
import type { Caller } from '@gregor/http'
import type { ImportedItem } from '../src/core/importing.ts'
import { Registries } from './support/registries.ts'
import { avro } from './support/schemas.ts'

const [a, b, c] = [avro('A'), avro('B'), avro('C')]
const broker = { require: () => {}, changed: () => {} } as unknown as Caller
const version = (subject: string, fields: object): ImportedItem => ({
  kind: 'version',
  subject,
  fields: { version: 1, ...fields }
})
const importInto = (registries: Registries, ...items: ImportedItem[]) =>
  registries.at(1).store.change(broker, 'ImportSchemas', { scope: '', items })

test('an import is idempotent and preserves ids, versions and deletions, and later ids follow the imported ones', async () => {
  const registries = new Registries()
  const { ask, register, log } = registries
  const items = [
    version('s', { ...a, id: 100_001, version: 3, deleted: true }),
    version('s', { ...b, id: 100_007, version: 4 }),
    version(':.eu:s', { ...c, id: 1 }),
    { kind: 'config', subject: 's', fields: { compatibilityLevel: 'NONE' } } as const
  ]
  expect(await importInto(registries, ...items)).toEqual([null, null, null, null])
  const count = log.records.length
  await importInto(registries, ...items)
  expect(log.records).toHaveLength(count)
  registries.compactAndRestart()
  expect(await ask('GET /subjects/s/versions')).toEqual([4])
  expect(await ask('GET /schemas/ids/100001')).toMatchObject(a)
  expect(await ask('GET /contexts')).toEqual(['.', '.eu'])
  expect(await register('s', c)).toBe(100_008)
})

test('an import never replaces a schema, and continues after an item that it cannot use', async () => {
  const registries = new Registries()
  await registries.register('own', a)
  const items = [
    version('s', { ...b, id: 1 }),
    version('own', { ...b, id: 2 }),
    version('x', { ...b, id: 3, schemaType: 'XML' }),
    version('t', { ...c, id: 4 })
  ]
  expect(await importInto(registries, ...items)).toEqual([
    'subject s: id 1 belongs to another schema here, in subject own',
    'subject own: version 1 has id 1 here, not 2',
    expect.stringContaining('schemaType must be one of'),
    null
  ])
  expect(await registries.ask('GET /subjects')).toEqual(['own', 't'])
})

test('while a link forbids changes, producers can still register existing schemas', async () => {
  const registries = new Registries()
  await registries.register('s', a)
  registries.whyForbidden = 'read-only'
  expect([await registries.register('s', a), await registries.register('t', b)]).toEqual([1, 42205])
})

test('a registry reloads a mirror topic that was truncated and appended to since the last read', async () => {
  const [here, source] = [new Registries(), new Registries()]
  await here.register('diverged', a)
  expect(await here.ask('GET /subjects')).toEqual(['diverged'])
  await source.register('s', b)
  await source.register('t', c)
  here.log.add(source.log.records.at(-1)!)
  here.log.records = source.log.records
  here.log.current = { ...here.log.current!, isMirror: true }
  expect(await here.ask('GET /subjects')).toEqual(['s', 't'])
})
