// A queue changes sides with its configs and the state of its messages. The tests run in order, and share the clusters.
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import type { LinkResults } from '@gregor/link'
import { callOperation } from '../support/clients/admin-api.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { runOk } from '../support/run.ts'
import { repository } from '../support/sources.ts'
import { until } from '../support/until.ts'

const program = join(repository, 'node_modules/.bin/gregor')
let east: TestCluster
let west: TestCluster
const eastSettings = { 'group.share.partition.max.record.locks': '1500', 'group.share.max.session.timeout.ms': '90000' }
beforeAll(() =>
  Promise.all([
    startTestCluster({ brokers: 1, settings: eastSettings }).then((cluster) => (east = cluster)),
    startTestCluster({ brokers: 1 }).then((cluster) => (west = cluster))
  ])
)
afterAll(() => Promise.all([east?.dispose(), west?.dispose()]), 60_000)

async function gregor({ bootstrap }: TestCluster, command: string, ...rest: string[]): Promise<string> {
  const args = [...command.split(' '), '--bootstrap', bootstrap, ...rest]
  return (await runOk(program, args)).stdout
}

/** Returns each message with its attempt. A message that starts with `fail` is retried, and `bad` is rejected. */
async function work(cluster: TestCluster, queue: string, limit: string): Promise<string[]> {
  const script = 'job=$(cat); echo "$job $GREGOR_TRY"; case $job in fail*) exit 1;; bad) exit 65;; esac'
  const output = await gregor(cluster, `queue work ${queue} --quiet ${limit}`, '--', 'sh', '-c', script)
  return output.split('\n').filter(Boolean)
}

const configs = (cluster: TestCluster, group: string): Promise<string> =>
  gregor(cluster, `configs describe group ${group}`)

const hasGroup = async (group: string): Promise<boolean> =>
  new RegExp(`^${group} `, 'm').test(await gregor(west, 'groups list'))

async function differences(): Promise<string> {
  const { links } = (await callOperation(west, 'link status')).json as LinkResults['status']
  return JSON.stringify(links[0]!.differences)
}

test('configs are copied, updated and removed, and what cannot be copied is named', async () => {
  await gregor(east, 'configs set group idle share.ordering=key share.delivery.count.limit=4')
  await gregor(west, `link create dr --source ${east.bootstrap} --exclude dlq.private`)
  await until('the configs have arrived', async () => /share\.ordering +key/.test(await configs(west, 'idle')))
  expect(await configs(west, 'idle')).toMatch(/share\.partition\.max\.record\.locks +1500/)

  await gregor(east, 'configs unset group idle share.ordering')
  const uncopied = 'share.session.timeout.ms=80000 errors.deadletterqueue.topic.name=dlq.private'
  await gregor(east, `configs set group idle share.delivery.count.limit=6 ${uncopied}`)
  await until('the differences are known', async () => (await differences()).includes('dlq.private'))
  expect(await differences()).toMatch(/A config of group idle is not copied: .*share\.session\.timeout\.ms/)
  expect(await configs(west, 'idle')).toMatch(/share\.delivery\.count\.limit +6/)
  expect(await configs(west, 'idle')).not.toContain('share.ordering')

  await gregor(
    east,
    'configs unset group idle share.delivery.count.limit share.session.timeout.ms errors.deadletterqueue.topic.name'
  )
  await until('the configs are gone', async () => !(await configs(west, 'idle')).includes('share.'))
  await until('nothing differs', async () => (await differences()) === '[]')
})

test('a worker at the standby gets nothing, and a group that is deleted at the source goes', async () => {
  await gregor(east, 'queue setup jobs --partitions 1 --group old')
  await gregor(east, 'queue setup jobs --partitions 1 --tries 2 --backoff 10m --backoff-max 10m')
  await gregor(east, 'queue send jobs fail-1 a bad b')
  await until('the groups have arrived', async () => (await hasGroup('old')) && hasGroup('jobs'))
  const [standby, own] = await Promise.all([
    runOk(program, ['queue', 'work', 'jobs', '--until-idle', '2s', '-b', west.bootstrap, '--', 'cat']),
    work(west, 'jobs --group standby-only', '--count 1')
  ])
  expect(standby).toMatchObject({ stdout: '', stderr: expect.stringContaining('The topic is a read-only mirror') })
  expect(own).toEqual(['fail-1 1'])
  await gregor(east, 'groups delete old')
  await until('the group is gone', async () => !(await hasGroup('old')))
})

test('a group also goes if the link has first seen it without state, as in the middle of its deletion', async () => {
  const hasState = async (): Promise<boolean> =>
    /"startOffset":\d/.test(JSON.stringify((await callOperation(west, 'groups describe', { group: 'spare' })).json))
  await gregor(east, 'queue setup jobs --group spare')
  await until('the state has arrived', hasState)
  await gregor(east, 'groups delete-offsets spare --topic jobs')
  await until('the state is gone', async () => !(await hasState()))
  await pause(2500)
  expect(await hasGroup('spare')).toBe(true)
  await gregor(east, 'groups delete spare')
  await until('the group is gone', async () => !(await hasGroup('spare')))
})

test('a queue moves topic by topic and back, and no finished message runs again', async () => {
  await gregor(east, 'queue setup early --partitions 1 --group jobs')
  expect(await work(east, 'jobs', '--count 4')).toEqual(['fail-1 1', 'a 1', 'bad 1', 'b 1'])
  await gregor(east, 'queue redrive jobs --execute')
  await until('the mirror exists', async () => (await gregor(west, 'topics list')).includes('early'))
  await gregor(west, 'link promote dr early')
  // The group has a member in this cluster while the link copies its state in the other topic.
  const moved = work(west, 'early --group jobs', '--count 1')
  await until('the worker has joined', async () => /^jobs .*stable/im.test(await gregor(west, 'groups list')))
  await gregor(east, 'queue send jobs c')
  expect(await work(east, 'jobs', '--count 2')).toEqual(['bad 1', 'c 1'])
  await gregor(west, 'link promote dr')
  await gregor(west, 'queue send early last')
  expect(await moved).toEqual(['last 1'])

  await gregor(west, 'queue send jobs fail-2 d')
  expect(await work(west, 'jobs', '--count 3')).toEqual(['fail-1 2', 'fail-2 1', 'd 1'])
  const dead = await gregor(west, 'queue dead jobs')
  expect(dead.match(/^jobs-0@\d+/gm)).toEqual(['jobs-0@4', 'jobs-0@0'])

  await gregor(east, `link reverse dr --source ${west.bootstrap}`)
  await gregor(east, 'link promote dr')
  expect(await work(east, 'jobs', '--until-idle 2s')).toEqual(['fail-2 2'])
}, 120_000)

test('a promotion names the workers at the source, and a dead letter waits until its topic has changed sides', async () => {
  await gregor(east, 'queue setup late --partitions 1')
  await gregor(west, `link reverse dr --source ${east.bootstrap}`)
  await until('the mirrors exist', async () => (await gregor(west, 'topics list')).includes('dlq.late'))
  const idle = work(east, 'late', '--until-idle 15s')
  await until('the worker has joined', async () => /^late .*stable/im.test(await gregor(east, 'groups list')))
  const { stdout, stderr } = await runOk(program, ['link', 'promote', 'dr', 'late', '-b', west.bootstrap])
  expect(stdout + stderr).toContain('share groups still have workers at the source: late')
  await gregor(west, 'queue send late bad')
  expect(await work(west, 'late', '--count 1')).toEqual(['bad 1'])
  await gregor(west, 'link promote dr')
  await until('the dead letter is written', async () => (await gregor(west, 'queue dead late')).includes('late-0@0'))
  expect(await idle).toEqual([])
}, 120_000)
