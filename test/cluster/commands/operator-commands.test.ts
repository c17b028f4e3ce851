// Runs the operator commands as child processes against three brokers. The tests check the --json output and the error
// messages.
import { spawn } from 'node:child_process'
import { createServer } from 'node:net'
import { once } from 'node:events'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals'
import { type TestCluster, killBroker, startTestCluster } from '../../support/brokers/cluster.ts'
import { kafkaClient, sendByPartition, withAdmin } from '../../support/clients/kafka.ts'
import { freePorts } from '../../support/brokers/ports.ts'
import { startProgram } from '../../support/program.ts'
import { type RunResult, run } from '../../support/run.ts'
import { repository } from '../../support/sources.ts'
import { until } from '../../support/until.ts'

const bin = join(repository, 'node_modules/.bin/gregor')
/** Every command starts a new process, and the machine may be busy. */
jest.setTimeout(60_000)

let cluster: TestCluster
let environment: Record<string, string>

beforeAll(async () => {
  cluster = await startTestCluster({ settings: { 'min.insync.replicas': '2' } })
  environment = { GREGOR_BOOTSTRAP: cluster.bootstrap }
}, 90_000)
afterAll(() => cluster?.dispose(), 60_000)

const gregor = (args: readonly string[], input?: string): Promise<RunResult> =>
  run(bin, args, { environment, timeoutMs: 30_000, ...(input === undefined ? {} : { input }) })

/** Returns the --json output of a command, which must exit with `code` (default 0). */
async function json<Shape>(args: readonly string[], options: { input?: string; code?: number } = {}): Promise<Shape> {
  const { code, stdout, stderr } = await gregor([...args, '--json'], options.input)
  expect({ args, code, stderr }).toEqual({ args, code: options.code ?? 0, stderr: '' })
  return JSON.parse(stdout) as Shape
}

/** Returns the exit code and the one-line error message of a failing command. */
async function failure(args: readonly string[], input?: string): Promise<{ code: number | null; message: string }> {
  const { code, stderr } = await gregor(args, input)
  expect(stderr.trimEnd().split('\n')).toHaveLength(1)
  return { code, message: stderr.trimEnd() }
}

/** These tests must run first, because the topics that later tests create have a replica on every broker. */
describe('draining a broker', () => {
  test("moves the broker's replicas to other brokers, and assigns no new replicas to the broker until it is undrained", async () => {
    await json(['topics', 'create', 'pairs', '-p', '3', '-r', '2'])
    await json(['produce', 'pairs'], { input: 'a\nb\nc\n' })
    expect(await json(['brokers', 'drain', '3', '--dry-run'])).toMatchObject({ state: 'not draining', stuck: [] })
    const drained = await gregor(['brokers', 'drain', '3'])
    expect(drained.stdout).toBe('Broker 3 has no replicas left: stop it now, then run `gregor brokers remove 3`.\n')
    expect((await gregor(['brokers'])).stdout).toMatch(/^ 3 .* drained /m)
    expect((await failure(['brokers', 'remove', '3'])).message).toContain('Broker 3 is running')
    expect((await gregor(['balance', '--dry-run'])).code).toBe(0)
    expect(await json(['brokers', 'undrain', '3'])).toEqual({ broker: 3, wasDraining: true })
    await json(['topics', 'create', 'triples', '-p', '1', '-r', '3'])
    const refused = await failure(['brokers', 'drain', '3'])
    expect(refused.message).toMatch(
      /^gregor: Broker 3 cannot move 1 of its replicas to other brokers: triples-0 .* start another broker/
    )
    await json(['topics', 'delete', 'pairs', 'triples'])
  })
})

describe('topics and configs', () => {
  test('a topic can be created, described, altered and deleted', async () => {
    const create = ['topics', 'create', 'life', '-p', '2', '-r', '3', '-c', 'retention.ms=60000']
    expect(await json(create)).toMatchObject({
      topic: { name: 'life', partitions: 2, replicationFactor: 3 },
      created: true
    })
    expect(await json(['topics', 'list'])).toMatchObject({
      topics: expect.arrayContaining([
        expect.objectContaining({ name: 'life', partitions: 2, replicationFactor: 3, underReplicated: 0, offline: 0 })
      ])
    })
    await json(['topics', 'alter', 'life', '-p', '3', '-c', 'segment.bytes=2000000', '--delete-config', 'retention.ms'])
    const { topics } = await json<{ topics: { configs: object[]; partitions: { isr: number[] }[] }[] }>([
      'topics',
      'describe',
      'life'
    ])
    expect(topics[0]!.configs).toEqual([expect.objectContaining({ name: 'segment.bytes', value: '2000000' })])
    expect(topics[0]!.partitions.map(({ isr }) => isr.toSorted((a, b) => a - b))).toEqual([
      [1, 2, 3],
      [1, 2, 3],
      [1, 2, 3]
    ])
    expect(await json(['topics', 'delete', 'life'])).toEqual({ deleted: ['life'] })
    expect(await failure(['topics', 'describe', 'life'])).toEqual({
      code: 1,
      message:
        'gregor: topic life does not exist; list topics with `gregor topics list`, or create it with `gregor topics create life`'
    })
  })

  test('the oldest records of a topic can be deleted on demand', async () => {
    const kafka = kafkaClient(cluster.bootstrap)
    const configEntries = [{ name: 'cleanup.policy', value: 'compact' }]
    const topics = [
      { topic: 'trimmed', numPartitions: 2 },
      { topic: 'keyed', numPartitions: 1, configEntries }
    ]
    await withAdmin(kafka, (admin) => admin.createTopics({ topics, waitForLeaders: true }))
    const producer = kafka.producer()
    await producer.connect()
    const messages = Array.from({ length: 10 }, (_, index) => ({ value: `${index}`, partition: index % 2 }))
    await sendByPartition(producer, { topic: 'trimmed', messages })
    await producer.disconnect()

    const trim = ['topics', 'trim', 'trimmed', '--before']
    const trimmed = await json([...trim, '3', '--partition', '1'])
    expect(trimmed).toEqual({ topic: 'trimmed', partitions: [{ partition: 1, start: 3 }] })
    const offsets = await withAdmin(kafka, (admin) => admin.fetchTopicOffsets('trimmed'))
    expect(offsets.toSorted((a, b) => a.partition - b.partition)).toMatchObject([{ low: '0' }, { low: '3' }])
    expect(await json([...trim, 'latest'])).toMatchObject({ partitions: [{ start: 5 }, { start: 5 }] })
    expect((await failure([...trim, '4'])).code).toBe(2)
    const refused = await failure(['topics', 'trim', 'keyed', '--before', 'latest'])
    expect(refused.message).toMatch(/^gregor: keyed-0 was not trimmed: .*\(POLICY_VIOLATION\)$/)
  })

  test("the command prints the broker's error message if a request is rejected", async () => {
    const refused = await failure(['topics', 'create', 'wide', '-r', '9'])
    expect(refused.code).toBe(1)
    expect(refused.message).toMatch(/^gregor: topic wide was not created: .*9.*\(INVALID_REPLICATION_FACTOR\)$/)
  })

  test('topic and broker configs can be set and unset', async () => {
    await json(['topics', 'create', 'tuned', '-p', '1'])
    await json(['configs', 'set', 'topic', 'tuned', 'retention.ms=1000', 'segment.ms=2000'])
    await json(['configs', 'unset', 'topic', 'tuned', 'segment.ms'])
    expect(await json(['configs', 'describe', 'topic', 'tuned'])).toMatchObject({
      kind: 'topic',
      name: 'tuned',
      configs: expect.arrayContaining([
        { name: 'retention.ms', value: '1000', source: 'topic', readOnly: false, sensitive: false }
      ])
    })
    const { configs } = await json<{ configs: { name: string; value: string; source: string }[] }>([
      'configs',
      'describe',
      'broker',
      '2'
    ])
    expect(configs.find(({ name }) => name === 'node.id')).toMatchObject({ value: '2', source: 'properties file' })
  })
})

describe('brokers and quorum', () => {
  test('each broker is listed with its address, and exactly one broker is the controller and quorum leader', async () => {
    interface Brokers {
      readonly controller: number
      readonly brokers: { id: number; port: number; controller: boolean; reachable: boolean; fenced: boolean }[]
    }
    const { controller, brokers } = await json<Brokers>(['brokers'])
    expect(brokers.map(({ id, port, reachable, fenced }) => ({ id, port, reachable, fenced }))).toEqual(
      cluster.layout.brokers.map(({ id, kafkaPort }) => ({ id, port: kafkaPort, reachable: true, fenced: false }))
    )
    expect(brokers.filter((broker) => broker.controller).map(({ id }) => id)).toEqual([controller])
    const { quorum } = await json<{ quorum: { leader: number; members: { id: number; role: string }[] } }>(['quorum'])
    expect(quorum.members.map(({ id }) => id)).toEqual([1, 2, 3])
    expect(quorum.members.find(({ role }) => role === 'leader')!.id).toBe(quorum.leader)
  })
})

describe('records and groups', () => {
  const records = (stdout: string) =>
    stdout
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line) as { key: string; value: string; partition: number; offset: number })

  beforeAll(async () => {
    await json(['topics', 'create', 'orders', '-p', '3'])
  })

  test('input lines are produced as keyed records and can be read back', async () => {
    const input = Array.from({ length: 500 }, (_, index) => `k${index % 10}=v${index}\n`).join('')
    const written = await json<{ records: number }>(['produce', 'orders', '-k', '=', '-H', 'from=test', '-z', 'gzip'], {
      input
    })
    expect(written.records).toBe(500)
    const read = records((await gregor(['consume', 'orders', '--json'])).stdout)
    expect(read.map(({ value }) => value).toSorted()).toEqual(
      Array.from({ length: 500 }, (_, index) => `v${index}`).toSorted()
    )
    const partitions = new Map(read.map(({ key, partition }) => [key, partition]))
    expect(read.every(({ key, partition }) => partitions.get(key) === partition)).toBe(true)
    expect(read[0]).toMatchObject({ headers: [{ key: 'from', value: 'test' }] })
    const one = await gregor(['consume', 'orders', '--from', '5', '-p', '0', '-n', '1', '--format', '%t-%p@%o'])
    expect(one.stdout).toBe('orders-0@5\n')
  })

  test('a rejected write stops the command even if there is more input', async () => {
    await json(['topics', 'create', 'narrow', '-c', 'max.message.bytes=100'])
    const producer = startProgram(bin, ['produce', 'narrow', '--bootstrap', cluster.bootstrap])
    producer.tell('x'.repeat(90))
    expect(await producer.ended).toBe(1)
    expect(producer.errors).toEqual([expect.stringContaining('MESSAGE_TOO_LARGE')])
  })

  test('a group resumes from its offsets, shows its lag, and can be reset or deleted', async () => {
    const first = records((await gregor(['consume', 'orders', '-g', 'readers', '-n', '120', '--json'])).stdout)
    expect(first).toHaveLength(120)
    interface Groups {
      readonly groups: { state: string; totalLag: number; partitions: { lag: number; lagSeconds: number }[] }[]
    }
    const { groups } = await json<Groups>(['groups', 'describe', 'readers'])
    const behind = groups[0]!.partitions.find(({ lag }) => lag > 0)
    expect(groups[0]!.state).toBe('Empty')
    expect(behind?.lagSeconds ?? 0).toBeLessThan(300)
    const rest = records((await gregor(['consume', 'orders', '-g', 'readers', '--json'])).stdout)
    const places = [...first, ...rest].map(({ partition, offset }) => `${partition}-${offset}`)
    expect(new Set(places).size).toBe(500)
    expect(places).toHaveLength(500)

    const reset = ['groups', 'reset-offsets', 'readers', '-t', 'orders', '--to-offset', '7']
    const shown = await json<{ executed: boolean; partitions: { to: number }[] }>(reset)
    expect(shown.executed).toBe(false)
    expect(shown.partitions.map(({ to }) => to)).toEqual([7, 7, 7])
    expect((await json<Groups>(['groups', 'describe', 'readers'])).groups[0]!.totalLag).toBe(0)
    await json([...reset, '--execute'])
    expect((await json<Groups>(['groups', 'describe', 'readers'])).groups[0]!.totalLag).toBe(500 - 21)
    const shifted = await json(['groups', 'reset-offsets', 'readers', '-t', 'orders:1', '--shift-by', '-2'])
    expect(shifted).toMatchObject({ partitions: [{ partition: 1, from: 7, to: 5 }] })
    const copied = await json(['groups', 'reset-offsets', 'others', '--all-topics', '--from-group', 'readers'])
    expect(copied).toMatchObject({ partitions: [{ to: 7 }, { to: 7 }, { to: 7 }] })
    expect(await json(['groups', 'list'])).toMatchObject({ groups: [{ id: 'readers', state: 'Empty' }] })
    expect(await json(['groups', 'delete-offsets', 'readers', '-t', 'orders:1'])).toEqual({
      group: 'readers',
      deleted: [{ topic: 'orders', partition: 1, offset: 7 }]
    })
    expect((await gregor(['groups', 'describe', 'readers'])).stdout).toMatch(
      /lag up to 486\n[^]*No offset has been committed in orders-1\./
    )
    expect(await json(['groups', 'delete', 'readers'])).toEqual({ deleted: ['readers'] })
    expect((await failure(['groups', 'describe', 'readers'])).message).toMatch(
      /^gregor: group readers does not exist; /
    )
  })

  test("an active group's assignments are shown, but its offsets cannot be reset", async () => {
    const consumer = kafkaClient(cluster.bootstrap).consumer({ groupId: 'live' })
    await consumer.connect()
    await consumer.subscribe({ topic: 'orders', fromBeginning: true })
    const joined = new Promise((resolve) => consumer.on(consumer.events.GROUP_JOIN, resolve))
    await consumer.run({ eachMessage: () => Promise.resolve() })
    await joined
    try {
      const { groups } = await json<{ groups: object[] }>(['groups', 'describe', 'live'])
      const assignment = [{ topic: 'orders', partitions: [0, 1, 2] }]
      expect(groups).toMatchObject([{ state: 'Stable', members: [{ clientId: 'test', assignment }] }])
      const [reset, deletion] = await Promise.all([
        failure(['groups', 'reset-offsets', 'live', '-t', 'orders', '--to-earliest', '--execute']),
        failure(['groups', 'delete', 'live'])
      ])
      expect(reset.message).toContain('the group has members: stop its consumers first')
      // The command can join a group that already has members, whichever protocol they use.
      expect((await gregor(['consume', 'orders', '-g', 'live'])).code).toBe(0)
      expect(deletion.message).toContain('group live has members')
    } finally {
      await consumer.disconnect()
    }
  })

  test("a broker's segment file can be dumped", async () => {
    const file = join(cluster.layout.brokers[0]!.dataFolder, 'orders-0', '00000000000000000000.log')
    const { batches } = await json<{ batches: { count: number; compression: string; crcValid: boolean }[] }>([
      'log',
      'dump',
      file
    ])
    expect(batches.length).toBeGreaterThan(0)
    for (const batch of batches) expect(batch).toMatchObject({ compression: 'gzip', crcValid: true })
  })

  test('--follow prints new records until the command is stopped', async () => {
    await json(['topics', 'create', 'tail', '-p', '1'])
    const follower = spawn(bin, ['consume', 'tail', '--follow', '--from', 'beginning'], {
      env: { ...process.env, ...environment },
      stdio: ['ignore', 'pipe', 'inherit']
    })
    const ended = once(follower, 'exit')
    let printed = ''
    follower.stdout.setEncoding('utf8').on('data', (text: string) => (printed += text))
    await json(['produce', 'tail'], { input: 'hello\n' })
    await until('the record is printed', () => printed === 'hello\n', 15_000)
    follower.kill('SIGINT')
    expect(await ended).toEqual([0, null])
  })
})

describe('errors fit on one line and suggest the next step', () => {
  test.each(['--bootstrap', '--bootstrap-server'])(
    'nothing is listening at %s, which takes precedence over the environment variable',
    async (option) => {
      const [port] = await freePorts(1)
      expect(await failure(['topics', 'list', option, `127.0.0.1:${port}`])).toEqual({
        code: 1,
        message: `gregor: nothing listens at 127.0.0.1:${port}; is the cluster running? Start one on this machine with \`npm start\`, or use --bootstrap or GREGOR_BOOTSTRAP to connect to other brokers`
      })
    }
  )

  test('the server does not speak the Kafka protocol', async () => {
    const web = createServer((socket) => void socket.end('HTTP/1.1 400 Bad Request\r\n\r\n')).listen(0, '127.0.0.1')
    await once(web, 'listening')
    const { port } = web.address() as { port: number }
    const { message } = await failure(['brokers', '--bootstrap', `127.0.0.1:${port}`])
    web.close()
    expect(message).toContain(`127.0.0.1:${port} did not respond with the Kafka protocol`)
  })

  test.each(['adminPort', 'rpcPort'] as const)("the address is Gregor's %s", async (kind) => {
    const address = `127.0.0.1:${cluster.layout.brokers[0]![kind]}`
    const { message } = await failure(['brokers', '--bootstrap', address])
    expect(message).toMatch(/closed the connection without a response \(is that a port for Kafka clients.*--bootstrap/)
    expect(message).toContain(address)
  })

  test('the server does not respond', async () => {
    const silent = createServer(() => {}).listen(0, '127.0.0.1')
    await once(silent, 'listening')
    const { port } = silent.address() as { port: number }
    const { message } = await failure(['brokers', '--bootstrap', `127.0.0.1:${port}`, '--timeout', '1'])
    silent.close()
    expect(message).toContain(`127.0.0.1:${port} did not respond within 1000 ms; use --timeout to wait longer`)
  })
})

/** These tests run last because they kill a broker. */
describe('losing a broker', () => {
  interface Diagnosis {
    readonly healthy: boolean
    readonly checks: { readonly name: string; readonly findings: { readonly what: string; readonly todo: string }[] }[]
    readonly brokers: { readonly clockAheadMs: number | null }[]
  }

  test("before the failure, doctor checks every broker's clock and finds no problems", async () => {
    const { healthy, brokers } = await json<Diagnosis>(['doctor'])
    expect(healthy).toBe(true)
    for (const { clockAheadMs } of brokers) expect(Math.abs(clockAheadMs ?? Infinity)).toBeLessThan(5000)
    expect(await json(['why', 'orders-0'])).toMatchObject({ status: 'healthy', todo: [] })
  })

  test('after the failure, `doctor` and `why` exit with code 1 and report the broker, the impact and the fix', async () => {
    await killBroker(cluster, 3)
    const why = await until('broker 3 is out of the ISR', async () => {
      const { stdout } = await gregor(['why', 'orders-0', '--json'])
      return stdout.includes('is fenced') ? stdout : undefined
    })
    expect(JSON.parse(why)).toMatchObject({
      status: 'under-replicated',
      acksAll: { accepted: true },
      todo: ['start broker 3; it will catch up automatically']
    })
    const { checks } = await json<Diagnosis>(['doctor'], { code: 1 })
    const found = checks.flatMap(({ findings }) => findings)
    const { kafkaPort } = cluster.layout.brokers[2]!
    expect(found).toContainEqual(
      expect.objectContaining({
        what: `broker 3 at 127.0.0.1:${kafkaPort} is down: nothing listens at 127.0.0.1:${kafkaPort}`,
        todo: 'start broker 3'
      })
    )
    expect(found.some(({ what }) => what.includes('would reject acks=all writes after the next failure'))).toBe(true)
  })
})
