import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import type { TestCluster } from '../support/brokers/cluster.ts'
import { run } from '../support/run.ts'
import { repository } from '../support/sources.ts'
import { hasExited } from '../support/clients/zombies.ts'
import { JobClient, pidOf, startClusterWithCounters } from './support/counter-jobs.ts'
import { eventually } from './support/patience.ts'

let cluster: TestCluster
let client: JobClient

async function gregor(line: string): Promise<string> {
  const args = [join(repository, 'packages/apps/server/bin/gregor.cjs'), ...line.split(' ')]
  const { stdout, stderr } = await run(process.execPath, [...args, '--bootstrap-server', cluster.bootstrap])
  return stdout + stderr
}

async function loadedFiles(): Promise<string[]> {
  return (await client.ok<string[]>('GET /loaded')).flatMap((url) => /services\/jobs\/dist\/(.*)/.exec(url)?.[1] ?? [])
}

beforeAll(async () => {
  cluster = await startClusterWithCounters({ brokers: 1 })
  client = new JobClient(cluster)
  await client.ok('POST /admin/v1/topics', { topic: 'numbers', partitions: 1 })
})
afterAll(() => cluster.dispose())

test('a broker without jobs loads no job code except the metric definitions, even for a health check', async () => {
  await client.send('GET /admin/v1/health')
  expect(await gregor('jobs list')).toBe('no jobs were found\n')
  expect(await loadedFiles()).toEqual(['metrics.js'])
  await client.ok('POST /counters/count', { output: 'numbers' })
  expect(await loadedFiles()).toContain('runner/runner.js')
})

test('without an authorizer, clients still cannot write to or delete the internal job topics', async () => {
  const { stateTopic } = await client.untilCommitted('count')
  for (const topic of [stateTopic, '__jobs']) {
    expect((await client.send(`POST /v1/topics/${topic}?key=a`, {})).status).toBe(403)
    expect((await client.send(`DELETE /admin/v1/topics/${topic}`)).status).toBe(403)
  }
})

test('a job commits when its broker shuts down, and continues after the restart', async () => {
  const before = await client.untilCommitted('count')
  await cluster.stop(15_000)
  expect(await hasExited(pidOf(before))).toBe(true)
  await cluster.start(1)
  await cluster.ready(60_000)
  await client.untilCommitted('count', before)
  expect(await gregor('jobs pause count')).toBe('job count: paused\n')
  const numbers = await client.read('numbers')
  expect(numbers.length).toBeGreaterThan(before.details['next'] as number)
  expect(numbers).toEqual(numbers.map((_, index) => index))
  const unexpected = cluster.output.filter(({ line }) => /Aborting transaction|a job failed|cache/.test(line))
  expect(unexpected).toEqual([])
})

test('the commands show and delete a job', async () => {
  await eventually(async () => {
    expect(await gregor('jobs list')).toMatch(/^count +counter +paused +1 +\d+ +0 +User:ANONYMOUS$/m)
    expect(await gregor('jobs describe count')).toMatch(/^state: paused$[^]*^config\.output: numbers$/m)
    expect(await gregor('doctor')).toContain('0 of 1 job running')
  })
  expect(await gregor('jobs delete count')).toBe('deleted job count; its output topics are kept\n')
  expect(await gregor('jobs resume count')).toContain('Job count does not exist. List the jobs with: gregor jobs list')
})

test('the jobs topic can be deleted for a downgrade, and is created again for the next job', async () => {
  expect(await gregor('topics alter __jobs --config gregor.protected=false')).not.toMatch(/error/i)
  await client.ok('DELETE /admin/v1/topics/__jobs')
  await client.ok('POST /counters/again', { output: 'numbers' })
  expect((await client.untilCommitted('again')).state).toBe('running')
})
