import { expect, test } from '@jest/globals'
import { groupRecordCodec } from '../../../src/group/record-codec.ts'
import { NO_TASKS } from '../../../src/group/streams/assignors/tasks.ts'
import { type StreamsRecord, TaskState } from '../../../src/group/streams/records.ts'
import { internalTopic, topologyOf } from '../../support/streams-story.ts'

const bytes = (text: string): Buffer => Buffer.from(text.replaceAll(' ', ''), 'hex')
const task = (partition: number) => new Map([['0', [partition]]])
const [group, member] = ['g', 'm']
const pairs = [{ key: 'k', value: '1' }]
const groupValue = { epoch: 7, metadataHash: 5, validatedTopologyEpoch: 0, lastAssignmentConfigs: pairs }
const memberValue = {
  instanceId: null,
  rackId: null,
  clientId: 'c',
  clientHost: '/h',
  rebalanceTimeoutMs: 9,
  topologyEpoch: 0,
  processId: 'p',
  userEndpoint: null,
  clientTags: pairs
}
const topology = topologyOf({
  sourceTopics: ['t'],
  stateChangelogTopics: [internalTopic('c', { replicationFactor: 3, topicConfigs: pairs })],
  copartitionGroups: [{ sourceTopics: [0], sourceTopicRegex: [], repartitionSourceTopics: [] }]
})
const current = {
  memberEpoch: 7,
  previousMemberEpoch: 6,
  state: 2,
  assigned: { ...NO_TASKS, active: task(3), standby: task(2) },
  pendingRevocation: { ...NO_TASKS, active: task(1) },
  activeSince: new Map([
    ['0_3', 4],
    ['0_1', 5]
  ])
}

// The values were written by the record classes of Kafka 4.4.0.
test.each<[StreamsRecord, string, string]>([
  [
    { type: 'streams-group', group, value: groupValue },
    '0011 000167',
    '000000000007000000000000000502000400000000010602026b023100'
  ],
  [
    { type: 'streams-group', group, value: { ...groupValue, validatedTopologyEpoch: -1, lastAssignmentConfigs: null } },
    '0011 000167',
    '000000000007000000000000000500'
  ],
  [
    { type: 'streams-member', group, member, value: memberValue },
    '0013 000167 00016d',
    '000000000263032f6800000009000000000270ff02026b02310000'
  ],
  [
    { type: 'streams-member', group, member, value: { ...memberValue, userEndpoint: { host: 'h', port: 80 } } },
    '0013 000167 00016d',
    '000000000263032f680000000900000000027001026800500002026b02310000'
  ],
  [
    { type: 'streams-target-epoch', group, value: { assignmentEpoch: 7, assignmentTimestamp: 9 } },
    '0014 000167',
    '0000000000070100080000000000000009'
  ],
  [
    { type: 'streams-target', group, member, value: { ...NO_TASKS, active: task(3) } },
    '0015 000167 00016d',
    '0000020230020000000300010100'
  ],
  [
    { type: 'streams-current', group, member, value: current },
    '0016 000167 00016d',
    '0000000000070000000602020230020000000301000502000000040202300200000002000102023002000000010100050200000005010100'
  ],
  [
    { type: 'streams-topology', group, value: topology },
    '0017 000167',
    '0000000000000202300202740102026300000000000302026b023100000101020200000101000000'
  ]
])('record %# and its tombstone have the same bytes as in Kafka', (record, key, value) => {
  expect(groupRecordCodec.encode(record)).toEqual({ key: bytes(key), value: bytes(value) })
  expect(groupRecordCodec.decode(bytes(key), bytes(value))).toEqual(record)
  expect(groupRecordCodec.decode(bytes(key), null)).toEqual({ ...record, value: null })
})

test('the group epoch and validated topology epoch are decoded from a Kafka record that has a 64-bit hash and description epochs', () => {
  const value = bytes('0000000000078123456789abcdef03000400000000010602026b023100020400000000')
  expect(groupRecordCodec.decode(bytes('0011 000167'), value)?.value).toEqual({ ...groupValue, metadataHash: 0 })
})

test('an active task without a stored assignment epoch defaults to the member epoch', () => {
  const value = bytes('0000 00000007 00000006 01 02 0230 02 00000003 00 01 01 01 01 01 00')
  expect(groupRecordCodec.decode(bytes('0016 000167 00016d'), value)?.value).toMatchObject({
    activeSince: new Map([['0_3', 7]])
  })
})

test('member states are stored as 1, 2 and 3, unlike those of consumer groups, which start at 0', () => {
  const stored = [TaskState.stable, TaskState.unrevoked, TaskState.unreleased].map((state) =>
    groupRecordCodec.encode({ type: 'streams-current', group, member, value: { ...current, state } })
  )
  // The state is stored after the version field and two epoch fields.
  expect(stored.map(({ value }) => value![10])).toEqual([1, 2, 3])
})
