// Flips a bit in the log file of a real broker. The replica must be repaired without losing records.
import { open, readdir, readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import type { Kafka } from 'kafkajs'
import { batchesOf } from '@gregor/protocol'
import { createCluster, type TestCluster } from '@gregor/testing'
import { inSyncReplicas, kafkaClient, withAdmin } from '../../support/clients/kafka.ts'
import { logDirOf } from '../../support/brokers/log-dir.ts'
import { layoutOf, readAll } from '../../support/clients/reader.ts'
import { until } from '../../support/until.ts'

const topic = 'precious'
const records = 20

let cluster: TestCluster
let directories: readonly string[]
let kafka: Kafka
beforeAll(async () => {
  const topics = { [topic]: { config: { 'min.insync.replicas': 2 } } }
  cluster = await createCluster({ brokers: 3, disk: 'folder', topics })
  directories = await Promise.all([1, 2, 3].map((id) => logDirOf(cluster.broker(id))))
  kafka = kafkaClient(cluster.bootstrapServers)
  const producer = kafka.producer({ idempotent: true, maxInFlightRequests: 1 })
  await producer.connect()
  for (let index = 0; index < records; index++) {
    await producer.send({ topic, messages: [{ key: 'k', value: `${index}` }] })
  }
  await producer.disconnect()
  await allInSync()
  await Promise.all([1, 2, 3].map((id) => until(`broker ${id} has all in the log's own file`, () => isWhole(id))))
}, 90_000)
afterAll(() => cluster?.stop(), 60_000)

const folderOf = (id: number): string => directories[id - 1]!
const logOf = (id: number, directory = `${topic}-0`): string =>
  join(folderOf(id), directory, '00000000000000000000.log')

/** Whether the segment file contains all records. For a short time, durable records may exist only in the journal. */
async function isWhole(id: number): Promise<boolean> {
  return [...batchesOf(await readFile(logOf(id)))].length === records
}

function allInSync(): Promise<unknown> {
  return withAdmin(kafka, (admin) =>
    until('all replicas are in sync', async () => (await inSyncReplicas(admin, topic)).every((isr) => isr.length === 3))
  )
}

/** Flips a bit in the records of a batch (-1 for the last batch). Returns the resulting file contents. */
async function flip(id: number, batch: number): Promise<Buffer> {
  const content = await readFile(logOf(id))
  const { position, sizeBytes } = [...batchesOf(content)].at(batch)!
  const at = position + sizeBytes - 4
  content[at]! ^= 16
  const file = await open(logOf(id), 'r+')
  await file.write(content, at, 1, at)
  await file.close()
  return content
}

/** Simulates a journal that no longer contains the batches because it has rolled over to new files. */
async function dropJournal(id: number): Promise<void> {
  const journals = (await readdir(folderOf(id))).filter((name) => name.endsWith('.journal'))
  for (const name of journals) await rm(join(folderOf(id), name))
}

async function isRepaired(id: number, damaged: Buffer): Promise<void> {
  const aside = await until(
    `broker ${id} sets the damaged log aside`,
    async () => (await readdir(folderOf(id))).find((name) => /^precious-0\..*-damaged$/.test(name)),
    45_000
  )
  await allInSync()
  const whole = await readFile(logOf((id % 3) + 1))
  await until(
    'the log is as long as that of the others',
    async () => (await readFile(logOf(id))).length === whole.length
  )
  expect((await readFile(logOf(id))).equals(whole)).toBe(true)
  expect((await readFile(logOf(id, aside))).equals(damaged)).toBe(true)
  const values = (await readAll(layoutOf(cluster), topic, { partitions: 1 })).map(({ value }) => Number(value))
  expect(values).toEqual(Array.from({ length: records }, (_, index) => index))
}

describe('a flipped bit', () => {
  test('is repaired at the next startup if the journal still has the batch', async () => {
    const id = (cluster.leaderOf(topic).id % 3) + 1
    const whole = await readFile(logOf(id))
    await cluster.broker(id).kill()
    expect(await flip(id, -1)).not.toEqual(whole)
    await cluster.broker(id).restart()
    await until('the log is as it was', async () => (await readFile(logOf(id))).equals(whole))
    await allInSync()
  }, 120_000)

  test('is detected at startup if it is in the last batch that was written before a kill', async () => {
    const id = (cluster.leaderOf(topic).id % 3) + 1
    await cluster.broker(id).kill()
    await dropJournal(id)
    const damaged = await flip(id, -1)
    await cluster.broker(id).restart()
    await isRepaired(id, damaged)
  }, 120_000)

  test("the scrubber detects the bit flip in a leader's cleanly closed log, and another replica becomes leader", async () => {
    const { id } = cluster.leaderOf(topic)
    await cluster.broker(id).stop()
    const damaged = await flip(id, 2)
    await cluster.broker(id).restart()
    await isRepaired(id, damaged)
  }, 120_000)
})
