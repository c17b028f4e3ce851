// Restores a tiered cluster from a disk backup while the bucket still contains data that was written after the backup.
import { ZERO_TOPIC_ID } from '@gregor/base'
import { ConfigResourceType } from '@gregor/config'
import { ErrorCode } from '@gregor/protocol'
import { DeleteRecordsApi } from '@gregor/protocol/messages/delete-records'
import { DeleteTopicsApi } from '@gregor/protocol/messages/delete-topics'
import { expect, test } from '@jest/globals'
import type { Stage } from '../support/stage.ts'
import { partitionOf, shortLocally, startTiered } from './tiered-stage.ts'
import {
  asEarlierVersion,
  keysIn,
  named,
  restoreElsewhere,
  settled,
  startAll,
  stopAll,
  uploaded,
  write
} from './histories.ts'

/** Backs up all nodes, and returns a function that restores the backup. */
async function backUp(stage: Stage): Promise<(whileDown?: () => void) => Promise<void>> {
  await stopAll(stage)
  const backups = await Promise.all(stage.cluster.nodes.map(({ storage }) => storage.backUp()))
  await startAll(stage)
  return async (whileDown) => {
    await stopAll(stage)
    for (const restore of backups) restore()
    whileDown?.()
    await startAll(stage)
  }
}

async function withMistake(nodes = 1, configs: Record<string, string> = shortLocally) {
  const stage = await startTiered({}, nodes)
  await stage.createTopic('t', configs, nodes)
  await write(stage, named('early', 3))
  // This record has not been uploaded yet when the backup is taken. It is uploaded after the backup, so the upload is
  // part of the history that the restore discards.
  await write(stage, ['last'], 0)
  await stage.pass(1000)
  const restore = await backUp(stage)
  if (configs !== shortLocally) await stage.configure('t', shortLocally, ConfigResourceType.topic)
  await write(stage, named('mistake', 6))
  await stage.pass(2000)
  return { stage, restore }
}

const early = [...named('early', 3), 'last']

async function expectHistory(stage: Stage, keys: readonly string[]): Promise<void> {
  await uploaded(stage)
  await stopAll(stage)
  await startAll(stage)
  expect(await keysIn(stage)).toEqual(keys)
  expect(await keysIn(await restoreElsewhere(stage))).toEqual(keys)
}

test.each([1, 3])(
  '%i nodes serve the records written after the restore, even after a second restore',
  async (nodes) => {
    const { stage, restore } = await withMistake(nodes)
    await restore()
    await write(stage, named('first', 8))
    await expectHistory(stage, [...early, ...named('first', 8)])
    await restore()
    await write(stage, named('second', 4))
    await expectHistory(stage, [...early, ...named('second', 4)])
  }
)

test.each(['this', 'an earlier'])(
  'records written during a bucket outage replace the discarded objects that %s version uploaded, even if the leader changes',
  async (version) => {
    const { stage, restore } = await withMistake(3)
    await restore(() => {
      if (version !== 'this') asEarlierVersion(stage)
      stage.cluster.bucket.trouble.set('refused', 1)
    })
    for (const round of ['a', 'b', 'c']) {
      await write(stage, named(round, 1))
      const leader = stage.cluster.node(partitionOf(stage, 't').leader)
      leader.kill()
      leader.boot()
      await stage.until(() => stage.cluster.isSettled())
    }
    stage.cluster.bucket.trouble.clear()
    await expectHistory(stage, [...early, 'a0', 'b0', 'c0'])
  }
)

test('objects from 0.2.0 stay readable and are not uploaded again', async () => {
  const stage = await startTiered()
  await stage.createTopic('t', shortLocally)
  await write(stage, named('cold', 3))
  await write(stage, named('local', 3), 0)
  await stage.until(() => stage.log('t').tierEndOffset === 5)
  await stopAll(stage)
  const before = asEarlierVersion(stage)
  await startAll(stage)
  await stage.until(() => stage.log('t').tierEndOffset === 5)
  expect(asEarlierVersion(stage)).toEqual(before)
  await write(stage, ['new'])
  await expectHistory(stage, [...named('cold', 3), ...named('local', 3), 'new'])
})

test('the leader reports the objects of the discarded history', async () => {
  const { stage, restore } = await withMistake()
  await restore()
  await stage.pass(2000)
  // These are the objects of `last` and of all mistakes except the one in the active segment.
  expect(stage.node().tier!.reports()[0]!.discarded?.segments).toBe(6)
})

test('a newer backup can still be restored after an older backup has been restored', async () => {
  const { stage, restore } = await withMistake()
  await uploaded(stage)
  const restoreLater = await backUp(stage)
  await restore()
  await write(stage, named('other', 8))
  await uploaded(stage)
  await restoreLater()
  await write(stage, ['new'])
  await expectHistory(stage, [...early, ...named('mistake', 6), 'new'])
})

test('if tiered storage is enabled on a topic after the restore, the topic ignores the objects from the discarded history', async () => {
  const { stage, restore } = await withMistake(1, { 'segment.bytes': '1024' })
  await restore()
  await write(stage, named('new', 4))
  await stage.configure('t', shortLocally, ConfigResourceType.topic)
  await expectHistory(stage, [...early, ...named('new', 4)])
})

const deleteTopic = (stage: Stage) =>
  stage.ask(DeleteTopicsApi, { topics: [{ name: 't', topicId: ZERO_TOPIC_ID }], timeoutMs: 10_000 })

test('a restore brings back the original records of a topic that was deleted and recreated after the backup', async () => {
  const { stage, restore } = await withMistake()
  await deleteTopic(stage)
  await stage.createTopic('t', shortLocally)
  await write(stage, named('namesake', 9))
  await restore()
  await write(stage, named('new', 2))
  await expectHistory(stage, [...early, ...named('new', 2)])
})

test('undeleting a topic after the restore does not bring back records from the discarded history', async () => {
  const { stage, restore } = await withMistake()
  await restore()
  await write(stage, named('new', 2))
  await uploaded(stage)
  await deleteTopic(stage)
  const { recovery } = stage.node().tier!
  await settled(stage, recovery.undelete(recovery.deletedTopics()[0]!, { dryRun: false, acceptLoss: false }))
  await write(stage, ['after'])
  await expectHistory(stage, [...early, ...named('new', 2), 'after'])
})

test('a restore from the bucket includes new records, even if the records at the same offsets had been deleted in the discarded history', async () => {
  const { stage, restore } = await withMistake()
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, offset: 9 }] }]
  const trimmed = await stage.ask(DeleteRecordsApi, { topics, timeoutMs: 10_000 })
  expect(trimmed!.topics[0]!.partitions[0]!.errorCode).toBe(ErrorCode.NONE)
  await stage.pass(2000)
  await restore()
  await write(stage, named('new', 2))
  await expectHistory(stage, ['last', ...named('new', 2)])
})
