// Tests queues while brokers, workers and `gregor queue redrive` are stopped or killed.
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals'
import { CompressionTypes } from 'kafkajs'
import { startTestCluster, stopBroker, type TestCluster } from '../../support/brokers/cluster.ts'
import { down, HealthWatch } from '../../support/brokers/health-watch.ts'
import { Queues, quickShareSettings } from '../../support/clients/queues.ts'
import { run, runOk } from '../../support/run.ts'
import { repository } from '../../support/sources.ts'
import { until } from '../../support/until.ts'

const bin = join(repository, 'node_modules/.bin/gregor')
const timeoutMs = 90_000
jest.setTimeout(300_000)

const children: ChildProcess[] = []
let cluster: TestCluster
let queues: Queues
let health: HealthWatch

beforeAll(async () => {
  cluster = await startTestCluster({ settings: quickShareSettings })
  health = new HealthWatch(cluster)
  queues = new Queues(cluster.bootstrap)
  await queues.connect()
})

afterAll(async () => {
  for (const child of children) child.kill('SIGKILL')
  await queues?.disconnect()
  await cluster?.dispose()
})

const inDirectory = (name: string): string => join(cluster.layout.folder, name)
const options = () => ({ environment: { GREGOR_BOOTSTRAP: cluster.bootstrap } })
const gregor = async (line: string): Promise<string> => (await runOk(bin, line.split(' '), options())).stdout
const attempt = (line: string) => run(bin, line.split(' '), options())

function start(args: readonly string[]): ChildProcess {
  const env = { ...process.env, ...options().environment }
  const child = spawn(bin, args, { env, cwd: cluster.layout.folder, stdio: 'ignore' })
  children.push(child)
  return child
}

/** Messages that a test leaves behind would age, and the health checks of later tests would report them. */
const discard = (topic: string): Promise<void> => queues.admin.deleteTopics({ topics: [topic] })

describe('ordering by key', () => {
  /**
   * The command logs when it starts and when it ends. Its first run for the message named `open` blocks until `finish`
   * is called.
   */
  async function account(name: string) {
    await gregor(`queue setup ${name} --order key`)
    await gregor(`queue send ${name} --key k open close`)
    const script = `job=$(cat); echo begin:$job >> ${name}.ran
      if mkdir ${name}.first 2>/dev/null; then
        (while [ -e ${name}.ran ] && [ ! -e ${name}.go ]; do sleep 0.1; done; echo end:$job >> ${name}.ran) &
        echo $! > ${name}.tmp; mv ${name}.tmp ${name}.pid; wait
      else echo end:$job >> ${name}.ran; fi`
    const work = (): ChildProcess => start(['queue', 'work', name, '--concurrency', '2', '--', 'sh', '-c', script])
    const first = work()
    await until('the first command runs', () => existsSync(inDirectory(`${name}.pid`)), timeoutMs)
    const ran = (): string[] =>
      readFileSync(inDirectory(`${name}.ran`), 'utf8')
        .trim()
        .split('\n')
    return { first, work, ran, finish: () => writeFileSync(inDirectory(`${name}.go`), '') }
  }

  test('is preserved across two workers during a leader restart and a partition reassignment', async () => {
    const { first, work, ran, finish } = await account('restarted')
    const second = work()
    const leaderNow = async (): Promise<number> =>
      (await queues.admin.fetchTopicMetadata({ topics: ['restarted'] })).topics[0]!.partitions[0]!.leader
    const leader = await leaderNow()
    await stopBroker(cluster, leader)
    await health.expectNamed(down(leader))
    await cluster.start(leader)
    await cluster.ready(timeoutMs)
    await health.untilSilent()
    const drained = await leaderNow()
    const partitionAssignment = [{ partition: 0, replicas: [1, 2, 3].filter((id) => id !== drained) }]
    await health.expectSilentDuring(async () => {
      await queues.admin.alterPartitionReassignments({ topics: [{ topic: 'restarted', partitionAssignment }] })
      await until('another broker leads', async () => (await leaderNow()) !== drained, timeoutMs)
    })
    await gregor('queue send restarted --key other probe')
    await until('the new leader delivers other keys', () => ran().includes('end:probe'), timeoutMs)
    finish()
    await until('the second command has run', () => ran().includes('end:close'), timeoutMs)
    expect(ran().filter((line) => !line.endsWith('probe'))).toEqual([
      'begin:open',
      'end:open',
      'begin:close',
      'end:close'
    ])
    for (const worker of [first, second]) worker.kill('SIGKILL')
    await discard('restarted')
  })

  test("is preserved when a worker is killed, because the worker's command and child processes are killed too", async () => {
    const { first, work, ran, finish } = await account('killed')
    first.kill('SIGKILL')
    const pid = readFileSync(inDirectory('killed.pid'), 'utf8').trim()
    // In a container, there may be no init process to reap orphans.
    await until('the command has ended', async () =>
      /^(Z|$)/.test((await run('ps', ['-o', 'stat=', '-p', pid])).stdout.trim())
    )
    finish()
    const second = work()
    // The health engine does not report a killed worker, because the next worker receives its message.
    await health.expectSilentDuring(() =>
      until('the second command has run', () => ran().includes('end:close'), timeoutMs)
    )
    expect(ran()).toEqual(['begin:open', 'begin:open', 'end:open', 'begin:close', 'end:close'])
    second.kill('SIGKILL')
    await discard('killed')
  })
})

describe('redrive', () => {
  /**
   * Writes dead letters for the messages at these offsets, as a broker would. If a value is null, its dead letter
   * contains no copy of the message.
   */
  const bury = (queue: string, values: readonly (string | null)[]): Promise<void> =>
    queues.send(
      `dlq.${queue}`,
      ...values.map((value, offset) => {
        const fields = Object.entries({ group: queue, topic: queue, partition: 0, offset })
        return {
          value,
          headers: Object.fromEntries(fields.map(([name, text]) => [`__dlq.errors.${name}`, String(text)]))
        }
      })
    )
  const endOf = async (topic: string): Promise<number> => Number((await queues.admin.fetchTopicOffsets(topic))[0]!.high)

  test('a large message is compressed, and a message that the broker rejects is left for a later run', async () => {
    await gregor('queue setup large')
    const noise = Array.from({ length: 3000 }, (_, index) => Math.sin(index).toString(36)).join('')
    const jobs = ['before', '{"a":1}'.repeat(1_500_000), noise, 'behind']
    const producer = queues.kafka.producer()
    await producer.connect()
    for (const value of jobs)
      await producer.send({ topic: 'large', compression: CompressionTypes.GZIP, messages: [{ value }] })
    await producer.disconnect()
    await bury(
      'large',
      jobs.map(() => null)
    )
    const limit = async (bytes: number, isTaken: boolean): Promise<void> => {
      await gregor(`configs set topic large max.message.bytes=${bytes}`)
      const probe = (): Promise<boolean> =>
        queues.send('large', noise).then(
          () => true,
          () => false
        )
      await until('the leader has the limit', async () => (await probe()) === isTaken)
    }
    const redrive = async (): Promise<unknown> => {
      const before = await endOf('large')
      const { code, stdout } = await attempt('queue redrive large --execute --json')
      return { code, ...(JSON.parse(stdout) as object), appended: (await endOf('large')) - before }
    }
    await limit(5000, false)
    expect(await redrive()).toMatchObject({ code: 1, jobs: 3, refused: 1, appended: 3 })
    expect(await redrive()).toMatchObject({ code: 1, jobs: 0, refused: 1, appended: 0 })
    await limit(1_000_000, true)
    expect(await redrive()).toMatchObject({ code: 0, jobs: 1, refused: 0, appended: 1 })
    expect(await redrive()).toMatchObject({ code: 0, jobs: 0, appended: 0 })
    await discard('large')
  })

  test('sends each message once even if the command is killed repeatedly', async () => {
    await gregor('queue setup many')
    const letters = 3000
    await queues.send('many', ...Array.from({ length: letters }, () => 'same'))
    await bury(
      'many',
      Array.from({ length: letters }, () => 'same')
    )
    for (let kills = 0; kills < 2; kills++) {
      const before = await endOf('many')
      const child = start(['queue', 'redrive', 'many', '--execute'])
      const ended = once(child, 'exit')
      await until('it has sent some', async () => child.exitCode !== null || (await endOf('many')) > before, timeoutMs)
      child.kill('SIGKILL')
      await ended
    }
    // Killing a redrive causes no health finding, because the remaining dead letters simply wait for the next run.
    await health.untilSilent()
    // Simulates a run that was killed before it acknowledged any dead letter.
    await gregor('groups reset-offsets many.redrive --share --topic many --to-earliest --execute')
    await gregor('groups reset-offsets many.redrive --share --topic dlq.many --to-earliest --execute')
    const sentBefore = (await endOf('many')) - letters
    expect(JSON.parse(await gregor('queue redrive many --execute --json'))).toMatchObject({ sentBefore })
    expect(await endOf('many')).toBe(2 * letters)
    expect(JSON.parse(await gregor('queue redrive many --json'))).toMatchObject({ jobs: 0, sentBefore: 0 })
  })
})

test("`queue send` rejects a delay that exceeds the topic's retention", async () => {
  await gregor('queue setup later')
  expect(await attempt('queue send later job --delay 30d')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('longer than the retention')
  })
  await gregor('queue send later job --delay 6d')
})

test('`queue redrive` keeps a deliver-at time only if it falls within the retention period, and reports any deliver-at times that it drops', async () => {
  await gregor('queue setup postponed')
  // The expiry header is invalid, so each message is dead-lettered immediately.
  for (const days of [6, 30]) {
    const dueMs = Date.now() + days * 86_400_000
    await gregor(`queue send postponed in-${days}-days --header deliver-at=${dueMs} --header expires-at=never`)
  }
  const worker = start(['queue', 'work', 'postponed', '--', 'true'])
  const hasBoth = async () => (await gregor('queue dead postponed')).includes('2 dead letters')
  await until('both messages are dead letters', hasBoth, timeoutMs)
  worker.kill()
  const report = await gregor('queue redrive postponed --execute')
  expect(report).toMatch(/in-6-days.*waits for its deliver-at/)
  expect(report).toMatch(/in-30-days.*runs immediately: its deliver-at is beyond the retention/)
})
