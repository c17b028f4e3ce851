// Uses complete nodes, so that the group coordinators ask a leader on another node.
import { ErrorCode } from '@gregor/protocol'
import { AlterShareGroupOffsetsApi } from '@gregor/protocol/messages/alter-share-group-offsets'
import { DescribeShareGroupOffsetsApi } from '@gregor/protocol/messages/describe-share-group-offsets'
import { FindCoordinatorApi } from '@gregor/protocol/messages/find-coordinator'
import { expect, test } from '@jest/globals'
import { Stage } from '../support/stage.ts'
import { electUncleanly } from '../tier/recoveries.ts'

const groups = ['a', 'b', 'c']

async function coordinatorOf(stage: Stage, group: string): Promise<number> {
  const response = await stage.ask(FindCoordinatorApi, { keyType: 0, key: '', coordinatorKeys: [group] })
  return response!.coordinators[0]!.nodeId
}

test('the lag of a share group counts new records at the offsets of a lost disk before any worker fetches', async () => {
  const partitions = { 'offsets.topic.num.partitions': 3, 'share.coordinator.state.topic.num.partitions': 1 }
  const stage = await Stage.start({ 'broker.session.timeout.ms': 3000, ...partitions }, 3)
  await stage.createTopic('t', { 'min.insync.replicas': '1' })
  await coordinatorOf(stage, 'a')
  await stage.pass(2000)
  const { leader } = stage.node().controller.image.topicByName('t')!.partitions[0]!
  const write = async (records: number): Promise<void> => {
    for (let left = records; left > 0; left--) expect(await stage.produce('t', { node: leader })).toBe(ErrorCode.NONE)
  }
  const progressOf = async (groupId: string) => {
    const node = await coordinatorOf(stage, groupId)
    const response = await stage.ask(DescribeShareGroupOffsetsApi, { groups: [{ groupId, topics: null }] }, { node })
    const { startOffset, lag } = response!.groups[0]!.topics[0]!.partitions[0]!
    return { startOffset, lag, isRemote: node !== leader }
  }
  await write(5)
  for (const groupId of groups) {
    const topics = [{ topicName: 't', partitions: [{ partitionIndex: 0, startOffset: 5 }] }]
    await stage.ask(AlterShareGroupOffsetsApi, { groupId, topics }, { node: await coordinatorOf(stage, groupId) })
    expect(await progressOf(groupId)).toMatchObject({ startOffset: 5, lag: 0 })
  }

  const node = stage.cluster.node(leader)
  node.kill()
  node.wipe()
  node.boot()
  await stage.until(() => stage.cluster.allServe)
  await electUncleanly(stage, leader)
  await stage.pass(5000)
  await write(8)
  const after = []
  for (const groupId of groups) after.push(await progressOf(groupId))
  expect(after).toMatchObject(groups.map(() => ({ startOffset: 0, lag: 8 })))
  expect(after.some(({ isRemote }) => isRemote)).toBe(true)
})
