// Migrates a controller, a combined node and a broker from a dynamic Apache Kafka quorum. This test generates Kafka's
// directories itself. The tests in test/interop use a real Kafka cluster instead. Each test builds on the state that
// the previous test leaves.
import { mkdir, mkdtemp, rm, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { type DirectorySpec, writeKafkaDirectory } from '../../../packages/apps/migrate/test/support/kafka-directory.ts'
import * as kafka from '../../../packages/apps/migrate/test/support/kafka-records.ts'
import { directoryChecksums } from '../../support/disk/directory-checksums.ts'
import { writeProperties } from '../../support/brokers/lone-node.ts'
import { freePorts } from '../../support/brokers/ports.ts'
import { type Program, startProgram } from '../../support/program.ts'
import { run, runOk } from '../../support/run.ts'
import { until } from '../../support/until.ts'

const gregor = fileURLToPath(new URL('../../../bin/gregor.cjs', import.meta.url))
const roles = ['', 'controller', 'broker,controller', 'broker']
const programs: Program[] = []
let directory: string
let ports: number[]
let checksums: unknown

const clientPort = (id: number): number => ports[id - 1]!
const peerPort = (id: number): number => ports[id + 2]!
const fileOf = (home: string): string => join(directory, home, 'server.properties')
const kafkaChecksums = () =>
  Promise.all(['1', '2', '3'].map((home) => directoryChecksums(join(directory, home, 'data'))))
const command = (...args: string[]) => runOk(process.execPath, [gregor, ...args])
const migrate = (home: string, ...flags: string[]) => command('migrate', '--from', fileOf(home), ...flags)

async function writeHost(home: string, id: number, spec?: DirectorySpec): Promise<void> {
  await mkdir(join(directory, home))
  const listeners = [`CONTROLLER://127.0.0.1:${peerPort(id)}`, `PLAINTEXT://127.0.0.1:${clientPort(id)}`]
  await writeProperties(join(directory, home), {
    'process.roles': roles[id]!,
    'node.id': String(id),
    // This setting lists only the voter that has the oldest metadata.
    'controller.quorum.bootstrap.servers': `127.0.0.1:${peerPort(1)}`,
    listeners: listeners.slice(0, id === 1 ? 1 : 2).join(),
    'controller.listener.names': 'CONTROLLER',
    'log.dirs': join(directory, home, 'data'),
    'admin.port': '-1'
  })
  if (spec === undefined) return
  const voters = kafka.voters({ 1: peerPort(1), 2: peerPort(2) })
  await writeKafkaDirectory(join(directory, home, 'data'), { nodeId: id, voters, ...spec })
}

function start(home: string): Program {
  programs.push(startProgram(process.execPath, [gregor, 'server', fileOf(home)]))
  return programs.at(-1)!
}

const saidBy = (...some: Program[]): string => some.flatMap(({ lines, errors }) => [...lines, ...errors]).join('\n')
const says = (words: string, ...some: Program[]) =>
  until(`a node says: ${words}`, () => saidBy(...some).includes(words), 90_000)

async function failedStart(home: string): Promise<string> {
  const node = start(home)
  expect(await node.ended).toBe(1)
  return saidBy(node)
}

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'gregor-migrate-'))
  ports = await freePorts(6)
  const early = [
    kafka.broker(2),
    kafka.broker(3),
    kafka.topic('t'),
    kafka.partition('t', [2, 3]),
    kafka.topic('gone'),
    kafka.partition('gone', [3])
  ]
  const late = [...early, kafka.partitionChange('t', { isr: [3], leader: 3 }), kafka.removeTopic('gone')]
  await writeHost('1', 1, { metadata: early })
  // This node's log must be truncated mid-segment, in a file that Gregor shares with Kafka.
  await writeHost('2', 2, { metadata: late, logs: { t: { segments: [['a', 'b'], ['c', 'lost'], ['lost']] } } })
  const logs = { t: { segments: [['a', 'b'], ['c']], recoveryPoint: 2 }, gone: { segments: [['x']] } }
  await writeHost('3', 3, { metadata: early, logs, ended: 'killed' })
  await writeHost('empty', 3)
  checksums = await kafkaChecksums()
})

afterAll(async () => {
  await Promise.all(programs.map((program) => program.kill()))
  await rm(directory, { recursive: true, force: true })
})

describe('gregor migrate', () => {
  let first: Program
  let second: Program

  test('if a node is started on a Kafka directory, it suggests running this command', async () => {
    expect(await failedStart('1')).toContain('run `gregor migrate --from FILE`')
  })

  test('exits quietly when its output is closed', async () => {
    const words = [process.execPath, gregor, 'migrate', '--from', fileOf('2'), '--dry-run']
    expect(await run('bash', ['-o', 'pipefail', '-c', '"$@" | true', '-', ...words])).toMatchObject({
      code: 0,
      stderr: ''
    })
  })

  test('prints the plan as JSON and each error as one sentence', async () => {
    expect(JSON.parse((await migrate('2', '--dry-run', '--json')).stdout)).toMatchObject({
      outcome: 'checked',
      brokers: [2, 3],
      metadata: { topics: 1 },
      start: `gregor server ${fileOf('2')}`
    })
    expect(await run(process.execPath, [gregor, 'migrate', '--from', fileOf('empty')])).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/^gregor: .*contains no Kafka data.*\nNothing was changed\.\n$/)
    })
  })

  test("the quorum does not form until all of Kafka's voters have started", async () => {
    await migrate('1')
    first = start('1')
    await says('waiting for the controllers', first)
  }, 120_000)

  test('the quorum adopts the newest metadata, and the controller reports a missing broker', async () => {
    await migrate('2')
    second = start('2')
    await says('broker 3 of the Kafka cluster is missing. It has the newest records of 1 partition', first, second)
    const { stdout } = await command('topics', 'list', '--bootstrap', `127.0.0.1:${clientPort(2)}`)
    expect(stdout).not.toContain('gone')
  }, 120_000)

  test('a broker with an empty directory cannot take the place of the missing broker', async () => {
    expect(await failedStart('empty')).toContain('the directories of broker 3 were not')
  })

  test("when the missing broker rejoins with its own directory, its follower log is truncated but Kafka's files are unchanged", async () => {
    await migrate('3')
    await says('serving clients', start('3'))
    const segment = join(directory, '2', 'data-gregor', 't-0', '00000000000000000002.log')
    await until('the follower has a copy of its own', async () => (await stat(segment)).nlink === 1)
    const bootstrap = ['--bootstrap', `127.0.0.1:${clientPort(3)}`]
    const { stdout } = await command('consume', 't', ...bootstrap)
    expect(stdout).toBe('a\nb\nc\n')
    expect(await kafkaChecksums()).toEqual(checksums)
  }, 120_000)
})
