import { setImmediate as turn } from 'node:timers/promises'
import { beforeEach, expect, test } from '@jest/globals'
import { silentLogger } from '@gregor/base'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import type { ProcessEnd } from '../../src/dev/io/broker-process.ts'
import type { HostConfig, ProcessConfig } from '../../src/host/host-config.ts'
import type { HostProcess } from '../../src/host/io/start-process.ts'
import { Supervisor } from '../../src/host/supervisor.ts'

/** A process that the test controls. It exits when it is asked to stop. */
class FakeProcess implements HostProcess {
  readonly handOver = (): boolean => false
  readonly pid = 1
  running = true
  serve!: () => void
  end!: (how: ProcessEnd) => void
  readonly ready = new Promise<void>((resolve) => (this.serve = resolve))
  readonly ended = new Promise<ProcessEnd>((resolve) => (this.end = resolve))
  readonly #name: string

  constructor(name: string) {
    this.#name = name
    events.push(`${name} starts`)
  }

  signal(): void {
    events.push(`${this.#name} stops`)
    this.end({ code: 0, signal: null })
  }

  ask = () => Promise.resolve({ status: isInSync ? 200 : 503, text: 'not in sync: orders-0\n' })
}

const failure: ProcessEnd = { code: 1, signal: null }
let events: string[]
let isInSync: boolean
let time: ManualTime
/** The most recent process for each broker, keyed by broker id. */
let processes: Map<number, FakeProcess>
let supervisor: Supervisor

/** `file` distinguishes versions of the config. */
const hostOf = (ids: readonly number[], file = ''): HostConfig =>
  ({ processes: ids.map((nodeId) => ({ config: { nodeId }, properties: [{ value: file }] })) }) as never

beforeEach(() => {
  events = []
  isInSync = true
  time = new ManualTime()
  processes = new Map()
  const startProcess = ({ config, properties }: ProcessConfig): FakeProcess => {
    const started = new FakeProcess(`${config.nodeId}${properties[0]!.value}`)
    processes.set(config.nodeId, started)
    return started
  }
  const ports = { startProcess, clock: time, scheduler: time, logger: silentLogger }
  supervisor = new Supervisor(ports, () => events.push('hopeless'))
})

/** Waits until all activity has stopped, and returns the events since the previous call. */
async function seen(): Promise<string[]> {
  for (let turns = 0; turns < 5; turns++) await turn()
  return events.splice(0)
}

async function started(...ids: readonly number[]): Promise<void> {
  const serving = supervisor.start(hostOf(ids))
  for (const each of processes.values()) each.serve()
  expect(await serving).toBe(true)
  events = []
}

test('only the broker that exited is restarted, with a growing delay', async () => {
  await started(1, 2)
  for (const backoffMs of [1000, 2000]) {
    processes.get(2)!.end({ code: null, signal: 'SIGKILL' })
    expect(await seen()).toEqual([])
    time.advance(backoffMs - 1)
    expect(await seen()).toEqual([])
    time.advance(1)
    expect(await seen()).toEqual(['2 starts'])
  }
})

test('the host returns its metrics within the scrape timeout even if a process is unresponsive', async () => {
  await started(1, 2)
  processes.get(2)!.ask = () => new Promise(() => {})
  const responses = Promise.all(supervisor.brokers.map((broker) => broker.ask('/metrics')))
  await seen()
  time.advance(9_000)
  expect(await responses).toMatchObject([{ status: 200 }, { status: 503 }])
  expect(time.timerCount).toBe(0)
})

test('a failed first start is not retried', async () => {
  const serving = supervisor.start(hostOf([1, 2]))
  processes.get(2)!.end(failure)
  processes.get(1)!.serve()
  expect(await serving).toBe(false)
  expect(await seen()).toEqual(['1 starts', '2 starts', 'hopeless'])
  expect(time.timerCount).toBe(0)
})

test('the host stops the first broker last, because that broker may lead the quorum', async () => {
  await started(1, 2, 3)
  processes.get(3)!.end(failure)
  await seen()
  await supervisor.stop()
  expect(await seen()).toEqual(['2 stops', '1 stops'])
  time.advance(60_000)
  expect(await seen()).toEqual([])
})

test("a rolling restart waits until each broker's replicas are in sync before it restarts the next broker", async () => {
  await started(1, 2)
  isInSync = false
  const changed = supervisor.change(hostOf([1, 2, 3], '+'))
  expect(await seen()).toEqual(['2 stops', '2+ starts'])
  processes.get(2)!.serve()
  expect(await seen()).toEqual([])
  isInSync = true
  time.advance(1000)
  expect(await seen()).toEqual(['3+ starts'])
  processes.get(3)!.serve()
  expect(await seen()).toEqual(['1 stops', '1+ starts'])
  processes.get(1)!.serve()
  expect(await changed).toBe(true)
  expect(supervisor.brokers.map(({ id }) => id)).toEqual([1, 2, 3])
})

test('brokers that are removed from the config stop permanently', async () => {
  await started(1, 2, 3)
  const changed = supervisor.change(hostOf([1]))
  expect(await seen()).toEqual(['2 stops', '3 stops', '1 stops', '1 starts'])
  processes.get(1)!.serve()
  expect(await changed).toBe(true)
})

test.each([
  ['an existing broker keeps its old config', [1, 2], ['2 stops', '2+ starts', '2 starts']],
  ['a new broker is not added', [1, 2, 3], ['2 stops', '2+ starts', '3+ starts']]
])('if a broker fails with the new config, %s, and the other brokers are not restarted', async (_, ids, expected) => {
  await started(1, 2)
  const changed = supervisor.change(hostOf(ids, '+'))
  const happened = await seen()
  if (ids.length === 3) {
    processes.get(2)!.serve()
    happened.push(...(await seen()))
  }
  processes.get(ids.length)!.end(failure)
  happened.push(...(await seen()))
  for (const each of processes.values()) each.serve()
  expect(await changed).toBe(false)
  expect(happened).toEqual(expected)
  expect(supervisor.brokers.map(({ id }) => id)).toEqual([1, 2])
  expect(time.timerCount).toBe(0)
})

test('stopping the host during a rolling restart leaves no process running', async () => {
  await started(1, 2)
  const changed = supervisor.change(hostOf([1, 2], '+'))
  await seen()
  await supervisor.stop()
  expect(await changed).toBe(false)
  expect(await seen()).toEqual(['2+ stops', '1 stops'])
})
