import { pause } from '@gregor/base'
import { describe, expect, test } from '@jest/globals'
import { ManualTime } from '../../../../../../test/support/manual-time.ts'
import type { Delivery, Outcome } from '../../../../../clients/client/src/share/deliveries.ts'
import type { Ending } from '../../../src/commands/queue/program.ts'
import { Worker, type WorkerOptions, type WorkerParts } from '../../../src/commands/queue/worker.ts'

interface Message {
  readonly ms: number
  readonly ending?: Ending
  readonly key?: string
}

const lockMs = 3000
const exit = (status: number): Ending => ({ kind: 'exit', status })

/** Creates a worker on a queue that delivers each message once. Only `pass` advances the clock. */
function working(messages: readonly Message[], options: Partial<WorkerOptions> = {}, allowsRenewals = true) {
  const time = new ManualTime()
  const stop = new AbortController()
  const queue = {
    taken: 0,
    said: [] as string[],
    remarks: [] as string[],
    seesAll: true,
    isEmpty: false,
    failure: undefined as Error | undefined,
    outcomeOf: (): Outcome => ({ status: 'done', lockMs }),
    end: undefined as string | undefined
  }
  const parts: WorkerParts = {
    group: 'mail',
    topics: ['mail'],
    priority: [],
    ordersByKey: true,
    allowsRenewals,
    consumer: {
      get seesAll() {
        return queue.seesAll
      },
      async take({ recordsMax, waitMs }) {
        if (queue.taken === messages.length) await pause(time, waitMs)
        if (queue.failure !== undefined) throw queue.failure
        return messages.slice(queue.taken, queue.taken + recordsMax).map(({ key }) => delivery(queue.taken++, key))
      },
      async acknowledge(lock, verdict) {
        queue.said.push(`${verdict} ${lock}`)
        return queue.outcomeOf()
      }
    },
    program: {
      name: 'work.sh',
      async run({ variables }) {
        const { ms, ending = exit(0) } = messages[Number(variables['GREGOR_OFFSET'])]!
        await pause(time, ms)
        return ending
      }
    },
    isEmpty: async () => queue.isEmpty
  }
  const session = {
    clock: time,
    pause: (delayMs: number, until = stop.signal) => pause(time, delayMs, until),
    remark: (line: string) => void queue.remarks.push(line),
    stopping: stop.signal
  }
  const worker = new Worker(session, parts, { concurrency: 1, ...options })
  worker.run().then(
    () => (queue.end = 'ended'),
    (error: Error) => (queue.end = error.message)
  )
  const pass = async (ms: number): Promise<void> => {
    for (let passedMs = 0; passedMs <= ms; passedMs += 100) {
      if (passedMs > 0) time.advance(100)
      await new Promise((resolve) => setImmediate(resolve))
    }
  }
  return { worker, queue, stop, pass }
}

const delivery = (offset: number, key?: string): Delivery => ({
  topic: 'mail',
  partition: 0,
  offset,
  timestamp: 0,
  key: key === undefined ? null : Buffer.from(key),
  value: null,
  headers: [],
  deliveryCount: 1,
  lock: offset,
  lockMs,
  topicId: 'id',
  unpackedBytes: 0
})

describe('Worker', () => {
  test('says so if a command runs without the key of its message', async () => {
    const { queue, pass } = working([{ ms: 100, key: 'k'.repeat(40_000) }], { count: 1, quiet: true })
    await pass(200)
    expect(queue.remarks).toEqual(['mail-0@0, try 1: runs without its key, because the limit for variables is 32 KiB'])
  })

  test('processes messages sequentially if they share a key, even if the broker delivers them together', async () => {
    const messages = [
      { ms: 500, key: 'a' },
      { ms: 100, key: 'a' },
      { ms: 200, key: 'b' }
    ]
    const { queue, pass } = working(messages, { concurrency: 3, count: 3 })
    await pass(700)
    expect(queue.said).toEqual(['accept 2', 'accept 0', 'accept 1'])
  })

  test('accepts a message on exit status 0, rejects it on 65, and releases it otherwise', async () => {
    const endings: Ending[] = [
      exit(0),
      exit(65),
      exit(1),
      { kind: 'signal', signal: 'SIGSEGV' },
      { kind: 'time-limit' }
    ]
    const { worker, queue, pass } = working(
      endings.map((ending) => ({ ms: 100, ending })),
      { count: 5 }
    )
    await pass(500)
    expect(queue.said).toEqual(['accept 0', 'reject 1', 'release 2', 'release 3', 'release 4'])
    expect(queue.remarks[3]).toBe('mail-0@3, try 1: released after 100 ms (ended by SIGSEGV)')
    expect(worker.tally).toEqual({ accepted: 1, rejected: 1, released: 3, unconfirmed: 0 })
    expect(queue.end).toBe('ended')
  })

  test('acquires only messages that it can start on, and does not let a slow message block the others', async () => {
    const { queue, pass } = working([{ ms: 900 }, ...Array.from({ length: 9 }, () => ({ ms: 200 }))], {
      concurrency: 2,
      count: 4
    })
    await pass(100)
    expect(queue.taken).toBe(2)
    await pass(1000)
    expect(queue).toMatchObject({ taken: 4, said: ['accept 1', 'accept 2', 'accept 3', 'accept 0'], end: 'ended' })
  })

  test('lets its running commands finish when it is stopped, and keeps renewing their locks', async () => {
    const { queue, stop, pass } = working([{ ms: 3500 }, { ms: 100 }])
    await pass(500)
    stop.abort()
    await pass(2900)
    expect(queue.end).toBeUndefined()
    await pass(100)
    expect(queue).toMatchObject({ taken: 1, said: ['renew 0', 'renew 0', 'renew 0', 'accept 0'], end: 'ended' })
  })

  test('keeps trying to renew if renewals are disabled, so that it can reclaim its lock from a new leader', async () => {
    const { queue, pass } = working([{ ms: 3500 }], { quiet: true }, false)
    queue.outcomeOf = () => ({ status: 'lost', why: 'renewals are disabled' })
    await pass(3400)
    expect(queue.said).toEqual(['renew 0', 'renew 0', 'renew 0'])
    expect(queue.remarks).toEqual([expect.stringContaining('its lock was not renewed')])
  })

  test('reports a lost lock, and does not count the message as completed', async () => {
    const { worker, queue, pass } = working([{ ms: 3500 }], { quiet: true })
    queue.outcomeOf = () => ({ status: 'lost', why: 'the leader has changed' })
    await pass(3500)
    expect(queue.said).toEqual(['renew 0', 'accept 0'])
    expect(queue.remarks).toEqual([
      expect.stringContaining('its lock was not renewed'),
      'mail-0@0, try 1: ended after 3.5 s, but could not be accepted and may be delivered again: the leader has changed'
    ])
    expect(worker.tally).toMatchObject({ accepted: 0, unconfirmed: 1 })
  })

  test.each<Ending>([{ kind: 'not-started', why: 'spawn EAGAIN' }, exit(127), exit(126)])(
    'exits immediately if its command cannot be run: %j',
    async (ending) => {
      const { queue, pass } = working([
        { ms: 100, ending },
        { ms: 100, ending }
      ])
      await pass(500)
      expect(queue).toMatchObject({
        taken: 1,
        said: [ending.kind === 'not-started' ? 'return 0' : 'release 0'],
        end: expect.stringContaining('work.sh could not be run')
      })
    }
  )

  test('keeps running after exit status 127 if the command has run before', async () => {
    const { queue, pass } = working([{ ms: 100 }, { ms: 100, ending: exit(127) }, { ms: 100 }])
    await pass(500)
    expect(queue).toMatchObject({ said: ['accept 0', 'release 1', 'accept 2'], end: undefined })
  })

  test('acknowledges the messages that it is still processing before it exits with an error', async () => {
    const { queue, pass } = working([{ ms: 900 }], { concurrency: 2 })
    await pass(100)
    queue.failure = new Error('no right')
    await pass(900)
    expect(queue).toMatchObject({ said: ['accept 0'], end: 'no right' })
  })

  test('measures idle time from the end of its last message, excluding periods when its partitions are unreachable', async () => {
    const { queue, pass } = working([{ ms: 2000 }], { untilIdle: 1000, concurrency: 2 })
    await pass(2600)
    queue.seesAll = false
    await pass(3000)
    expect(queue.end).toBeUndefined()
    queue.seesAll = true
    await pass(1600)
    expect(queue.end).toBe('ended')
  })

  test('keeps waiting until the queue is empty, even if no message arrives for a long time', async () => {
    const { queue, pass } = working([], { untilEmpty: true })
    await pass(3000)
    expect(queue.end).toBeUndefined()
    queue.isEmpty = true
    await pass(500)
    expect(queue.end).toBe('ended')
  })
})
