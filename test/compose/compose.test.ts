// Tests the cluster from docker-compose.yml. Clients run on the host and in a separate container. They must not lose
// records when broker containers fail.
import { join } from 'node:path'
import { afterAll, describe, expect, test } from '@jest/globals'
import { reportLines } from '../consistency/run/report.ts'
import { runConsistency } from '../consistency/run/run.ts'
import { kafkaClient, withAdmin } from '../support/clients/kafka.ts'
import { run, runOk } from '../support/run.ts'
import { repository } from '../support/sources.ts'
import { until } from '../support/until.ts'
import { type ComposeCluster, startComposeCluster } from './compose-cluster.ts'
import { startComposeSite } from './compose-site.ts'

/** The duration of fault injection in minutes. Every kind of fault occurs at least once. */
const minutes = Number(process.env['COMPOSE_MINUTES'] ?? 1.5)
const seed = Number(process.env['COMPOSE_SEED'] ?? Math.floor(Math.random() * 1_000_000))

/** A client that uses the brokers' host names on the container network. */
const insider = `
const { Kafka, logLevel } = require('/kafkajs')
const kafka = new Kafka({ brokers: ['gregor-1:9092', 'gregor-2:9092', 'gregor-3:9092'], logLevel: logLevel.NOTHING })
const seen = []
async function main() {
  const producer = kafka.producer()
  await producer.connect()
  await producer.send({ topic: 'shared', messages: [{ value: 'from another container' }] })
  await producer.disconnect()
  const consumer = kafka.consumer({ groupId: 'insider' })
  await consumer.connect()
  await consumer.subscribe({ topic: 'shared', fromBeginning: true })
  await new Promise((done) => consumer.run({ eachMessage: async ({ message }) => {
    seen.push(String(message.value))
    if (seen.length === 2) done()
  } }))
  console.log(JSON.stringify(seen.sort()))
  process.exit(0)
}
main().catch((error) => { console.error(error); process.exit(1) })`

describe('docker-compose up', () => {
  let cluster: ComposeCluster | undefined
  afterAll(() => cluster?.dispose(), 120_000)

  test('the containers use the configured security options and share a topic with kcat on the host', async () => {
    cluster = await startComposeCluster({})
    const { bootstrap, docker, container, network } = cluster
    const health = (id: number) => docker('inspect', '--format', '{{.State.Health.Status}}', container(id))
    for (const id of [1, 2, 3]) {
      await until(`container ${id} is healthy`, async () => (await health(id)).trim() === 'healthy', 60_000)
    }
    await withAdmin(kafkaClient(bootstrap), (admin) =>
      admin.createTopics({ topics: [{ topic: 'shared', numPartitions: 3, replicationFactor: 3 }] })
    )
    await runOk('kcat', ['-b', bootstrap, '-P', '-t', 'shared'], { input: 'from the host\n' })
    const client = ['--volume', `${join(repository, 'node_modules', 'kafkajs')}:/kafkajs:ro`, '--entrypoint', 'node']
    const seen = await docker('run', '--rm', '--network', network, ...client, 'gregor:local', '-e', insider)
    expect(JSON.parse(seen)).toEqual(['from another container', 'from the host'])
    const back = await runOk('kcat', ['-b', bootstrap, '-C', '-t', 'shared', '-e', '-q'])
    expect(back.stdout.split('\n').filter(Boolean).sort()).toEqual(['from another container', 'from the host'])

    const { stdout: user } = await runOk('docker', ['exec', container(1), 'id', '-u'])
    expect(user.trim()).toBe('1000')
    expect((await run('docker', ['exec', container(1), 'touch', '/opt/gregor/x'])).code).not.toBe(0)
  }, 180_000)

  test('the image can call the C library, which sendfile and direct I/O need', async () => {
    const { docker, container } = cluster!
    const script = `const signatures = { mincore: { arguments: ['u64', 'u64', 'u64'], return: 'i32' } }
      require('node:ffi').dlopen(null, signatures).functions.mincore(0n, 0n, 0n)`
    expect((await docker('exec', container(1), 'node', '--no-warnings', '-p', script)).trim()).toBe('0')
  }, 60_000)

  test('connectors and SQL run on the read-only file system, and the brokers share their files', async () => {
    const { docker, container } = cluster!
    const shell = (id: number, script: string) =>
      docker('exec', '--workdir', '/var/lib/gregor-files', container(id), 'sh', '-ec', script)
    const create = (name: string, keys: string) => `gregor connectors create ${name} local.shared=true ${keys}`
    await shell(1, "mkdir in out; printf 'n\\n20\\n22\\n' > in/numbers.csv")
    await shell(2, create('numbers', 'connector.class=file-source directory=in format=csv topic=numbers'))
    await shell(2, create('copy', 'connector.class=file-sink directory=out topics=numbers file.max.records=1'))
    const copies = () => shell(3, "find out -name '*.json*' ! -name '.*' -exec cat {} +")
    await until('both records are in files', async () => (await copies()).trim().split('\n').length === 2, 60_000)
    expect(await shell(3, "gregor sql --csv 'SELECT sum(n::INT) AS total FROM numbers'")).toMatch(/^total\s+42\s*$/)
  }, 180_000)
})

test(
  `clients observe no anomalies during ${minutes} minutes of container faults`,
  async () => {
    const print = (line: string): void => void process.stdout.write(`${line}\n`)
    print(`COMPOSE_SEED=${seed} COMPOSE_MINUTES=${minutes}`)
    const site = await startComposeSite({ 'group.min.session.timeout.ms': '500', 'log.segment.bytes': '262144' })
    const report = await runConsistency(site, { seed, minutes, print })
    for (const line of reportLines(report)) print(line)
    expect(report.anomalies.slice(0, 10)).toEqual([])
    expect(report.strikes.length).toBeGreaterThan(0)
    expect(report.history.sends.filter(({ ack }) => ack !== undefined).length).toBeGreaterThan(100)
  },
  (minutes + 10) * 60_000
)
