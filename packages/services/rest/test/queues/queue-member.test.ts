import { setImmediate as turn } from 'node:timers/promises'
import { expect, test } from '@jest/globals'
import type { Delivery, Outcome, TakeOptions, Verdict } from '@gregor/client'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import { type Consumer, QueueMember } from '../../src/queues/queue-member.ts'

/** A consumer that lets the test complete each fetch round. */
class ScriptedConsumer implements Consumer {
  obstacle: string | undefined
  holdUp: string | undefined
  locksHeld = 0
  asked: TakeOptions | undefined
  readonly told: string[] = []
  answer = (_deliveries: Delivery[] | Promise<never>): void => {}

  async join(): Promise<void> {}
  async close(): Promise<void> {}

  async maintainLocks(): Promise<void> {
    this.told.push('maintain')
  }

  subscribe(topics: readonly string[]): void {
    this.told.push(`subscribe ${topics.join() || 'nothing'}`)
  }

  take(options: TakeOptions): Promise<Delivery[]> {
    this.asked = options
    return new Promise((resolve) => (this.answer = resolve))
  }

  async acknowledge(lock: number, verdict: Verdict): Promise<Outcome> {
    this.told.push(`${verdict} ${lock}`)
    return { status: 'done', lockMs: 0 }
  }
}

function story({ topics = ['jobs'], priority = [] as string[], keepsEveryLock = false } = {}) {
  const time = new ManualTime()
  const consumer = new ScriptedConsumer()
  const member = new QueueMember({
    node: { clock: time, scheduler: time },
    topics,
    consumer,
    prepare: async () => {},
    priority: () => priority,
    keepsEveryLock: () => keepsEveryLock,
    onIdle: () => consumer.told.push('idle')
  })
  return {
    time,
    consumer,
    member,
    worker: async (recordsMax: number, waitMs = 20_000) => {
      const end = new AbortController()
      const worker = { got: undefined as unknown, leave: () => end.abort() }
      member.take({ recordsMax, endMs: time.nowMs + waitMs, signal: end.signal }).then(
        (deliveries) => (worker.got = deliveries.map(({ lock }) => lock)),
        (error: unknown) => (worker.got = error)
      )
      await turn()
      return worker
    },
    deliver: async (...locks: number[]) => {
      consumer.answer(locks.map((lock) => ({ lock }) as Delivery))
      await turn()
    }
  }
}

test('fetches as many records as the workers need and serves the oldest request first', async () => {
  const { consumer, worker, deliver } = story()
  const workers = [await worker(2), await worker(1), await worker(3)]
  expect(consumer.asked?.recordsMax).toBe(2)
  await deliver()
  expect(consumer.asked?.recordsMax).toBe(6)
  await deliver(1, 2, 3)
  expect(workers.map(({ got }) => got)).toEqual([[1, 2], [3], undefined])
  expect(consumer.asked?.recordsMax).toBe(3)
})

test("gives back a disconnected worker's records unless another worker can take them", async () => {
  const { consumer, worker, deliver } = story()
  const gone = await worker(3)
  const other = await worker(1)
  gone.leave()
  await deliver(1, 2, 3)
  expect([gone.got, other.got]).toEqual([[], [1]])
  expect(consumer.told).toEqual(['return 2', 'return 3'])
})

test("returns an empty response only after a fetch round that included the worker's request", async () => {
  const { time, consumer, worker, deliver } = story()
  const patient = await worker(1, 100)
  const hasty = await worker(1, 0)
  time.advance(200)
  await deliver(1)
  expect([patient.got, hasty.got, consumer.asked?.waitMs]).toEqual([[1], undefined, 0])
  await deliver()
  expect(hasty.got).toEqual([])
})

test('returns an error instead of an empty response while a partition is unavailable, but stays subscribed', async () => {
  const { time, consumer, worker, deliver } = story()
  const waiting = await worker(1, 2000)
  time.advance(1000)
  consumer.obstacle = 'jobs-1: no state'
  await deliver()
  time.advance(4000)
  await deliver()
  expect(waiting.got).toBeUndefined()
  expect(consumer.told).toEqual(['subscribe nothing', 'subscribe jobs'])
  time.advance(1000)
  await deliver()
  expect(waiting.got).toMatchObject({ status: 503, message: expect.stringContaining('jobs-1: no state') })
})

test('returns an error with the reason while a leader withholds records, and does not resubscribe', async () => {
  const { time, consumer, worker, deliver } = story()
  const waiting = await worker(1, 2000)
  time.advance(1000)
  consumer.holdUp = 'jobs-0: too many locks'
  await deliver()
  time.advance(5000)
  await deliver()
  expect(waiting.got).toMatchObject({ status: 503, message: expect.stringContaining('jobs-0: too many locks') })
  expect(consumer.told).toEqual(['subscribe nothing'])
})

test('maintains the locks every 3 s if they survive a leader change', async () => {
  const { time, consumer, worker, deliver } = story({ keepsEveryLock: true })
  await worker(1)
  consumer.locksHeld = 1
  await deliver(1)
  for (let second = 0; second < 7; second++) {
    time.advance(1000)
    await turn()
  }
  expect(consumer.told).toEqual(['subscribe nothing', 'maintain', 'maintain', 'maintain'])
})

test('stays in the group for 5 s once no worker is waiting for a record or holding one', async () => {
  const { time, consumer, member, worker, deliver } = story()
  await worker(1, 60_000)
  time.advance(30_000)
  consumer.locksHeld = 1
  await deliver(1)
  time.advance(30_000)
  await member.acknowledge(1, 'accept')
  consumer.locksHeld = 0
  time.advance(4000)
  expect(consumer.told).toEqual(['subscribe nothing', 'accept 1'])
  time.advance(1000)
  expect([consumer.told.at(-1), time.timerCount]).toEqual(['idle', 0])
})

test('reports a fatal error to all waiting workers', async () => {
  const { consumer, member, worker } = story()
  const workers = [await worker(1), await worker(1)]
  const refusal = new Error('no right')
  consumer.answer(Promise.reject(refusal))
  await turn()
  expect([...workers.map(({ got }) => got), member.hasFailed]).toEqual([refusal, refusal, true])
})

test('does not starve a medium-priority topic when higher-priority and lower-priority topics are busy', async () => {
  const topics = ['urgent', 'normal', 'bulk']
  const { consumer, worker, deliver } = story({ topics, priority: topics })
  const firsts = []
  for (let lock = 0; lock < 30; lock++) {
    await worker(1)
    firsts.push(consumer.asked?.topics?.join())
    await deliver(lock)
  }
  expect(firsts.filter((topic) => topic !== 'urgent')).toEqual(['bulk', 'normal', 'bulk'])
})

test('polls high-priority topics first, except in one round out of ten', async () => {
  const { consumer, worker, deliver } = story({ topics: ['bulk', 'urgent'], priority: ['urgent', 'other'] })
  const firsts = []
  for (let lock = 0; lock < 10; lock++) {
    await worker(1)
    firsts.push(consumer.asked?.topics?.join())
    await deliver(lock)
  }
  expect(firsts).toEqual([...Array<string>(9).fill('urgent'), 'bulk'])
  await worker(1)
  await deliver()
  expect(consumer.asked).toEqual({ recordsMax: 1, bytesMax: 1 << 20, waitMs: 250 })
})
