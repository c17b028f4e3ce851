import { expect, test } from '@jest/globals'
import { ConfigResourceType } from '@gregor/config'
import { MetadataBatch } from '@gregor/rpc'
import { type Acl, decodeMetadataBatch, encodeMetadataBatch, type MetadataRecord } from '../../src/index.ts'

const acl: Acl = {
  resourceType: 2,
  resourceName: 'orders',
  patternType: 4,
  principal: 'User:CN=alice,O="us"',
  host: '10.0.0.1',
  operation: 3,
  permission: 3
}

test('during an upgrade, older brokers preserve ACLs as configs of an unknown resource', () => {
  const records: readonly MetadataRecord[] = [
    { type: 'acl', acl },
    { type: 'removeAcl', acl }
  ]
  const bytes = encodeMetadataBatch(records)
  const configs = MetadataBatch.decode(bytes).records.map(({ config }) => config!)
  expect(configs.map(({ value }) => value)).toEqual(['', undefined])
  for (const { resourceType } of configs) expect(Object.values(ConfigResourceType)).not.toContain(resourceType)
  expect(new Set(configs.map(({ resourceName }) => resourceName)).size).toBe(1)
  // Older brokers write the ACLs into a snapshot as configs. This version reads them back as ACLs.
  expect(decodeMetadataBatch(MetadataBatch.encode({ records: configs.map((config) => ({ config })) }))).toEqual(records)
})
