// Migrates an Apache Kafka cluster to Gregor in place, and then rolls the migration back. Each test builds on the state
// that the previous test leaves.
import { cp, mkdir, mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import kafkajs from 'kafkajs'
import { directoryChecksums } from '../support/disk/directory-checksums.ts'
import { compileJava, jvmOptions, startJava } from '../support/java/java.ts'
import { inSyncReplicas, kafkaClient, withAdmin } from '../support/clients/kafka.ts'
import { kafkaScript, runKafkaTool } from '../support/java/kafka-tools.ts'
import { writeProperties } from '../support/brokers/lone-node.ts'
import { freePorts } from '../support/brokers/ports.ts'
import { type Program, startProgram } from '../support/program.ts'
import { run, runOk } from '../support/run.ts'
import { until } from '../support/until.ts'

const gregor = fileURLToPath(new URL('../../bin/gregor.cjs', import.meta.url))
const ids = [1, 2, 3]
const timeoutMs = 300_000

let directory: string
let bootstrap: string
let settingsOf: (id: number, home?: string) => Record<string, string>
let clients: Program
const programs: Program[] = []
const nodes = new Map<number, Program>()
const homeOf = (id: number): string => join(directory, String(id))
const fileOf = (id: number): string => join(homeOf(id), 'server.properties')
const kafkaDirs = (): string[] => ids.flatMap((id) => ['a', 'b'].map((disk) => join(homeOf(id), disk)))
const migrate = (file: string, ...flags: string[]) =>
  run(process.execPath, [gregor, 'migrate', '--from', file, ...flags])
/**
 * On node 2, Gregor's directories are inside Kafka's directories. This layout is used when a log directory is the root
 * of a volume.
 */
const inside = '__cluster_metadata-0.gregor-future'
const kafkaChecksums = async () =>
  (await Promise.all(kafkaDirs().map(directoryChecksums))).map((sums) =>
    Object.entries(sums).filter(([path]) => !path.includes(inside))
  )

function start(system: 'kafka' | 'gregor', id: number): void {
  const program =
    system === 'kafka'
      ? startProgram(kafkaScript, ['run', ...jvmOptions, 'kafka.Kafka', fileOf(id)])
      : startProgram(process.execPath, [gregor, 'server', fileOf(id)])
  programs.push(program)
  nodes.set(id, program)
}

async function stop(id: number): Promise<void> {
  nodes.get(id)!.signal('SIGTERM')
  await nodes.get(id)!.ended
}

/** Sends a command to the Java clients and returns their output. */
async function java(command: string): Promise<string[]> {
  const from = clients.lines.length
  clients.tell(command)
  await until(
    command,
    () => !clients.running || (clients.lines.length > from && clients.lines.at(-1) === 'done'),
    timeoutMs
  )
  if (!clients.running) throw new Error(clients.errors.join('\n'))
  return clients.lines.slice(from, -1)
}

async function librdkafka(name: string): Promise<unknown> {
  const script = fileURLToPath(new URL('librdkafka/moving.py', import.meta.url))
  const { stdout } = await runOk(process.env['GREGOR_PYTHON'] ?? 'python3', [script, bootstrap, name], {
    timeoutMs: timeoutMs
  })
  return JSON.parse(stdout)
}

/**
 * Writes a record and then consumes as a group member until that record arrives. Returns all records that were
 * consumed.
 */
async function withKafkajs(name: string): Promise<string[]> {
  const kafka = kafkaClient(bootstrap)
  const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: 'kafkajs', maxWaitTimeInMs: 100 })]
  const read: string[] = []
  try {
    await producer.connect()
    const messages = [{ key: name, value: name, headers: { by: 'kafkajs' } }]
    await producer.send({ topic: 'kafkajs', compression: kafkajs.CompressionTypes.GZIP, messages })
    await consumer.subscribe({ topic: 'kafkajs', fromBeginning: true })
    await consumer.run({ eachMessage: async ({ message }) => void read.push(String(message.value)) })
    await until('kafkajs has read its record', () => read.includes(name), timeoutMs)
  } finally {
    await Promise.all([producer.disconnect(), consumer.disconnect()])
  }
  return read
}

async function allInSync(brokerCount = ids.length): Promise<void> {
  const areInSync = (): Promise<boolean> =>
    withAdmin(kafkaClient(bootstrap), async (admin) => {
      const lists = await Promise.all((await admin.listTopics()).map((topic) => inSyncReplicas(admin, topic)))
      const { brokers } = await admin.describeCluster()
      return brokers.length === brokerCount && lists.flat().every((isr) => isr.length === brokerCount)
    }).catch(() => false)
  await until('all replicas are in sync', areInSync, timeoutMs).catch((error: Error) => {
    throw new Error(
      [error.message, ...[...nodes.values()].flatMap(({ lines, errors }) => [...lines, ...errors].slice(-10))].join(
        '\n'
      )
    )
  })
}

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'gregor-migrate-'))
  const ports = await freePorts(12)
  const address = (id: number, kind: number): string => `127.0.0.1:${ports[3 * kind + id - 1]}`
  bootstrap = ids.map((id) => address(id, 0)).join()
  settingsOf = (id, home = homeOf(id)) => ({
    'process.roles': 'broker,controller',
    'node.id': String(id),
    'controller.quorum.voters': ids.map((voter) => `${voter}@${address(voter, 1)}`).join(),
    listeners: `PLAINTEXT://${address(id, 0)},CONTROLLER://${address(id, 1)},LOGIN://${address(id, 3)}`,
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,LOGIN:SASL_PLAINTEXT',
    'listener.name.login.sasl.enabled.mechanisms': 'SCRAM-SHA-512',
    'listener.name.login.scram-sha-512.sasl.jaas.config':
      'org.apache.kafka.common.security.scram.ScramLoginModule required;',
    'delegation.token.secret.key': 'token-secret',
    'controller.listener.names': 'CONTROLLER',
    'admin.port': String(ports[5 + id]),
    'log.dirs': `${join(home, 'a')},${join(home, 'b')}`,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
    'auto.create.topics.enable': 'false',
    'group.share.min.heartbeat.interval.ms': '300',
    'group.share.heartbeat.interval.ms': '300',
    'group.initial.rebalance.delay.ms': '0',
    'log.cleaner.backoff.ms': '200',
    'log.cleaner.dedupe.buffer.size': '2000000',
    'log.initial.task.delay.ms': '0',
    'broker.heartbeat.interval.ms': '300',
    // Kafka exits if it cannot register in time, and three JVMs start slowly on a busy machine.
    'initial.broker.registration.timeout.ms': String(timeoutMs),
    // Force frequent snapshots so that the imported metadata consists of both a snapshot and a log.
    'metadata.log.max.record.bytes.between.snapshots': '5000',
    // When the last node stops, no quorum remains to approve a controlled shutdown.
    'controlled.shutdown.enable': String(id !== 1)
  })
  for (const id of ids) {
    await mkdir(homeOf(id))
    await writeProperties(homeOf(id), settingsOf(id))
    await runKafkaTool('kafka.tools.StorageTool', ['format', '-t', 'MkU3OEVBNTcwNTJENDM2Qg', '-c', fileOf(id)])
  }
  for (const id of ids) start('kafka', id)
  await compileJava()
  programs.push((clients = startJava('Moving', [bootstrap, address(1, 3)])))
  await allInSync()
}, 2 * timeoutMs)

afterAll(async () => {
  await Promise.all(programs.map((program) => program.kill()))
  await rm(directory, { recursive: true, force: true })
})

describe('from Apache Kafka to Gregor and back', () => {
  let inKafka: string[]
  let members: string[]
  let checksums: unknown
  const values = (lines: readonly string[], start: string): string[] =>
    lines.filter((line) => line.startsWith(start)).map((line) => line.split(' ')[4]!)
  const step = (title: string, work: () => Promise<void>): void => test(title, work, 2 * timeoutMs)

  step('three kinds of clients write data to Kafka', async () => {
    await java('fill')
    expect(await Promise.all([librdkafka('first'), withKafkajs('first')])).toEqual([{ first: 150 }, ['first']])
    members = await java('consume')
    expect(members.map((line) => line.split(' ')[2])).toEqual(['1500', '1500'])
    expect(await java('work 1500')).toEqual(['gzip', 'lz4', 'none', 'snappy', 'zstd'])
    await java('token')
  })

  step(
    'a dry run works while Kafka is running, but a real migration is rejected, even from a copy of the directories',
    async () => {
      expect(await migrate(fileOf(1), '--dry-run')).toMatchObject({
        code: 0,
        stdout: expect.stringMatching(/ 213 transactional ids, 13 open transactions[^]*Kafka is running/)
      })
      expect(await migrate(fileOf(1))).toMatchObject({
        code: 1,
        stderr: expect.stringContaining('Kafka is still running')
      })
      const copy = join(directory, 'copy')
      nodes.get(1)!.signal('SIGSTOP')
      const isSmall = (path: string): boolean => !path.endsWith('index')
      await cp(homeOf(1), copy, { recursive: true, preserveTimestamps: true, filter: isSmall })
      nodes.get(1)!.signal('SIGCONT')
      const refused = await migrate(await writeProperties(copy, settingsOf(1, copy)))
      expect(refused).toMatchObject({ code: 1, stderr: expect.stringContaining('copied while Kafka was running') })
      await allInSync()
    }
  )

  step("Kafka's nodes stop one at a time, so that their replicas and metadata logs differ in length", async () => {
    await stop(3)
    await java('produce without-3')
    inKafka = await java('dump')
    expect(values(inKafka, 'read_uncommitted table')).toEqual(['2', 'null', '1', '1'])
    expect(values(inKafka, 'read_committed payments 0')).toEqual(['committed-0', 'committed-3'])
    expect(values(inKafka, 'read_uncommitted trimmed 0')).toHaveLength(6)
    expect(inKafka).toContainEqual(expect.stringMatching(/^transaction payer \d+ Ongoing/))
    expect(['many offsets', 'many ids'].map((kind) => values(inKafka, kind).length)).toEqual([300, 200])
    expect(inKafka).toContain('login with a token: alice may [READ, DESCRIBE]')
    await stop(2)
    await stop(1)
    checksums = await kafkaChecksums()
  })

  step('after gregor migrate, Gregor has every record, id, config, offset, user and token', async () => {
    for (const disk of ['a', 'b']) await mkdir(join(homeOf(2), disk, inside))
    for (const id of ids) {
      const { stdout, stderr } = await migrate(fileOf(id))
      expect(stderr).toBe('')
      expect(stdout).toContain(`gregor server ${fileOf(id)}`)
    }
    for (const id of ids.toReversed()) start('gregor', id)
    await allInSync()
    expect(await java('dump')).toEqual(inKafka)
  })

  step('each node checks that the cluster serves the contents of its files, and prints the counts', async () => {
    for (const id of ids) {
      const isChecked = () => nodes.get(id)!.lines.some((line) => /migration check (?:passed|FAILED)/.test(line))
      await until(`node ${id} has finished its check`, isChecked, timeoutMs)
      const { code, stdout } = await migrate(fileOf(id), '--json')
      const served = { groups: 306, transactionalIds: 213, openTransactions: 13, sharePartitions: 3, acls: 1 }
      expect([code, JSON.parse(stdout).check]).toMatchObject([0, { verdict: 'passed', served, mismatches: [] }])
    }
  })

  step(
    'the same clients resume from their positions, as the same members and within the same transaction',
    async () => {
      await java('produce in-gregor')
      expect(await java('consume')).toEqual(members.map((line) => line.replace(/ 1500$/, ' 60')))
      expect(await Promise.all([librdkafka('second'), withKafkajs('second')])).toEqual([{ second: 150 }, ['second']])
      expect(await java('work 60')).toEqual(['in-gregor', 'without-3'])
      await java('commit')
      const isComplete = (lines: string[]) =>
        values(lines, 'read_committed payments').length === 15 &&
        values(lines, 'read_committed undecided').length === 12 &&
        lines.includes('offset copier orders-0 4 open')
          ? lines
          : undefined
      const lines = await until('the markers are written', async () => isComplete(await java('dump')), timeoutMs)
      expect(values(lines, 'read_committed payments 0')).toEqual([
        'committed-0',
        'committed-3',
        'open-0',
        'open-3',
        'later-0'
      ])
      await java('leave')
      const complaints = [...nodes.values()]
        .flatMap(({ lines }) => lines)
        .filter((line) => /rebuilt|damaged|"level":[56]0/.test(line))
      expect(complaints).toEqual([])
    }
  )

  step('Kafka finds its directories unchanged, and still has all its data', async () => {
    await Promise.all(ids.map(stop))
    expect(await migrate(fileOf(1))).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('already been migrated')
    })
    expect(await kafkaChecksums()).toEqual(checksums)
    const insideChecksums = () =>
      Promise.all(['a', 'b'].map((disk) => directoryChecksums(join(homeOf(2), disk, inside))))
    const ofGregor = await insideChecksums()
    // Node 3 lacks the last records of `orders`, which allows unclean elections. Kafka would make node 3 the leader and
    // lose those records if that node were ready first.
    for (const id of [1, 2]) start('kafka', id)
    await allInSync(2)
    start('kafka', 3)
    await allInSync()
    expect(await insideChecksums()).toEqual(ofGregor)
    // The last records become readable only after Kafka has replicated them to node 3, which was stopped first.
    const dumpIfComplete = async () => {
      const lines = await java('dump')
      return lines.length >= inKafka.length ? lines : undefined
    }
    // After a timeout, the comparison shows which lines are missing.
    const served = await until('Kafka serves all of its records', dumpIfComplete, timeoutMs).catch((error: unknown) =>
      java('dump').then((lines) => {
        expect(lines).toEqual(inKafka)
        throw error
      })
    )
    expect(served).toEqual(inKafka)
  })
})
