// Runs `gregor queue` and the other share group commands as child processes. The cluster has three brokers and uses
// TLS, authentication and ACLs.
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals'
import { authorizer } from '../../../packages/broker/kafka-api/test/support/acls.ts'
import { CertificateAuthority } from '../../support/brokers/certificates.ts'
import { startTestCluster, type TestCluster } from '../../support/brokers/cluster.ts'
import { type RunResult, run, runOk } from '../../support/run.ts'
import { repository } from '../../support/sources.ts'
import { until } from '../../support/until.ts'

const bin = join(repository, 'node_modules/.bin/gregor')
/** Every command starts a new process, and the machine may be busy. */
jest.setTimeout(120_000)

const authority = new CertificateAuthority()
const workers: ChildProcess[] = []
let cluster: TestCluster

beforeAll(async () => {
  const keyStore = authority.issue('/CN=broker').file
  const login = 'org.apache.kafka.common.security.plain.PlainLoginModule required'
  cluster = await startTestCluster({
    settings: {
      'listener.security.protocol.map': 'PLAINTEXT:SASL_SSL,CONTROLLER:PLAINTEXT',
      'ssl.keystore.location': keyStore,
      'sasl.enabled.mechanisms': 'PLAIN',
      'listener.name.plaintext.plain.sasl.jaas.config': `${login} user_admin="secret" user_alice="secret";`,
      'authorizer.class.name': authorizer,
      'super.users': 'User:admin',
      'offsets.topic.num.partitions': '3',
      'share.coordinator.state.topic.num.partitions': '3',
      'group.share.min.record.lock.duration.ms': '1000'
    }
  })
  for (const user of ['admin', 'alice']) {
    const settings = `security.protocol=SASL_SSL
ssl.truststore.location=${authority.file}
sasl.mechanism=PLAIN
sasl.jaas.config=${login} username="${user}" password="secret";`
    writeFileSync(inDirectory(user), settings)
  }
}, 120_000)

afterAll(async () => {
  // The commands that the workers started exit when the directory is deleted.
  for (const worker of workers) worker.kill('SIGKILL')
  await cluster?.dispose()
  authority.remove()
}, 60_000)

const inDirectory = (name: string): string => join(cluster.layout.folder, name)
const environmentOf = (user: string) => ({
  GREGOR_BOOTSTRAP: cluster.bootstrap,
  GREGOR_COMMAND_CONFIG: inDirectory(user)
})
/** `script` is the command that a worker runs for each message. */
const argumentsOf = (line: string, script?: string): string[] => [
  ...line.split(' '),
  ...(script === undefined ? [] : ['--', 'sh', '-c', script])
]

const gregor = async (line: string, script?: string): Promise<string> =>
  (await runOk(bin, argumentsOf(line, script), { environment: environmentOf('admin') })).stdout
const attempt = (
  line: string,
  { user = 'admin', script }: { user?: string; script?: string } = {}
): Promise<RunResult> => run(bin, argumentsOf(line, script), { environment: environmentOf(user) })
const json = async <Shape>(line: string): Promise<Shape> => JSON.parse(await gregor(`${line} --json`)) as Shape
const sortedLines = (text: string): string[] => text.trimEnd().split('\n').toSorted()

/** Starts a worker. Its command prints the value and attempt number, and then runs until `finish` is called. */
function startWorker(line: string) {
  const signal = inDirectory(`finish-${workers.length}`)
  const script = `echo "$(cat) $GREGOR_TRY"; while [ -d ${cluster.layout.folder} ] && [ ! -e ${signal} ]; do sleep 0.1; done`
  const child = spawn(bin, argumentsOf(line, script), {
    env: { ...process.env, ...environmentOf('admin') },
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: true
  })
  workers.push(child)
  const printed = { stdout: '', stderr: '' }
  for (const name of ['stdout', 'stderr'] as const)
    child[name].setEncoding('utf8').on('data', (text: string) => (printed[name] += text))
  return {
    printed,
    ended: once(child, 'close'),
    finish: () => writeFileSync(signal, ''),
    /** A terminal sends Ctrl-C to the whole process group. */
    pressCtrlC: () => process.kill(-child.pid!, 'SIGINT')
  }
}

interface Letters {
  readonly letters: readonly { readonly reason: string; readonly tries: number; readonly foundIn: string | null }[]
}

describe('a queue with retries and dead letters', () => {
  const judge =
    'read -r job; echo "$job $GREGOR_TRY"; case $job in bad) exit 65;; fails) exit 1;; flaky) [ $GREGOR_TRY = 2 ];; esac'

  test('a failed setup does not leave a partial queue behind', async () => {
    expect(await attempt('queue setup jobs --tries 10001')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('group.share.max.delivery.count.limit')
    })
    expect(await gregor('queue setup jobs --dry-run')).toContain('could be created: jobs')
    expect(await gregor('queue setup jobs -p 3 --tries 3 --backoff 50ms')).toContain('created: dlq.jobs')
    expect(await json('queue setup jobs --tries 3')).toMatchObject({
      steps: [],
      settings: { 'share.release.backoff.ms': '50' }
    })
    expect(await gregor('queue enable')).toContain('already on')
  })

  test('accepts, retries or rejects a message according to its exit status', async () => {
    await gregor('queue send jobs good flaky bad fails -p 1 -H trace=7')
    expect(await json('groups list')).toMatchObject({ groups: [{ id: 'jobs', type: 'share', lag: 4 }] })
    expect(sortedLines(await gregor('queue work jobs --until-empty', judge))).toEqual([
      'bad 1',
      'fails 1',
      'fails 2',
      'fails 3',
      'flaky 1',
      'flaky 2',
      'good 1'
    ])
    expect((await json<Letters>('queue dead jobs')).letters).toMatchObject([
      { offset: 2, reason: 'rejected', tries: 1, record: { value: 'bad', headers: [{ key: 'trace', value: '7' }] } },
      { offset: 3, reason: 'no tries left', tries: 3, record: { value: 'fails' } }
    ])
    expect(await gregor('why jobs-1@2')).toContain('it is a dead letter')
  })

  test("redrives each dead letter once, and uses the dead letter's copy of the record if the original was deleted", async () => {
    await gregor('topics trim jobs --partition 1 --before 3')
    expect(await json('queue redrive jobs')).toMatchObject({
      executed: false,
      jobs: 2,
      letters: [{ foundIn: 'copy' }, { foundIn: 'source' }]
    })
    expect(await json('queue redrive jobs --execute -n 1')).toMatchObject({ jobs: 1 })
    expect(await json('queue redrive jobs --execute')).toMatchObject({ jobs: 1 })
    expect(await json('queue redrive jobs --execute')).toMatchObject({ jobs: 0 })
    const script = 'echo "$(cat) $GREGOR_PARTITION $GREGOR_HEADER_REDRIVEN $GREGOR_HEADER_TRACE"'
    expect(await gregor('queue work jobs --until-empty', script)).toBe('bad 1 1 7\nfails 1 1 7\n')
  })

  test('redelivers messages after its offsets are reset', async () => {
    await gregor('groups reset-offsets jobs --topic jobs:1 --to-offset 5 --execute')
    expect(await json('groups describe jobs')).toMatchObject({
      groups: [{ type: 'share', totalLag: 1, partitions: [{}, { startOffset: 5, endOffset: 6 }, {}] }]
    })
    expect(await gregor('queue work jobs -n 1', 'cat')).toBe('fails')
  })

  test('if a message has two dead letters, it is redriven only once, but a different message with the same offset is still redriven', async () => {
    await gregor('queue setup remade')
    const origin = ['group=remade', 'topic=remade', 'partition=0', 'offset=0'].map((one) => `-H __dlq.errors.${one}`)
    await gregor(`queue send dlq.remade old old new ${origin.join(' ')}`)
    expect(await json('queue redrive remade')).toMatchObject({ jobs: 2, twice: 1 })
  })

  test('is reported as unhealthy when its dead letters cannot be written', async () => {
    await gregor('topics delete dlq.jobs')
    await until('all brokers know', async () =>
      (await attempt('doctor')).stdout.includes(
        'PROBLEM  queues: group jobs drops its dead letters: topic dlq.jobs does not exist'
      )
    )
    await gregor('groups delete jobs jobs.redrive')
  })
})

test("stores a command's error in the dead letter, and redrives a chosen message exactly once", async () => {
  await gregor('queue setup once --tries 1 --lock 12h')
  await gregor('queue send once a b c')
  await gregor('queue work once --until-empty', 'echo "Error: $(cat) is broken" > /dev/stderr; exit 3')
  expect(await gregor('queue dead once')).toMatch(
    /once-0@1 .* 1 +no tries left +- +b +exit status 3: Error: b is broken\n/
  )
  expect(await attempt('queue redrive once once-0@1 once-0@9 --execute')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('once-0@9 has no dead letter')
  })
  expect(await json('queue redrive once once-0@1 --execute')).toMatchObject({ jobs: 1 })
  expect((await attempt('queue redrive once once-0@1 --execute')).stderr).toContain('once-0@1 was already resent')
  expect(await json('queue dead once')).toMatchObject({
    letters: [{ offset: 0, error: 'exit status 3\nError: a is broken' }, { offset: 2 }]
  })
  expect(await json('queue redrive once --execute')).toMatchObject({ jobs: 2 })
  expect(await gregor('queue work once --until-empty', 'cat')).toBe('bac')
  expect(await gregor('groups list')).toMatch(/^once\.redrive .* broker \d +0$/m)
  expect(await gregor('groups describe once.redrive')).toContain('0 members, lag 0\n')
})

test('a message keeps its lock while its command runs, `why` shows which messages are waiting, and Ctrl-C lets the command finish', async () => {
  await gregor('queue setup ordered --order key --lock 6s')
  await gregor('queue send ordered first second --key anna')
  await gregor('queue send ordered later --delay 1h')
  const worker = startWorker('queue work ordered -j 3')
  await until('the first command runs', () => worker.printed.stdout !== '')
  expect(await gregor('why ordered-0@1')).toContain('ordered-0@0 is not done')
  expect(await gregor('why ordered-0@2')).toContain('it is scheduled for later')
  await until('it has run for longer than a lock lasts', async () => {
    const { report } = await json<{ report: { atMs: number; record: { sinceMs: number } } }>('why ordered-0@0')
    return report.atMs - report.record.sinceMs > 6000
  })
  expect(await gregor('why --group ordered')).toMatch(
    /1 worker, 3 records not done[^]*a worker has it[^]*attempt 1 of 5/
  )
  worker.pressCtrlC()
  await until('it stops', () => worker.printed.stderr.includes('stopping after'))
  worker.finish()
  expect(await worker.ended).toEqual([0, null])
  expect(worker.printed).toEqual({ stdout: 'first 1\n', stderr: expect.stringContaining('1 try: 1 accepted') })
  expect(await gregor('why --group ordered')).toContain('has no worker for 2 records')
})

test('a worker takes urgent messages first, no matter which brokers lead the partitions', async () => {
  await gregor('queue setup urgent,normal --group ranked --priority urgent,normal -p 3')
  for (const [topic, partition] of [
    ['normal', 0],
    ['normal', 1],
    ['urgent', 0]
  ] as const)
    await gregor(`queue send ${topic} ${`${topic} `.repeat(20)}-p ${partition}`)
  const jobs = sortedLines(await gregor('queue work urgent,normal --group ranked -n 18', 'cat; echo'))
  // One message in ten comes from the normal topic. If the urgent partition is slow to load, the first few messages may
  // come from the normal topic too. Without priorities, at least six messages would come from it.
  expect(jobs.filter((job) => job === 'normal').length).toBeLessThan(6)
  expect(jobs).toContain('normal')
})

test('a delivery attempt is used up if the command hangs, but not if the command fails to start', async () => {
  await gregor('topics create plain')
  await gregor('queue send plain job')
  expect(await attempt('queue work plain -- no-such-program')).toMatchObject({ code: 1 })
  const { stderr } = await attempt('queue work plain -n 1 --time-limit 200ms', { script: 'sleep 60' })
  expect(stderr).toMatch(
    /discards messages that fail permanently[^]*plain-0@0, try 1: released after .* \(stopped at the time limit\)/
  )
})

test("a worker needs only the Read permission, but `why` shows the leader's details only to users who may describe the queue", async () => {
  const admin = `127.0.0.1:${cluster.layout.brokers[0]!.adminPort}`
  const ask = async (query: string): Promise<number> =>
    (
      await fetch(`http://${admin}/admin/v1/private/deliveries?${query}`, {
        headers: { authorization: `Basic ${btoa('alice:secret')}` }
      })
    ).status
  await gregor('acls add alice read --group alices')
  await gregor('acls add alice read write --topic plain')
  // The group is new, and the message was sent before the group existed.
  const worked = await until('all brokers know the ACLs', async () => {
    const result = await attempt('queue work plain --group alices --until-empty', { user: 'alice', script: 'cat' })
    return result.code === 0 && result
  })
  expect(worked).toMatchObject({ stdout: 'job' })
  await until(
    'a sender needs only Write',
    async () => (await attempt('queue send plain more', { user: 'alice' })).code === 0
  )
  const { stdout } = await attempt(`why plain-0@0 --group alices --admin ${admin} --json`, { user: 'alice' })
  expect(JSON.parse(stdout)).toMatchObject({ report: { record: { state: 'done' } }, missing: [] })
  expect(
    await Promise.all(
      ['group=alices', 'group=ordered', 'group=alices&topic=ordered', 'group=alices&partition=1'].map(ask)
    )
  ).toEqual([200, 403, 403, 400])
  expect((await fetch(`http://${admin}/admin/v1/private/deliveries?group=alices`)).status).toBe(401)
})

test.each(['queue setup a,b', 'queue work a,b'])(
  '%s reports that the group is missing and tells the user which flag to set',
  async (line) => {
    const { stderr } = await attempt(line, line.includes('work') ? { script: 'cat' } : {})
    expect(stderr).toContain('needs a group name: set --group')
  }
)
