// Uses kafka-reassign-partitions to plan, throttle, cancel and verify reassignments. Uses kafka-cluster to unregister
// brokers.
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { killBroker, startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { kafkaClient, sendByPartition } from '../support/clients/kafka.ts'
import { runKafkaTools } from '../support/java/kafka-tools.ts'
import { until } from '../support/until.ts'

const tools = 'org.apache.kafka.tools'
const reassign = `${tools}.reassign.ReassignPartitionsCommand @`
const records = 3_000
let cluster: TestCluster
beforeAll(async () => {
  // The tool refuses to start a move while the balancer is moving a partition.
  cluster = await startTestCluster({
    brokers: 3,
    settings: { 'offsets.topic.replication.factor': '1', 'gregor.balance.enable': 'false' }
  })
}, 120_000)
afterAll(() => cluster?.dispose())

/** Runs the given tools. Throws if any of them fails. */
async function tell(...commands: readonly string[]): Promise<string> {
  const { answers, said } = await runKafkaTools(cluster.bootstrap, commands)
  expect({ codes: answers.map(({ code }) => code), said }).toEqual({ codes: commands.map(() => '0'), said })
  return said
}

async function fileOf(name: string, content: object): Promise<string> {
  const file = join(cluster.layout.folder, name)
  await writeFile(file, JSON.stringify(content))
  return file
}

const replicas = async (): Promise<string> =>
  (await tell(`${tools}.TopicCommand @ --describe --topic orders`)).match(/Replicas: [\d,]+/g)!.join('; ')

test('partitions move to the brokers that the tool chose, and a reassignment can be cancelled', async () => {
  await tell(`${tools}.TopicCommand @ --create --topic orders --replica-assignment 1,1`)
  const producer = kafkaClient(cluster.bootstrap).producer()
  await producer.connect()
  const value = 'x'.repeat(1_000)
  for (let sent = 0; sent < records; sent += 500) {
    const messages = Array.from({ length: 500 }, (_, index) => ({ value, partition: index % 2 }))
    await sendByPartition(producer, { topic: 'orders', messages })
  }
  await producer.disconnect()

  const topics = await fileOf('topics.json', { version: 1, topics: [{ topic: 'orders' }] })
  const plan = await tell(`${reassign} --topics-to-move-json-file ${topics} --broker-list 2,3 --generate`)
  const proposed = plan.trim().split('\n').at(-1)!
  const file = await fileOf('move.json', JSON.parse(proposed) as object)

  // The throttle is so low that the reassignment is still in progress when it is cancelled.
  expect(await tell(`${reassign} --reassignment-json-file ${file} --execute --throttle 10000`)).toContain(
    'Successfully started partition reassignments for orders-0,orders-1'
  )
  expect(await tell(`${reassign} --list`)).toContain('orders-0: replicas: ')
  expect(await tell(`${reassign} --reassignment-json-file ${file} --verify`)).toContain('orders-1 is still in progress')
  expect(await tell(`${reassign} --reassignment-json-file ${file} --cancel`)).toContain(
    'Successfully cancelled partition reassignments for: orders-0,orders-1'
  )
  expect(await replicas()).toBe('Replicas: 1; Replicas: 1')

  await tell(`${reassign} --reassignment-json-file ${file} --execute`)
  await until('the move is over', async () => {
    const said = await tell(`${reassign} --reassignment-json-file ${file} --verify`)
    return said.includes('orders-0 is completed') && said.includes('orders-1 is completed')
  })
  expect(await replicas()).not.toContain('1')
  expect(await tell(`${tools}.GetOffsetShell @ --topic orders`)).toBe(
    `orders:0:${records / 2}\norders:1:${records / 2}`
  )
}, 180_000)

test('a broker can be unregistered once it is stopped and has no replicas', async () => {
  await tell('kafka.admin.ConfigCommand @ --alter --entity-type brokers --entity-name 1 --add-config gregor.drain=true')
  await killBroker(cluster, 1)
  await until('broker 1 can be forgotten', async () => {
    const { answers } = await runKafkaTools(cluster.bootstrap, [`${tools}.ClusterTool unregister @ --id 1`])
    return answers[0]!.code === '0'
  })
}, 120_000)
