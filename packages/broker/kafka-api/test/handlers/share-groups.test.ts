import { describe, expect, test } from '@jest/globals'
import { type Logger, LoggerTree, silentLogger } from '@gregor/base'
import { featureRecord, shareGroupsAreOff, shareVersion } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { AlterShareGroupOffsetsApi } from '@gregor/protocol/messages/alter-share-group-offsets'
import { DeleteShareGroupOffsetsApi } from '@gregor/protocol/messages/delete-share-group-offsets'
import { DescribeShareGroupOffsetsApi } from '@gregor/protocol/messages/describe-share-group-offsets'
import { ShareGroupDescribeApi } from '@gregor/protocol/messages/share-group-describe'
import { ShareGroupHeartbeatApi } from '@gregor/protocol/messages/share-group-heartbeat'
import { group, topic } from '../../src/access/permissions.ts'
import { aclFor, allow, authorizer } from '../support/acls.ts'
import { Harness } from '../support/harness.ts'
import { realTime } from '../support/real-time.ts'

const groupId = 'g'
const names = ['orders', 'salaries']
const denied = ErrorCode.TOPIC_AUTHORIZATION_FAILED
const readSalaries = aclFor(topic.read, { name: 'salaries' })

/** The client has all permissions on groups and may read two topics. */
async function start() {
  const audited: object[] = []
  const logger: Logger = { ...silentLogger, info: (fields) => void audited.push(fields), child: () => logger }
  const harness = new Harness({
    time: realTime,
    config: { 'authorizer.class.name': authorizer },
    ports: { loggers: new LoggerTree(logger, 'INFO') }
  })
  for (const name of [...names, '__consumer_offsets', '__share_group_state'])
    harness.cluster.addTopic({ name, leaders: [1] })
  await new Promise(setImmediate)
  allow(harness, group.read, group.delete)
  const acls = [aclFor(topic.read, { name: 'orders' }), readSalaries].map((acl) => ({ type: 'acl', acl }) as const)
  harness.cluster.replay([featureRecord(shareVersion, 1), ...acls])
  return { harness, audited }
}

const join = (harness: Harness) =>
  harness.call(ShareGroupHeartbeatApi, 1, { groupId, memberId: 'm', memberEpoch: 0, subscribedTopicNames: names })

const describeGroup = async (harness: Harness) =>
  (await harness.call(ShareGroupDescribeApi, 1, { groupIds: [groupId], includeAuthorizedOperations: true })).groups[0]!

function alter(harness: Harness, startOffset: number) {
  const topics = names.map((topicName) => ({ topicName, partitions: [{ partitionIndex: 0, startOffset }] }))
  return harness.call(AlterShareGroupOffsetsApi, 0, { groupId, topics })
}

const forget = (harness: Harness) =>
  harness.call(DeleteShareGroupOffsetsApi, 0, { groupId, topics: names.map((topicName) => ({ topicName })) })

async function offsets(harness: Harness, requested?: readonly string[]) {
  const topics = requested?.map((topicName) => ({ topicName, partitions: [0] })) ?? null
  const { groups } = await harness.call(DescribeShareGroupOffsetsApi, 1, { groups: [{ groupId, topics }] })
  return groups[0]!.topics.map(({ topicName, partitions: [first] }) => [
    topicName,
    first!.startOffset,
    first!.errorCode
  ])
}

test('offsets can be set, read and deleted, and the changes are written to the audit log', async () => {
  const { harness, audited } = await start()
  await alter(harness, 5)
  expect(await offsets(harness)).toEqual(names.map((name) => [name, 5, 0]))
  await forget(harness)
  expect(await offsets(harness)).toEqual([])
  const change = { resource: 'group g', details: 'offsets of orders, salaries', outcome: 'done' }
  expect(audited).toMatchObject([
    { operation: 'AlterShareGroupOffsets', ...change },
    { operation: 'DeleteShareGroupOffsets', ...change }
  ])
})

test('with share.version 0, the error explains how to enable share groups', async () => {
  const { harness } = await start()
  harness.cluster.replay([featureRecord(shareVersion, 0)])
  expect(await join(harness)).toMatchObject({
    errorCode: ErrorCode.UNSUPPORTED_VERSION,
    errorMessage: shareGroupsAreOff
  })
})

describe('a topic that the client is not authorized to access', () => {
  test('is hidden and keeps its offset, while other topics are still served', async () => {
    const { harness } = await start()
    await alter(harness, 5)
    harness.cluster.replay([{ type: 'removeAcl', acl: readSalaries }])
    expect((await alter(harness, 6)).responses.map(({ partitions }) => partitions[0]!.errorCode)).toEqual([0, denied])
    expect(await offsets(harness)).toEqual([['orders', 6, 0]])
    expect(await offsets(harness, names)).toEqual([
      ['orders', 6, 0],
      ['salaries', -1, denied]
    ])
    expect((await forget(harness)).responses.map(({ errorCode }) => errorCode)).toEqual([0, denied])
    harness.cluster.replay([{ type: 'acl', acl: readSalaries }])
    expect(await offsets(harness)).toEqual([['salaries', 5, 0]])
  })

  test('the members of any group that uses the topic are hidden from the client', async () => {
    const { harness } = await start()
    expect((await join(harness)).assignment?.topicPartitions).toHaveLength(2)
    const operations = [group.read, group.delete, group.describe].reduce(
      (sum, { operation }) => sum | (1 << operation),
      0
    )
    expect(await describeGroup(harness)).toMatchObject({
      members: [{ memberId: 'm' }],
      authorizedOperations: operations
    })
    harness.cluster.replay([{ type: 'removeAcl', acl: readSalaries }])
    expect(await describeGroup(harness)).toMatchObject({ errorCode: denied, members: [] })
  })
})
