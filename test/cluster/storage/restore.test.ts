// Tests the claims in docs/operate/backup.md about disk loss and about backups of stopped brokers.
import { cp, readFile, readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { afterEach, expect, test } from '@jest/globals'
import { type TestCluster, startTestCluster, stopBroker } from '../../support/brokers/cluster.ts'
import { kafkaClient } from '../../support/clients/kafka.ts'
import { readAll } from '../../support/clients/reader.ts'
import { run } from '../../support/run.ts'
import { repository } from '../../support/sources.ts'
import { until } from '../../support/until.ts'

let cluster: TestCluster | undefined
afterEach(async () => {
  await cluster?.dispose()
  cluster = undefined
}, 60_000)

const bin = `${repository}/node_modules/.bin/gregor`
const topic = 'kept'

async function startWithRecords(running: TestCluster): Promise<void> {
  const admin = kafkaClient(running.bootstrap).admin()
  await admin.connect()
  await admin.createTopics({ topics: [{ topic, numPartitions: 3, replicationFactor: 3 }] })
  await admin.disconnect()
  await write(running, 'before')
}

async function write({ bootstrap }: TestCluster, value: string): Promise<void> {
  const { code, stderr } = await run(bin, ['produce', topic, '--bootstrap', bootstrap], { input: `${value}\n` })
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' })
}

const valuesIn = async ({ layout }: TestCluster) =>
  (await readAll(layout, topic, { partitions: 3 })).map(({ value }) => value ?? '').toSorted()

/** Waits until the cluster is healthy, as an operator would do before taking the next step. */
const wholeAgain = ({ bootstrap }: TestCluster) =>
  until('the doctor is content', async () => (await run(bin, ['doctor', '--bootstrap', bootstrap])).code === 0, 60_000)

test('a broker that starts with an empty directory copies all data from the other brokers', async () => {
  cluster = await startTestCluster()
  await startWithRecords(cluster)
  await stopBroker(cluster, 2)
  await rm(cluster.layout.brokers[1]!.dataFolder, { recursive: true })
  await cluster.start(2)
  await cluster.ready(60_000)
  await wholeAgain(cluster)
  // During shutdown, the broker copies any remaining records from the journal to the segment files.
  await stopBroker(cluster, 2)
  const { dataFolder } = cluster.layout.brokers[1]!
  const files = (await readdir(dataFolder, { recursive: true })).filter((path) => /^kept-.*\.log$/.test(path))
  const segments = await Promise.all(files.map((path) => readFile(join(dataFolder, path), 'latin1')))
  expect(segments.join('')).toContain('before')
}, 180_000)

test('restoring all directories returns the cluster to its state at the time of the backup', async () => {
  cluster = await startTestCluster()
  const { brokers } = cluster.layout
  await startWithRecords(cluster)
  await cluster.stop(30_000)
  for (const { dataFolder } of brokers) await cp(dataFolder, `${dataFolder}.copy`, { recursive: true })
  await Promise.all(brokers.map(({ id }) => cluster!.start(id)))
  await cluster.ready(60_000)
  await write(cluster, 'after')
  expect(await valuesIn(cluster)).toEqual(['after', 'before'])
  await cluster.stop(30_000)
  for (const { dataFolder } of brokers) {
    await rm(dataFolder, { recursive: true })
    await cp(`${dataFolder}.copy`, dataFolder, { recursive: true })
  }
  await Promise.all(brokers.map(({ id }) => cluster!.start(id)))
  await cluster.ready(60_000)
  expect(await valuesIn(cluster)).toEqual(['before'])
  await wholeAgain(cluster)
}, 240_000)
