// An operator who tries a rolling upgrade from 0.1.0 or 0.2.0 must be told what to do instead, and must lose nothing.
import { afterEach, describe, expect, test } from '@jest/globals'
import {
  activeController,
  killBroker,
  startTestCluster,
  stopBroker,
  type TestCluster
} from '../../support/brokers/cluster.ts'
import { http, urlOf } from '../../support/clients/http.ts'
import { fetchOffsets, inSyncReplicas, kafkaClient, withAdmin } from '../../support/clients/kafka.ts'
import { type Load, startLoad } from '../../support/clients/load.ts'
import { readAll } from '../../support/clients/reader.ts'
import { hasRelease, type Release, releaseCommand } from '../../support/brokers/releases.ts'
import { until } from '../../support/until.ts'

const topic = 'orders'
const partitions = 6
const voters = [1, 2, 3]
const advice = 'upgrade every node to 0.3.0 first, or stop all nodes and upgrade them together'

/** The `gregor` command of each broker. Undefined means the current version. */
const commands = new Map<number, string | undefined>()
let cluster: TestCluster
let load: Load
afterEach(async () => {
  await load?.stop()
  await cluster?.dispose()
  commands.clear()
}, 60_000)

/** Starts three brokers under load. A fourth broker is configured but not started. */
async function startRelease(release: Release): Promise<string> {
  const old = await releaseCommand(release)
  for (const id of voters) commands.set(id, old)
  const settings = { 'offsets.topic.num.partitions': '3' }
  cluster = await startTestCluster({ brokers: 4, later: [4], settings, commandOf: (id) => commands.get(id) })
  await withAdmin(client(), async (admin) => {
    await admin.createTopics({ topics: [{ topic, numPartitions: partitions, replicationFactor: 3 }] })
    await admin.setOffsets({ groupId: 'reader', topic, partitions: [{ partition: 0, offset: '7' }] })
  })
  load = startLoad(client(), firstBrokers(), topic)
  load.slowDown()
  await untilWritesContinue()
  return old
}

const firstBrokers = () => ({ ...cluster.layout, brokers: cluster.layout.brokers.slice(0, voters.length) })
const client = () => kafkaClient(cluster.bootstrap.split(',').slice(0, voters.length).join())

async function start(id: number, command: string | undefined): Promise<void> {
  commands.set(id, command)
  await cluster.start(id)
}

async function untilWritesContinue(): Promise<void> {
  const { size } = load.acknowledged
  await until('writes continue', () => load.acknowledged.size > size + 200, 60_000)
}

async function untilInSync(count: number): Promise<void> {
  const isrs = () => withAdmin(client(), (admin) => inSyncReplicas(admin, topic))
  const isReached = async () => (await isrs()).every((isr) => isr.length === count)
  await until(`${count} replicas are in sync`, () => isReached().catch(() => false), 120_000)
}

async function untilAdviceIsLogged(...ids: number[]): Promise<void> {
  const hasLogged = (id: number) => cluster.output.some(({ broker, line }) => broker === id && line.includes(advice))
  await until(`one of the nodes ${ids.join()} says what to do`, () => ids.some(hasLogged))
}

async function expectNothingLost(): Promise<void> {
  await untilInSync(3)
  expect(load.failures).toEqual([])
  const found = await readAll(firstBrokers(), topic, { partitions })
  expect(found.map(({ value }) => value ?? '').toSorted()).toEqual([...load.acknowledged.keys()].toSorted())
  const offsets = await withAdmin(client(), (admin) => fetchOffsets(admin, 'reader', [topic]))
  expect(offsets[0]!.partitions.find(({ partition }) => partition === 0)!.offset).toBe('7')
}

describe.each(['0.1.0', '0.2.0'] as const)('in a cluster that runs %s', (release) => {
  const upgrading = hasRelease(release) ? test : test.skip

  upgrading(
    'an upgraded node and a new node stay out, the upgraded node can go back, and all nodes can be upgraded together',
    async () => {
      const old = await startRelease(release)
      // After a kill, the node's own metadata still says that it is the controller and leads partitions.
      const upgraded = await activeController(firstBrokers())
      await killBroker(cluster, upgraded)
      await Promise.all([start(upgraded, undefined), start(4, undefined)])
      await untilAdviceIsLogged(upgraded)
      await untilAdviceIsLogged(4)
      await untilAdviceIsLogged(...voters.filter((id) => id !== upgraded))
      await untilInSync(2)
      await untilWritesContinue()
      for (const id of [upgraded, 4]) {
        const readiness = () => http(`${urlOf(cluster, id)}/readyz`)
        await until('/readyz says what to do', async () => (await readiness()).text.includes(advice))
        expect((await readiness()).status).toBe(503)
      }
      expect(
        cluster.output.filter(({ broker, line }) => broker === 4 && line.includes('is a member of the quorum'))
      ).toEqual([])

      await Promise.all([stopBroker(cluster, upgraded), stopBroker(cluster, 4)])
      await start(upgraded, old)
      await untilInSync(3)
      await load.stop()
      await expectNothingLost()

      await Promise.all(voters.map((id) => stopBroker(cluster, id)))
      await Promise.all(voters.map((id) => start(id, undefined)))
      await expectNothingLost()
    },
    400_000
  )

  upgrading(
    'nothing is lost if the operator ignores the advice and upgrades the other nodes one by one',
    async () => {
      await startRelease(release)
      await stopBroker(cluster, 1)
      await start(1, undefined)
      await untilAdviceIsLogged(1)
      await untilWritesContinue()
      await load.stop()
      await stopBroker(cluster, 2)
      await start(2, undefined)
      const isReady = async (id: number) => (await http(`${urlOf(cluster, id)}/readyz`)).status === 200
      await until('the upgraded nodes have formed a quorum', () => isReady(2).catch(() => false), 60_000)
      await stopBroker(cluster, 3)
      await start(3, undefined)
      await expectNothingLost()
    },
    400_000
  )
})
