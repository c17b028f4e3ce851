// Runs exactly-once applications with group.protocol=streams while their instances and the brokers are killed.
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals'
import { killBroker, startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { compileJava, startStreamsJava, streamsVersions } from '../support/java/java.ts'
import { inSyncReplicas, kafkaClient, withAdmin } from '../support/clients/kafka.ts'
import { writeProperties } from '../support/brokers/lone-node.ts'
import type { Program } from '../support/program.ts'
import { isLongRun, quickStreamsSettings, StreamsApplication } from '../support/java/streams-application.ts'
import { StreamsHost, WAIT_MS } from '../support/java/streams-host.ts'
import { until } from '../support/until.ts'

jest.setTimeout(480_000)

let cluster: TestCluster
const hosts: StreamsHost[] = []
const programs: Program[] = []
beforeAll(async () => {
  await compileJava()
  const settings = { 'group.streams.session.timeout.ms': '6000', 'group.streams.num.standby.replicas': '1' }
  cluster = await startTestCluster({ settings: { ...quickStreamsSettings, ...settings } })
})
afterAll(async () => {
  await Promise.all([...hosts.map((host) => host.dispose()), ...programs.map((program) => program.kill())])
  await cluster?.dispose()
})

async function bounceBroker(id: number): Promise<void> {
  await killBroker(cluster, id)
  await cluster.start(id)
  await cluster.ready(60_000)
  await withAdmin(kafkaClient(cluster.bootstrap), async (admin) => {
    const areInSync = async () => (await inSyncReplicas(admin, '__consumer_offsets')).every((isr) => isr.length === 3)
    await until(`broker ${id} is in sync`, () => areInSync().catch(() => false), WAIT_MS)
  })
}

test('a group with instances of Kafka Streams 4.2, 4.3 and 4.4 produces exact counts while an instance and the coordinator are killed', async () => {
  hosts.push(...streamsVersions.map((version) => new StreamsHost(version)))
  const application = await new StreamsApplication(cluster.bootstrap, 'mixed').create()
  await application.configure({ 'num.warmup.replicas': 0 })
  const instances = await Promise.all(hosts.map((host, index) => application.start(host, `instance-${index}`)))
  await application.reaches('Stable', 3)
  await application.write()
  await application.expectExactCounts(hosts[0]!, instances[0]!)
  const coordinator = await application.coordinator()
  await application.write(200)
  await Promise.all([hosts.splice(1, 1)[0]!.dispose(), killBroker(cluster, coordinator)])
  await application.write()
  await application.expectExactCounts(hosts[0]!, instances[0]!)
  await application.reaches('Stable', 2)
  await Promise.all([...hosts.splice(0).map((host) => host.dispose()), cluster.start(coordinator)])
})

const longTest = isLongRun ? test : test.skip

longTest(
  'Kafka Streams 4.2, 4.3 and 4.4 produce exact counts while instances, leaders and coordinators are killed',
  async () => {
    const runs = await Promise.all(
      streamsVersions.map(async (version) => {
        const [survivorHost, victimHost] = [new StreamsHost(version), new StreamsHost(version)]
        hosts.push(survivorHost, victimHost)
        const application = await new StreamsApplication(cluster.bootstrap, `version-${version}`).create()
        const startVictim = () => application.start(victimHost, 'victim')
        const [survivor, victim] = await Promise.all([
          application.start(survivorHost, 'survivor', { 'num.stream.threads': 2 }),
          startVictim()
        ])
        await victim.until('it has tasks', ({ active }) => active.length)
        return { application, survivorHost, survivor, victimHost, startVictim }
      })
    )
    type Run = (typeof runs)[number]
    /** Returns as soon as the application processes new lines, so that the next fault hits open transactions. */
    const feed = async ({ application, survivor }: Run): Promise<void> => {
      const before = (await survivor.status()).lines
      await survivor.until('it processes more lines', async ({ lines }) => lines > before || application.write(200))
    }

    await Promise.all(
      runs.map(async (run) => {
        await feed(run)
        await run.victimHost.crash()
      })
    )
    // Each broker is killed once, which hits every leader and coordinator. The first kill happens during a rebalance.
    const restarts = runs.map((run) => run.startVictim())
    for (const { id } of cluster.layout.brokers) {
      await Promise.all(runs.map(feed))
      await bounceBroker(id)
    }
    await Promise.all(restarts)
    for (const { application, survivorHost, survivor } of runs) {
      await application.write()
      await application.expectExactCounts(survivorHost, survivor)
      const { members } = await application.reaches('Stable', 3)
      const active = members.flatMap(({ assignment }) => assignment.activeTasks)
      expect(
        active
          .flatMap(({ subtopologyId, partitions }) => partitions.map((each) => `${subtopologyId}_${each}`))
          .toSorted()
      ).toEqual(['0_0', '0_1', '0_2', '0_3', '1_0', '1_1', '1_2', '1_3'])
    }
    await Promise.all(hosts.splice(0).map((host) => host.dispose()))
  },
  480_000
)

longTest(
  "Kafka's StreamsSmokeTest verifies its results after an instance and each broker were killed",
  async () => {
    const names = 'data echo max min min-suppressed min-raw dif sum sws-raw sws-suppressed cnt avg tagg fk'.split(' ')
    await withAdmin(kafkaClient(cluster.bootstrap), (admin) =>
      admin.createTopics({ topics: names.map((topic) => ({ topic, numPartitions: 3 })) })
    )
    const start = async (name: string, command: string): Promise<Program> => {
      const directory = join(cluster.layout.folder, name)
      await mkdir(directory, { recursive: true })
      const file = await writeProperties(directory, {
        'bootstrap.servers': cluster.bootstrap,
        'group.protocol': 'streams',
        'processing.guarantee': 'exactly_once_v2',
        'state.dir': directory
      })
      programs.push(startStreamsJava('org.apache.kafka.streams.tests.StreamsSmokeTest', [file, command], '4.4'))
      return programs.at(-1)!
    }
    const [, victim] = [await start('survivor', 'process'), await start('victim', 'process')]
    await new StreamsApplication(cluster.bootstrap, 'SmokeTest').reaches('Stable', 2)
    const driver = await start('driver', 'run')
    await until('records are processed', () => victim.lines.some((line) => line.includes('processed')), WAIT_MS)
    await victim.kill()
    await start('victim', 'process')
    for (const { id } of cluster.layout.brokers) await bounceBroker(id)
    await driver.ended
    expect(driver.lines).toEqual(expect.arrayContaining(['ALL-RECORDS-DELIVERED', 'SUCCESS']))
  },
  900_000
)
