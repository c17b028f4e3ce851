import { existsSync, readdirSync } from 'node:fs'
import { getPriority } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import type { JobStatus } from '@gregor/admin/jobs'
import { killBroker, type TestCluster } from '../support/brokers/cluster.ts'
import { settingsFor } from '../support/brokers/server-with-users.ts'
import { hasExited } from '../support/clients/zombies.ts'
import { JobClient, pidOf, startClusterWithCounters } from './support/counter-jobs.ts'
import { eventually, until } from './support/patience.ts'

let cluster: TestCluster
let admin: JobClient
let alice: JobClient
let bob: JobClient

const acl = (user: string, operation: string, name: string, deny = false) => ({
  acls: [{ principal: `User:${user}`, operation, resource: 'topic', name, deny }]
})
const cacheOf = (broker: number): string => join(cluster.layout.brokers[broker - 1]!.dataFolder, 'cache', 'jobs')
const adminBesides = (broker: number | null) => new JobClient(cluster, { user: 'admin', broker: broker === 1 ? 2 : 1 })
const countingUp = (length: number): number[] => Array.from({ length }, (_, index) => index)

beforeAll(async () => {
  const users = ['alice', 'bob'].map((name) => ({ name, permissions: [] }))
  const limits = { 'gregor.jobs.max': '2', 'gregor.jobs.memory.max.bytes': String(300 << 20) }
  cluster = await startClusterWithCounters({
    settings: { ...settingsFor(users), ...limits, 'stopped.process.kill.ms': '0' }
  })
  admin = new JobClient(cluster, { user: 'admin' })
  alice = new JobClient(cluster, { user: 'alice', broker: 2 })
  bob = new JobClient(cluster, { user: 'bob', broker: 3 })
  for (const topic of ['numbers', 'others']) await admin.ok('POST /admin/v1/topics', { topic, partitions: 1 })
  await admin.ok('POST /admin/v1/acls', acl('bob', 'All', '*'))
  await admin.ok('POST /admin/v1/acls', acl('alice', 'Read', 'numbers'))
})
afterAll(() => cluster.dispose())

test('a cluster without jobs has no jobs topic, and clients cannot create it', async () => {
  expect(await admin.ok('GET /admin/v1/jobs')).toEqual({ jobs: [] })
  expect((await admin.send('GET /admin/v1/jobs/nothing')).status).toBe(404)
  expect((await admin.send('POST /admin/v1/topics', { topic: '__jobs' })).text).toContain('reserved for jobs')
  expect((await admin.send('GET /admin/v1/topics/__jobs')).status).toBe(404)
})

test('a job that lacks a permission is reported as failed, and runs once the runbook has been followed', async () => {
  await alice.ok('POST /counters/count', { output: 'numbers' })
  const failed = await admin.until('count', ({ state }) => state === 'failed')
  expect(failed).toMatchObject({
    owner: 'User:alice',
    error: expect.stringContaining('Write permission on topic numbers')
  })
  await eventually(async () => {
    expect((await admin.send('GET /admin/v1/health')).text).toContain('job count has failed')
    const metrics = await new JobClient(cluster, { broker: failed.broker! }).send('GET /metrics')
    expect(metrics.text).toContain('gregor_job_failing{name="count"} 1')
  })

  await admin.ok('POST /admin/v1/acls', acl('alice', 'Write', 'numbers'))
  await until('the restarted job runs', async () => {
    await alice.ok('POST /admin/v1/jobs/count/restart')
    return (await alice.until('count', ({ state }) => state !== 'starting')).state === 'running'
  })
  expect((await admin.send('GET /admin/v1/health')).text).not.toContain('job count has failed')
})

test("a job's process has a low priority, does not inherit the broker's environment, and is visible from every broker", async () => {
  const status = await admin.until('count', ({ lag, state }) => lag !== null && state !== 'unknown')
  expect(status).toMatchObject({ state: 'running', details: { environment: 'GREGOR_CLIENT_ID' } })
  expect(status.memoryBytes).toBeGreaterThan(10 << 20)
  expect(getPriority(pidOf(status))).toBe(Math.min(19, getPriority() + 10))
  for (const broker of [2, 3])
    expect(pidOf(await new JobClient(cluster, { user: 'admin', broker }).untilCommitted('count'))).toBe(pidOf(status))
})

test('neither the owner nor a user with a wildcard ACL can use the internal job topics', async () => {
  const { stateTopic } = await alice.status('count')
  for (const topic of [stateTopic, '__jobs']) {
    for (const user of [alice, bob]) {
      expect((await user.send(`GET /v1/topics/${topic}?from=earliest&follow=false`)).status).toBe(403)
      expect((await user.send(`POST /v1/topics/${topic}?key=a`, {})).status).toBe(403)
      expect((await user.send(`DELETE /admin/v1/topics/${topic}`)).status).toBe(403)
    }
  }
  expect((await admin.read(stateTopic)).length).toBeGreaterThan(0)
})

test('another user can neither see nor change the job', async () => {
  expect(await bob.ok('GET /admin/v1/jobs')).toEqual({ jobs: [] })
  expect((await bob.send('POST /admin/v1/jobs/count/pause')).status).toBe(404)
  expect((await bob.send('POST /counters/count', { output: 'others' })).status).toBe(409)
  const describe = { principal: 'User:bob', operation: 'Describe', resource: 'cluster', name: 'kafka-cluster' }
  await admin.ok('POST /admin/v1/acls', { acls: [describe] })
  await until('bob sees the job', async () => (await bob.send('GET /admin/v1/jobs/count')).status === 200)
  expect((await bob.send('DELETE /admin/v1/jobs/count')).status).toBe(403)
  expect((await bob.send('POST /counters/count', { output: 'others', replaces: true })).status).toBe(403)
  expect((await bob.send('POST /calls/jobs.commit')).status).toBe(404)
})

test('gregor.jobs.memory.max.bytes: a process that needs more is killed, and the error names the key', async () => {
  await bob.ok('POST /counters/big', { output: 'others', allocates: true })
  const { error, broker } = await bob.until('big', ({ restarts }) => restarts > 0)
  expect(error).toContain('more than 300.0 MiB of memory. Raise gregor.jobs.memory.max.bytes')
  expect(broker).not.toBe((await admin.status('count')).broker)
})

test('gregor.jobs.max: a job beyond the limit is refused', async () => {
  const { status, text } = await bob.send('POST /counters/third', { output: 'others' })
  expect([status, text]).toEqual([409, expect.stringContaining('raise gregor.jobs.max')])
})

test('the user who replaces a job becomes its owner, and does not get the previous state', async () => {
  const before = await bob.status('big')
  await admin.ok('POST /counters/big', { output: 'others', replaces: true, keepState: true })
  const after = await admin.untilCommitted('big')
  expect(after).toMatchObject({ owner: 'User:admin', restarts: 0 })
  expect(after.stateTopic).not.toBe(before.stateTopic)
  await until('the old state is gone', async () => {
    return (await admin.send(`GET /admin/v1/topics/${before.stateTopic}`)).status === 404
  })
})

test('deleting a job removes its process, state, group and cache, and is audited', async () => {
  const status = await admin.status('big')
  const { stateTopic, groupId, broker } = status
  const directory = join(cacheOf(broker!), stateTopic.split('.').at(-1)!)
  expect(readdirSync(directory)).toEqual(['0'])
  await admin.ok('DELETE /admin/v1/jobs/big')
  expect(await hasExited(pidOf(status))).toBe(true)
  expect((await admin.send('GET /admin/v1/groups')).text).not.toContain(groupId)
  await until('the topic is gone', async () => (await admin.send(`GET /admin/v1/topics/${stateTopic}`)).status === 404)
  await until('the cache is gone', () => !existsSync(directory))
  await until('the audit log has it', () => cluster.output.some(({ line }) => /DeleteJob.*job big/.test(line)))
})

test('a killed process is started again', async () => {
  const before = await admin.untilCommitted('count')
  process.kill(pidOf(before), 'SIGKILL')
  expect(await admin.untilCommitted('count', before)).toMatchObject({ error: 'The process received SIGKILL.' })
})

test('a frozen process is not shown as running, and pausing the job ends the process and its transaction', async () => {
  const before = await admin.untilCommitted('count')
  process.kill(pidOf(before), 'SIGSTOP')
  await admin.until('count', ({ state }) => state === 'unknown')
  expect(await alice.ok<JobStatus>('POST /admin/v1/jobs/count/pause')).toMatchObject({ state: 'paused' })
  expect(await hasExited(pidOf(before))).toBe(true)
  expect(await admin.ok('GET /admin/v1/transactions')).toMatchObject({ transactions: [] })
  expect((await alice.send('POST /admin/v1/jobs/count/restart')).status).toBe(409)
  await alice.ok('POST /admin/v1/jobs/count/resume')
})

test('the job moves when its broker is frozen, and the old process is stopped when that broker resumes', async () => {
  const before = await admin.untilCommitted('count')
  cluster.process(before.broker!).signal('SIGSTOP')
  try {
    expect((await adminBesides(before.broker).untilCommitted('count', before)).broker).not.toBe(before.broker)
  } finally {
    cluster.process(before.broker!).signal('SIGCONT')
  }
  await until('the old process has exited', () => hasExited(pidOf(before)))
  await admin.until('count', ({ broker, details }) => broker === before.broker && 'pid' in details)
})

test('the job moves when its broker is killed, and its output has each number once', async () => {
  const before = await admin.untilCommitted('count')
  const other = adminBesides(before.broker)
  const startMs = performance.now()
  await killBroker(cluster, before.broker!)
  const after = await other.untilCommitted('count', before)
  if (process.env['JOB_TIMES'] === '1') console.log(`failover: ${Math.round(performance.now() - startMs)} ms`)
  await until('the old process has exited', () => hasExited(pidOf(before)))
  await other.ok('POST /admin/v1/jobs/count/pause')
  const numbers = await other.read('numbers')
  expect(numbers.length).toBeGreaterThanOrEqual(after.details['next'] as number)
  expect(numbers).toEqual(countingUp(numbers.length))
  admin = other
  await admin.ok('POST /admin/v1/jobs/count/resume')
})

test('a running job fails when its owner loses a permission', async () => {
  await admin.untilCommitted('count')
  await admin.ok('POST /admin/v1/acls', acl('alice', 'Write', 'numbers', true))
  expect((await admin.until('count', ({ state }) => state === 'failed')).error).toContain(
    'Write permission on topic numbers'
  )
})
