import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { http, type HttpOptions, urlOf } from '../support/clients/http.ts'
import { consoleUrl, useBrowser } from './support/browser.ts'
import { checkPage } from './support/check-page.ts'
import { button, cellsOf, chooseNext, enter, follow, press, sees } from './support/find.ts'
import { pressOn } from './support/keyboard.ts'
import { hostileName, hostileNameShown } from './support/orders.ts'

const browser = useBrowser()
let cluster: TestCluster

beforeAll(async () => {
  cluster = await startTestCluster({ brokers: 1 })
})
afterAll(() => cluster.dispose())

const registry = async (path: string, options?: HttpOptions): Promise<unknown> =>
  (await http(urlOf(cluster) + path, options)).json

const order = (...fields: object[]): string =>
  JSON.stringify({ type: 'record', name: 'Order', fields: [{ name: 'id', type: 'long' }, ...fields] }, null, 2)

test('validates a schema as the user types, and compares schema versions', async () => {
  const page = await browser.open(consoleUrl(cluster, '/schemas'))
  const dialog = page.getByRole('dialog')
  await sees(page, `schema.registry.url=${urlOf(cluster)}`)
  await press(page, 'Register schema')
  await enter(dialog, 'Subject', 'orders-value')
  await enter(dialog, 'Schema', '{"type":')
  await sees(dialog, 'The schema is not valid yet.')
  await enter(dialog, 'Schema', order())
  await sees(dialog, 'There is no earlier version')
  await press(dialog, 'Register')
  await sees(page, 'Registered version 1 of orders-value, with id 1.')

  await press(page, 'New version')
  await sees(dialog, 'This schema is already registered as version 1.')
  await enter(dialog, 'Schema', order({ name: 'currency', type: 'string' }))
  await sees(dialog, 'Not compatible under BACKWARD.')
  expect(await dialog.getByRole('alert').innerText()).toContain('currency')
  expect(await button(dialog, 'Register').isDisabled()).toBe(true)
  await checkPage(page, 'schema-register')
  await enter(dialog, 'Schema', order({ name: 'currency', type: 'string', default: '<b>EUR</b>' }))
  await press(dialog, 'Register')
  await sees(page, 'From version 1 to 2: 1 line added, 0 removed.')
  expect(await page.getByRole('insertion').innerText()).toContain('"default": "<b>EUR</b>"')
  await checkPage(page, 'schema-diff')

  await follow(page, 'Schemas')
  await enter(page, 'Find a subject or id', '1')
  await sees(page, 'orders-value v1')
  expect(await cellsOf(page, 'orders-value')).toEqual(['orders-value', 'Avro', 'BACKWARD', '2', '2'])
  await checkPage(page, 'schemas')
})

test("changes a subject's compatibility level and reverts the change without affecting other settings", async () => {
  await registry('/subjects/notes/versions', { json: { schemaType: 'JSON', schema: '{"type":"string"}' } })
  await registry('/config/notes', { method: 'PUT', json: { normalize: true } })
  const before = await registry('/config/notes')
  const page = await browser.open(consoleUrl(cluster, '/schemas/notes'))
  await press(page, 'Compatibility')
  await pressOn(page.getByLabel('Level'), 'End')
  await sees(page, 'Default → NONE')
  await checkPage(page, 'schema-level')
  await press(page, 'Change level')
  await button(page, 'Undo').waitFor()
  expect(await registry('/config/notes')).toMatchObject({ compatibilityLevel: 'NONE', normalize: true })
  await press(page, 'Undo')
  await sees(page, 'The change was undone.')
  expect(await registry('/config/notes')).toEqual(before)
  await sees(page, 'BACKWARD default')
})

test('only an unreferenced schema can be deleted, and purging it requires the user to type its name', async () => {
  const money = { schemaType: 'PROTOBUF', schema: 'syntax = "proto3"; message Money { int64 cents = 1; }' }
  await registry(`/subjects/${encodeURIComponent(hostileName)}/versions`, { json: money })
  const page = await browser.open(consoleUrl(cluster, '/schemas'))
  const dialog = page.getByRole('dialog')
  await press(page, 'Register schema')
  await enter(dialog, 'Subject', 'bills')
  await chooseNext(dialog)
  await chooseNext(dialog)
  await enter(dialog, 'Schema', 'syntax = "proto3"; import "money.proto"; message Bill { Money sum = 1; }')
  await press(dialog, 'Add reference')
  await enter(dialog, 'Name in the schema', 'money.proto')
  await enter(dialog, 'Referenced subject', hostileName)
  await sees(dialog, 'There is no earlier version')
  await checkPage(page, 'schema-references')
  await press(dialog, 'Register')
  await sees(page, 'Refers to')
  const { id } = (await registry('/subjects/bills/versions/1')) as { id: number }

  await follow(page, hostileNameShown)
  await sees(page, 'bills v1')
  await press(page, 'Delete version 1')
  await press(dialog, hostileNameShown)
  expect(await dialog.getByRole('alert').innerText()).toMatch(/refer/)
  await page.keyboard.press('Escape')

  await follow(page, 'bills v1')
  await sees(page, 'Refers to')
  await press(page, 'Delete subject')
  await press(dialog, 'Delete bills')
  await sees(page, 'This subject is deleted.')
  expect(await registry(`/schemas/ids/${id}`)).toMatchObject({ schemaType: 'PROTOBUF' })
  await press(page, 'Purge subject')
  expect(await button(dialog, 'Delete permanently').isDisabled()).toBe(true)
  await enter(dialog, 'Type bills to confirm', 'bills')
  await press(dialog, 'Delete permanently')
  await sees(page, 'Purged bills.')
  expect(await registry(`/schemas/ids/${id}`)).toMatchObject({ error_code: 40403 })
})
