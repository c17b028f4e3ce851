// Checks that common clients can read batches after the broker has recompressed them to match the topic's
// compression.type.
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { type TestCluster, startTestCluster } from '../support/brokers/cluster.ts'
import { kafkaClient } from '../support/clients/kafka.ts'
import { runKafkaTool } from '../support/java/kafka-tools.ts'
import { run, runOk } from '../support/run.ts'
import { repository } from '../support/sources.ts'

const gregor = join(repository, 'node_modules/.bin/gregor')
const types = ['uncompressed', 'gzip', 'snappy', 'lz4', 'zstd']
/** lz4 is tested at two levels. One level uses the library's compressor, and the other uses Gregor's. */
const topics = [
  ...types.map((type) => ({ type, level: [] })),
  { type: 'lz4', level: ['-c', 'compression.lz4.level=12'] }
]
const nameOf = (index: number): string => `stored-${index}`
const lines = Array.from({ length: 2000 }, (_value, index) => `key${index % 7}:value ${index} and ${index * index}`)

let cluster: TestCluster
beforeAll(async () => {
  cluster = await startTestCluster()
  for (const [index, { type, level }] of topics.entries()) {
    const create = ['topics', 'create', nameOf(index), '-p', '1', '-r', '3', '-c', `compression.type=${type}`, ...level]
    const { code, stderr } = await run(gregor, create, { environment: { GREGOR_BOOTSTRAP: cluster.bootstrap } })
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' })
    // The two halves use different codecs, so at least one half is recompressed regardless of the topic's codec.
    const halves = [lines.slice(0, 1000), lines.slice(1000)]
    for (const [half, codec] of ['none', 'snappy'].entries()) {
      const produce = ['-b', cluster.bootstrap, '-P', '-t', nameOf(index), '-K', ':', '-z', codec, '-H', 'trace=abc']
      await runOk('kcat', [...produce, '-X', 'enable.idempotence=true'], { input: halves[half]!.join('\n') })
    }
  }
}, 180_000)
afterAll(() => cluster?.dispose())

test('kcat reads every codec', async () => {
  for (const index of topics.keys()) {
    const consume = [
      '-b',
      cluster.bootstrap,
      '-C',
      '-t',
      nameOf(index),
      '-o',
      'beginning',
      '-e',
      '-q',
      '-f',
      '%k:%s %h\\n'
    ]
    const { stdout } = await runOk('kcat', consume)
    expect(stdout.trim().split('\n')).toEqual(lines.map((line) => `${line} trace=abc`))
  }
})

test('the Java consumer reads every codec', async () => {
  const { stdout } = await runKafkaTool('org.apache.kafka.tools.consumer.ConsoleConsumer', [
    '--bootstrap-server',
    cluster.bootstrap,
    '--include',
    'stored-.*',
    '--from-beginning',
    '--max-messages',
    String(topics.length * lines.length),
    '--formatter-property',
    'print.key=true',
    '--formatter-property',
    'key.separator=:'
  ])
  const expected = topics.flatMap(() => lines)
  expect(stdout.trim().split('\n').sort()).toEqual(expected.sort())
})

test('kafkajs reads the codecs that it supports', async () => {
  const consumer = kafkaClient(cluster.bootstrap).consumer({ groupId: 'stored' })
  await consumer.connect()
  const seen: string[] = []
  await consumer.subscribe({ topics: [nameOf(0), nameOf(1)], fromBeginning: true })
  await new Promise<void>((resolve) => {
    void consumer.run({
      eachMessage: async ({ message: { key, value } }) => {
        seen.push(`${key?.toString()}:${value?.toString()}`)
        if (seen.length === 2 * lines.length) resolve()
      }
    })
  })
  await consumer.disconnect()
  expect(seen.sort()).toEqual([...lines, ...lines].sort())
})
