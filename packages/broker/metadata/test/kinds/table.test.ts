import { describe, expect, test } from '@jest/globals'
import { BrokerEpoch, BrokerId, PartitionIndex, TopicId } from '@gregor/base'
import { MetadataBatch } from '@gregor/rpc'
import {
  aclText,
  type AnyKind,
  type ConfigRecord,
  decodeMetadataBatch,
  encodeMetadataBatch,
  kindOf,
  kinds,
  type Link,
  MetadataStore,
  recoveryRecords
} from '../../src/index.ts'
import type { Entry, Kind } from '../../src/kinds/kind.ts'
import type { KindView } from '../../src/kinds/views.ts'

type Stored = readonly [type: number, name: string, key: string, value: string | undefined]

const configOf = ([resourceType, resourceName, key, value]: Stored): ConfigRecord => ({
  type: 'config',
  resourceType,
  resourceName,
  key,
  value
})

const pin = <Id extends unknown[], Value>(kind: Kind<Id, Value>, entry: NoInfer<Entry<Id, Value>>, stored: Stored) => ({
  kind: kind as AnyKind,
  entry: entry as Entry<unknown[], unknown>,
  config: configOf(stored)
})

const brokers = (...ids: number[]) => ids.map((id) => BrokerId(id))
const topicId = TopicId('HSd-btj-QLSEUFdwz1FYBQ')
const acl = {
  resourceType: 2,
  resourceName: 'orders',
  patternType: 3,
  principal: 'User:a',
  host: '*',
  operation: 3,
  permission: 3
}
const credential = {
  salt: Buffer.from('s'),
  storedKey: Buffer.from('st'),
  serverKey: Buffer.from('key'),
  iterations: 4096
}
const entity = new Map([
  ['user', 'alice'],
  ['client-id', null]
])
const token = { id: 't1', owner: 'User:a', requester: 'User:b', renewers: [], issuedMs: 1, expiryMs: 2, maxMs: 3 }
const link: Link = {
  name: 'dr',
  bootstrap: ['a:1'],
  sourceClusterId: 'c',
  state: 'running',
  topics: ['*'],
  excludedTopics: [],
  groups: [],
  copiesAcls: true,
  schemas: 'none',
  keepsRecords: false,
  forwardsWrites: false
}

/** Each value with the config that clusters have stored for it. Add lines for a new kind, but never change one. */
const pins = [
  pin(kinds.featureLevels, ['gregor.version', 6], [1000, 'gregor.version', 'version', '6']),
  pin(kinds.acls, [acl, true], [1001, '[2,3,"orders","User:a","*",3,3]', 'acl', '']),
  pin(
    kinds.scramCredentials,
    ['alice', 'SCRAM-SHA-256', credential],
    [1002, 'alice', 'SCRAM-SHA-256', 'salt=cw==,stored_key=c3Q=,server_key=a2V5,iterations=4096']
  ),
  pin(
    kinds.scramCredentials,
    ['alice', 'SCRAM-SHA-512', { ...credential, accountId: 'a1' }],
    [1002, 'alice', 'SCRAM-SHA-512', 'salt=cw==,stored_key=c3Q=,server_key=a2V5,iterations=4096,account_id=a1']
  ),
  pin(kinds.scramSecret, [Buffer.from('secret')], [1002, '', 'secret', 'c2VjcmV0']),
  pin(
    kinds.quotas,
    [entity, 'request_percentage', 12.5],
    [1003, '[["client-id",null],["user","alice"]]', 'request_percentage', '12.5']
  ),
  pin(
    kinds.delegationTokens,
    ['t1', token],
    [1004, 't1', 'token', '{"owner":"User:a","requester":"User:b","renewers":[],"issuedMs":1,"expiryMs":2,"maxMs":3}']
  ),
  pin(
    kinds.reassignments,
    [
      { topicId, partition: PartitionIndex(0) },
      { original: brokers(1, 2), target: brokers(3) }
    ],
    [1005, `${topicId} 0`, 'replicas', '1,2 3']
  ),
  pin(kinds.handPlaced, [topicId, { first: 2, last: 5 }, 86_400_001], [1006, topicId, '2-5', '86400001']),
  pin(kinds.leftovers, [topicId, { state: 'swept' }], [1007, '', topicId, '{"state":"swept"}']),
  pin(kinds.origins, [topicId, { epoch: 4, partitions: [] }], [1008, topicId, 'origin', '{"epoch":4,"partitions":[]}']),
  pin(kinds.terms, ['aa', 9], [1018, '', 'aa', '9']),
  pin(kinds.terms, ['bb', null], [1018, '', 'bb', 'open']),
  pin(kinds.recoveryIndex, [70], [1020, '', 'index', '70']),
  pin(kinds.recoveryEpoch, [8], [1020, '', 'epoch', '8']),
  pin(kinds.comparingReplicas, [true], [1020, '', 'comparing', 'true']),
  pin(kinds.recoveredDisks, ['3', 'surviving'], [1020, '', '3', 'surviving']),
  pin(
    kinds.formerReplicas,
    [
      { broker: BrokerId(2), storageId: 'disk', topicId },
      { 1: { leaderEpoch: 5, eligible: true, brokerEpoch: BrokerEpoch(40) } }
    ],
    [1021, `2 disk ${topicId}`, 'partitions', '{"1":{"leaderEpoch":5,"eligible":true,"brokerEpoch":40}}']
  ),
  pin(kinds.vacancies, [BrokerId(3), true], [1022, '', '3', 'vacant']),
  pin(kinds.unreconciled, [topicId, 7, brokers(3, 1)], [1023, topicId, '7', '3,1']),
  pin(
    kinds.links,
    ['dr', link],
    [
      1030,
      '',
      'dr',
      '{"name":"dr","bootstrap":["a:1"],"sourceClusterId":"c","state":"running","topics":["*"],"excludedTopics":[],"groups":[],"copiesAcls":true,"schemas":"none","keepsRecords":false,"forwardsWrites":false}'
    ]
  ),
  pin(
    kinds.mirrors,
    [topicId, { link: 'dr', topicId, hasSourceId: true, state: 'copying', sinceMs: 1 }],
    [1031, topicId, 'mirror', `{"link":"dr","topicId":"${topicId}","hasSourceId":true,"state":"copying","sinceMs":1}`]
  ),
  pin(kinds.deletedEpochs, [topicId, 12], [1031, topicId, 'deletedEpoch', '12']),
  pin(
    kinds.consoleSessions,
    ['alice', 's1', { endMs: 5, proof: 'p' }],
    [1031, 'alice', 's1', '{"endMs":5,"proof":"p"}']
  ),
  pin(
    kinds.incidents,
    ['dr', 'lost t ', { code: 'lost', message: 'm', nextStep: 'n', topic: 't', atMs: 1 }],
    [1032, 'dr', 'lost t ', '{"code":"lost","message":"m","nextStep":"n","topic":"t","atMs":1}']
  ),
  pin(kinds.aclOwners, [aclText(acl), 'dr'], [1033, '[2,3,"orders","User:a","*",3,3]', 'link', 'dr']),
  pin(kinds.settingOwners, ['2 orders', 'k', { link: 'dr', digest: 'd' }], [1038, '2 orders', 'k', 'dr d']),
  pin(kinds.ambiguousProducerIdsEnd, [2000], [1034, '', 'end', '2000']),
  pin(kinds.recoveryPoints, ['dr', topicId, [3]], [1040, 'dr', topicId, '3']),
  pin(kinds.recoveryPoints, ['dr', TopicId('late'), [1, 100]], [1040, 'dr', 'late', '1 100']),
  pin(kinds.recoveryPoints, ['dr', 'shared', [9000]], [1040, 'dr', 'shared', '9000']),
  pin(kinds.sharedMinInsyncRacks, ['2'], [1040, '', 'min.insync.racks', '2']),
  pin(
    kinds.cuts,
    ['dr', topicId, { atMs: 1, ends: [4, 2], isExact: false, floors: [3, 0] }],
    [1041, 'dr', topicId, '{"atMs":1,"ends":[4,2],"isExact":false,"floors":[3,0]}']
  )
]

const names = Object.keys(kinds) as (keyof typeof kinds)[]
const pinsOf = (name: keyof typeof kinds) => pins.filter(({ kind }) => kind === kinds[name])
const bytesOf = (configs: readonly ConfigRecord[]) =>
  MetadataBatch.encode({ records: configs.map((config) => ({ config })) })

/** Applies the configs as a broker does, from their bytes. */
function imageOf(configs: readonly ConfigRecord[] = pins.map(({ config }) => config)): MetadataStore {
  const image = new MetadataStore()
  image.replay(1, [{ type: 'topic', topicId, name: 'orders' }, ...decodeMetadataBatch(bytesOf(configs))])
  return image
}

describe.each(names)('%s', (name) => {
  test('is written and read in its stored form', () => {
    expect(pinsOf(name)).not.toEqual([])
    for (const { kind, entry, config } of pinsOf(name)) {
      expect(kind.record(...entry)).toEqual(config)
      expect(kind.record(...entry.slice(0, -1), undefined)).toEqual({ ...config, value: undefined })
      expect(kind.read(config)).toEqual(entry)
    }
  })

  test('can be picked from an image that has every kind, and copied', () => {
    const records = imageOf()
      .toRecords()
      .filter((record) => kindOf(record) === kinds[name])
    expect(encodeMetadataBatch(records)).toEqual(bytesOf(pinsOf(name).map(({ config }) => config)))
  })
})

test.each(names.filter((name) => name !== 'acls' && name !== 'reassignments'))(
  'the image has a view with exactly the values of %s',
  (name) => {
    const view = imageOf()[name] as KindView<unknown[], unknown>
    const entries = pinsOf(name).map(({ entry }) => entry)
    expect(view.entries()).toEqual(entries)
    for (const entry of entries) expect(view.get(...entry.slice(0, -1))).toEqual(entry.at(-1))
    expect((new MetadataStore()[name] as KindView<unknown[], unknown>).entries()).toEqual([])
  }
)

test('a view selects values by the first part of their ids', () => {
  const { scramCredentials } = imageOf()
  expect(['alice', 'bob', ''].map((user) => scramCredentials.values(user).length)).toEqual([2, 0, 0])
})

test('a value is decoded once, and a change is visible only in the image that applied it', () => {
  const image = imageOf()
  const [before, copy] = [image.links.get('dr'), image.clone()]
  image.replay(2, [kinds.deletedEpochs.record(topicId, 13)])
  expect(image.links.get('dr')).toBe(before)
  expect(image.links.values()[0]).toBe(before)
  image.replay(3, [kinds.links.record('dr', { ...link, state: 'paused' })])
  expect([image, copy].map(({ links }) => links.get('dr')?.state)).toEqual(['paused', 'running'])
  image.restore(4, [kinds.links.record('dr', { ...link, state: 'ended' })])
  expect(image.links.get('dr')?.state).toBe('ended')
})

test('a snapshot keeps the kinds, keys and fields of a newer version, and values that cannot be decoded', () => {
  const newer: Stored[] = [
    [1999, 'name', 'key', 'of an unknown kind'],
    [1004, 't1', 'scope', 'an unknown key'],
    [1002, 'alice', 'SCRAM-SHA-256', 'salt=cw==,stored_key=c3Q=,server_key=a2V5,iterations=4096,new=1'],
    [1030, '', 'dr', '{ "name": "dr", "new": 1.0 }'],
    [1008, topicId, 'origin', 'not JSON']
  ]
  const image = imageOf(newer.map(configOf))
  expect(image.delegationTokens.values()).toEqual([])
  expect(image.scramCredentials.get('alice', 'SCRAM-SHA-256')).toEqual(credential)
  expect(kinds.links.record('dr', { ...image.links.get('dr')!, state: 'paused' }).value).toBe(
    '{"name":"dr","new":1,"state":"paused"}'
  )
  expect(encodeMetadataBatch(image.toRecords().slice(1))).toEqual(bytesOf(newer.map(configOf)))
})

test("a link's recovery points do not count as a change of min.insync.racks, which has the same number", () => {
  const delta = imageOf().replay(2, [kinds.recoveryPoints.record('dr', 'shared', [9500])])
  expect([kinds.recoveryPoints.changedIn(delta), kinds.sharedMinInsyncRacks.changedIn(delta)]).toEqual([['dr'], []])
})

test('a quorum recovery removes every key of the previous one, and ends all console sessions', () => {
  const image = imageOf([...pins.map(({ config }) => config), configOf([1020, '', 'unknown', '1'])])
  const removed = recoveryRecords(image, 90, 9).filter(({ value }) => value === undefined)
  expect(removed.map(({ key }) => key)).toEqual(['index', 'epoch', 'comparing', '3', 'unknown', 's1'])
})
