import { expect, test } from '@jest/globals'
import { ConfigResourceType } from '@gregor/config'
import { allQuotas, decodeMetadataBatch, encodeMetadataBatch, kinds, MetadataStore } from '../../src/index.ts'

const entity = new Map([
  ['user', 'CN=alice, "us"'],
  ['client-id', null]
])
const sameEntity = new Map([...entity].toReversed())

test('quotas are stored in snapshots as configs of an unknown resource type, so older brokers preserve them', () => {
  const store = new MetadataStore()
  const records = [
    kinds.quotas.record(entity, 'producer_byte_rate', 1000),
    kinds.quotas.record(entity, 'request_percentage', 12.5),
    kinds.quotas.record(sameEntity, 'producer_byte_rate', 2000)
  ]
  store.replay(1, records)
  const restored = new MetadataStore()
  restored.restore(1, decodeMetadataBatch(encodeMetadataBatch(store.toRecords())))
  const limits = new Map([
    ['producer_byte_rate', 2000],
    ['request_percentage', 12.5]
  ])
  expect([...allQuotas(restored)]).toEqual([{ entity, limits }])
  for (const { resourceType } of records) expect(Object.values(ConfigResourceType)).not.toContain(resourceType)
})

test('an entity is removed when its last quota is removed', () => {
  const store = new MetadataStore()
  store.replay(1, [kinds.quotas.record(entity, 'producer_byte_rate', 1000)])
  store.replay(2, [kinds.quotas.record(sameEntity, 'producer_byte_rate', undefined)])
  expect([...allQuotas(store)]).toEqual([])
})
