import { setImmediate as nextTurn } from 'node:timers/promises'
import type { Child, ChildAccess } from '@gregor/runtime/children'
import { expect, test } from '@jest/globals'
import { noMetrics } from '@gregor/base'
import type { HttpNode } from '@gregor/http'
import { ManualTime } from '../../../../test/support/manual-time.ts'
import { Definitions } from '../src/core/definitions.ts'
import { Runner, type RunnerStore } from '../src/runner/runner.ts'
import { storedJob } from './support/jobs.ts'

/** A process that runs until it is killed. It responds to pings unless it is frozen. */
class FakeChild implements Child {
  readonly residentBytes = 1
  isAlive = true
  isFrozen = false
  fail: (error: Error) => void = () => {}
  #finish: () => void = () => {}
  report: () => unknown = () => {}

  grant({ handlers }: ChildAccess): void {
    this.report = () => handlers!['report']!({ task: 0, phase: 'running', details: {} } as never)
  }

  call(method: string): Promise<void> {
    return new Promise((resolve, reject) => {
      if (method === 'run') [this.#finish, this.fail] = [resolve, reject]
      else if (!this.isFrozen) resolve(method === 'stop' ? this.#finish() : undefined)
    })
  }

  async kill(): Promise<void> {
    this.isAlive = false
  }
}

async function broker() {
  const time = new ManualTime()
  const world = {
    leaders: [1],
    isIsolated: false,
    canRead: true,
    children: [] as FakeChild[],
    fenced: 0,
    links: [] as object[]
  }
  const known = new Definitions()
  known.jobs.set('a', storedJob('a'))
  const store: RunnerStore = {
    known,
    leaders: world.leaders,
    onCaughtUp: undefined,
    async current() {
      if (!world.canRead) throw new Error('it has no leader')
      await Promise.resolve()
      store.onCaughtUp?.()
      return known
    }
  }
  const node = {
    nodeId: 1,
    clock: time,
    scheduler: time,
    metrics: noMetrics,
    logger: { info: () => {}, warn: () => {} },
    config: { values: { 'gregor.jobs.memory.max.bytes': 1 << 30 } },
    metadata: {
      onDelta: () => {},
      image: { topics: new Map(), topicByName: () => undefined, links: { values: () => world.links } }
    },
    actForJob: () => ({})
  } as unknown as HttpNode
  const runner = new Runner(store, {
    node,
    kinds: { test: async () => ({ entry: new URL('file:///job.js') }) },
    isIsolated: () => world.isIsolated,
    resources: {
      limitErasingDelays: async () => {},
      createStateTopic: async () => {},
      deleteTopic: async () => {},
      fence: async () => void world.fenced++,
      lagOf: async () => null
    },
    directories: { create: async () => '', list: async () => [], remove: async () => {} },
    startChild: () => world.children[world.children.push(new FakeChild()) - 1]!
  })
  const pass = async (durationMs: number): Promise<void> => {
    for (let leftMs = durationMs; leftMs > 0; leftMs -= 250) {
      await nextTurn()
      time.advance(250)
    }
    await nextTurn()
  }
  await pass(250)
  const alive = () => world.children.map(({ isAlive }) => isAlive)
  return { world, known, runner, pass, alive, status: async () => (await runner.statuses(['a']))[0] }
}

test('an isolated broker stops its jobs, and restarts them after reconnecting if it is still the leader', async () => {
  const { world, pass, alive, status } = await broker()
  world.isIsolated = true
  await pass(250)
  expect([alive(), await status()]).toEqual([[false], null])
  world.isIsolated = false
  await pass(250)
  expect(alive()).toEqual([false, true])
})

test('the restart backoff does not exceed the `pauseMsMax` of the error', async () => {
  const { world, pass } = await broker()
  for (let failures = 1; failures <= 8; failures++) {
    world.children.at(-1)!.fail(Object.assign(new Error('The target is down.'), { pauseMsMax: 2000 }))
    await pass(2500)
    expect(world.children).toHaveLength(failures + 1)
  }
})

test('a broker that cannot read the job definitions can stop a job, but does not start one', async () => {
  const { world, pass, alive } = await broker()
  world.canRead = false
  world.leaders[0] = 2
  await pass(250)
  world.leaders[0] = 1
  await pass(1000)
  expect(alive()).toEqual([false])
  world.canRead = true
  await pass(250)
  expect(alive()).toEqual([false, true])
})

test('the previous process must exit before a new revision starts or a pause is confirmed', async () => {
  const { world, known, runner, pass, alive, status } = await broker()
  world.children[0]!.isFrozen = true
  known.jobs.set('a', storedJob('a', { revision: 'second' }))
  await pass(1000)
  known.jobs.set('a', storedJob('a', { revision: 'third', target: 'paused' }))
  const settled = runner.settle('a')
  await pass(1000)
  expect([alive(), world.fenced, (await status())?.state]).toEqual([[true], 0, 'stopping'])
  await pass(4000)
  expect([await settled, alive(), world.fenced, (await status())?.state]).toEqual(['third', [false], 1, 'paused'])
})

test('a failed job is not shown as running again until it has stayed up for a while', async () => {
  const { world, pass, status } = await broker()
  expect((await status())?.state).toBe('starting')
  world.children[0]!.fail(new Error('no permission'))
  await pass(1000)
  world.children[1]!.report()
  expect(await status()).toMatchObject({ state: 'failed', restarts: 1, error: 'no permission' })
  await pass(10_000)
  expect(await status()).toMatchObject({ state: 'running', restarts: 1, error: 'Recovered from: no permission' })
})

test('a process that does not respond for a minute is replaced', async () => {
  const { world, pass, alive, status } = await broker()
  world.children[0]!.report()
  world.children[0]!.isFrozen = true
  await pass(10_000)
  expect((await status())?.state).toBe('unknown')
  await pass(55_000)
  expect([alive(), (await status())?.error]).toEqual([[false, true], "The job's process did not respond for 60 s."])
})

test('a job of an unknown kind fails with an error that says what to do', async () => {
  const { known, pass, status } = await broker()
  known.jobs.set('a', storedJob('a', { revision: 'second', kind: 'constructor' }))
  await pass(500)
  expect((await status())?.error).toBe('Broker 1 cannot run jobs of kind constructor. Upgrade it, or delete the job.')
})

test('a job does not run while a link lists it as a copy', async () => {
  const { world, pass, alive, status } = await broker()
  world.links = [{ name: 'dr', jobs: [{ name: 'a' }] }]
  await pass(1000)
  expect(alive()).toEqual([false])
  expect((await status())?.state).toBe('paused')
  world.links = [{ name: 'dr', jobs: [{ name: 'a', hasMoved: true }] }]
  await pass(1000)
  expect(alive()).toEqual([false, true])
})
