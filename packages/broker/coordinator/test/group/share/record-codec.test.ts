import { expect, test } from '@jest/globals'
import { groupRecordCodec } from '../../../src/group/record-codec.ts'
import type { ShareRecord } from '../../../src/group/share/records.ts'

const topicId = 'HSd-btj-QLSEUFdwz1FYBQ'
const topicHex = '1d277e6ed8fe40b484505770cf515805'
const partitions = (partition: number) => new Map([[topicId, [partition]]])
const bytes = (text: string): Buffer => Buffer.from(text.replaceAll(' ', ''), 'hex')
const [group, member] = ['g', 'm']

test.each<[ShareRecord, string, string]>([
  [
    {
      type: 'share-member',
      group,
      member,
      value: { rackId: null, clientId: 'c', clientHost: '/h', subscribedTopicNames: ['t'] }
    },
    '000a 000167 00016d',
    '0000 00 0263 032f68 02 0274 00'
  ],
  [
    { type: 'share-group', group, value: { epoch: 7, metadataHash: 5 } },
    '000b 000167',
    '0000 00000007 0000000000000005 00'
  ],
  [{ type: 'share-target-epoch', group, value: 7 }, '000c 000167', '0000 00000007 00'],
  [
    { type: 'share-target', group, member, value: partitions(3) },
    '000d 000167 00016d',
    `0000 02 ${topicHex} 02 00000003 00 00`
  ],
  [
    {
      type: 'share-current',
      group,
      member,
      value: { memberEpoch: 7, previousMemberEpoch: 6, assigned: partitions(3) }
    },
    '000e 000167 00016d',
    `0000 00000007 00000006 00 02 ${topicHex} 02 00000003 00 00`
  ],
  [
    {
      type: 'share-states',
      group,
      value: {
        initializing: partitions(1),
        initialized: partitions(2),
        deleting: new Set([topicId]),
        topicNames: new Map([[topicId, 't']])
      }
    },
    '000f 000167',
    `0000 02 ${topicHex} 0274 02 00000001 00 02 ${topicHex} 0274 02 00000002 00 02 ${topicHex} 0274 00 00`
  ]
])('record %# and its tombstone are encoded to the expected bytes', (record, keyHex, valueHex) => {
  const [key, value] = [bytes(keyHex), bytes(valueHex)]
  const tombstone = { ...record, value: null }
  expect([record, tombstone].map((each) => groupRecordCodec.encode(each))).toEqual([
    { key, value },
    { key, value: null }
  ])
  expect([value, null].map((each) => groupRecordCodec.decode(key, each))).toEqual([record, tombstone])
})

test('the epoch is still read if Kafka wrote a 64-bit hash', () => {
  const record = groupRecordCodec.decode(bytes('000b 000167'), bytes('0000 00000007 7abcdef012345678 00'))
  expect(record?.value).toEqual({ epoch: 7, metadataHash: undefined })
})
