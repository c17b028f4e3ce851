// Tests the procedures for adding brokers, removing brokers and moving replicas. Each test reuses the cluster of the
// previous test.
import { expect } from '@jest/globals'
import { directoryId } from '../support/brokers/cluster.ts'
import { retry, retryChange } from './support/client.ts'
import { messages } from './support/ledger.ts'
import { proceduresOn } from './support/procedure.ts'
import type { Site } from './support/site.ts'

const procedure = proceduresOn()

const replicasOf = async (site: Site, topic: string): Promise<readonly number[]> =>
  (await site.client.describe(topic)).partitions.flatMap(({ replicaNodes }) => replicaNodes)

procedure(
  ['move-partitions-manually'],
  'a partition moves to a new broker under load',
  async ({ site, createTopic }) => {
    await site.start(4)
    const moved = await createTopic('moved', [1, 2, 3])
    await site.health.untilSilent()
    await site.health.expectSilentDuring(() => moved.underLoad(() => site.move(['moved'], [4, 1, 2])))
    expect(await replicasOf(site, 'moved')).toEqual([4, 1, 2])
  }
)

procedure(
  ['throttle-replication', 'move-partitions-manually'],
  'a throttled move does not block another move, and can be cancelled and repeated without the throttle',
  async ({ site, createTopic }) => {
    const large = await createTopic('large', [1, 2, 3])
    for (let batch = 0; batch < 20; batch++) await large.write(messages(`large-${batch}`, 10, 90_000))
    await createTopic('small', [1, 2, 3])
    await site.startMoves(await site.reassignment(['large'], [4, 2, 3]), '--throttle 1024')
    await retry('the start of the move', async () => expect(await replicasOf(site, 'large')).toHaveLength(4))
    await site.startMoves(await site.reassignment(['small'], [4, 1, 2]))
    await retry('the second move', async () => expect(await replicasOf(site, 'small')).toEqual([4, 1, 2]))
    const file = await site.reassignment(['large'], [4, 2, 3])
    expect(await site.kafka('kafka-reassign-partitions', `${file} --verify`)).toContain('still in progress')
    await site.kafka('kafka-reassign-partitions', `${file} --cancel`)
    await retry('the cancellation', async () =>
      expect(new Set(await replicasOf(site, 'large'))).toEqual(new Set([1, 2, 3]))
    )
    const limit = 'replica.catchup.max.bytes.per.second=50000000'
    await site.kafka('kafka-configs', `--entity-type brokers --entity-default --alter --add-config ${limit}`)
    await site.move(['large'], [4, 2, 3])
  }
)

procedure(
  ['add-a-broker', 'automatic-balancing'],
  'the new broker gets replicas automatically',
  async ({ site, orders }) => {
    await orders.underLoad(async () => {
      const hasShare = async () => expect(await replicasOf(site, '__consumer_offsets')).toContain(4)
      await retry('balancing', hasShare, 500)
      await site.gregor('configs set broker default gregor.balance.enable=false')
      await site.untilReported('balance --json', /"state": ?"off"/)
    })
  }
)

procedure(
  ['replace-a-disk-or-a-broker', 'broker-down.md', 'broker-fenced.md'],
  'other brokers copy the replicas of a lost broker, which is then removed',
  async ({ site, orders, createTopic }) => {
    await createTopic('replaced', [4, 1, 2])
    await orders.underLoad(async () => {
      await site.killAndDiagnose(4)
      await site.gregor('configs set broker default gregor.balance.replace.after.ms=1000')
      await retryChange('removing broker 4', () => site.gregor('brokers remove 4'), /there is no broker 4/)
      await site.gregor('configs unset broker default gregor.balance.replace.after.ms')
    })
    expect(new Set(await replicasOf(site, 'replaced'))).toEqual(new Set([1, 2, 3]))
  }
)

procedure(['remove-a-broker'], 'a broker is drained, stopped and removed', async ({ site, orders, createTopic }) => {
  await site.wipe(4)
  await site.start(4)
  await createTopic('drained', [4, 1, 2])
  await site.health.untilSilent()
  await orders.underLoad(async () => {
    await site.gregor('brokers drain 4 --dry-run')
    await site.gregor('brokers drain 4 --no-wait')
    await site.gregor('brokers undrain 4')
    await site.health.expectSilentDuring(() => site.gregor('brokers drain 4'))
    await site.stop(4)
    await site.gregor('brokers remove 4')
  })
  expect(new Set(await replicasOf(site, 'drained'))).toEqual(new Set([1, 2, 3]))
})

procedure(['remove-a-broker'], 'a broker that has the only replica of a partition is removed', async (stage) => {
  const { site, createTopic, killAfterwards } = stage
  await site.wipe(4)
  await site.start(4)
  const single = await createTopic('single', [4], { 'min.insync.replicas': 1 })
  await createTopic('triple', [4, 1, 2])
  await site.killAndDiagnose(4)
  await site.untilReported('brokers remove 4 --dry-run', /single-0: all records/)
  await site.gregor('brokers remove 4 --accept-loss')
  single.entries = []
  const [host] = await replicasOf(site, 'single')
  killAfterwards(host === 1 ? 2 : 1)
})

procedure(
  ['quorum-member-lags.md'],
  'a voter that will not return is replaced with kafka-metadata-quorum',
  async ({ site }) => {
    await site.wipe(4)
    await site.start(4)
    await site.kill(3)
    const voter = `--controller-id 3 --controller-directory-id ${await directoryId(site.broker(3))}`
    // The tool does not retry requests during a controller change, so wait for a controller first.
    await retry('electing a controller', () => site.gregor('configs set topic orders segment.ms=604800001'))
    await site.kafka('kafka-metadata-quorum', `remove-controller ${voter}`)
    await site.untilReported('doctor', /PROBLEM.*the quorum has only 2 voters instead of 3/)
    const addition = `--command-config ${site.broker(4).propertiesFile} add-controller`
    await retryChange('adding the voter', () => site.kafka('kafka-metadata-quorum', addition), /already a voter/)
    await site.gregor('brokers drain 3')
    await site.gregor('brokers remove 3')
  }
)
