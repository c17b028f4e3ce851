import { describe, expect, test } from '@jest/globals'
import { BufferPool } from '@gregor/base'
import type { Dispatcher, PreparedRequest, RequestOrigin, ResponseFrame } from '../../src/requests/dispatcher.ts'
import { createBrokerMemory } from '../../src/memory/broker-memory.ts'
import { ConnectionMemory } from '../../src/memory/connection-memory.ts'
import { CloseConnection } from '../../src/requests/request-context.ts'
import { RequestPipeline } from '../../src/requests/request-pipeline.ts'
import { ManualTime } from '../../../../../test/support/manual-time.ts'

/**
 * A pipeline in which each request is represented by a word. A `p…` request may be pipelined, a `q…` request has no
 * response, and an `x…` request closes the connection. The test completes requests explicitly. `events` lists what
 * happened.
 */
class Story {
  readonly events: string[] = []
  readonly time = new ManualTime()
  readonly pipeline: RequestPipeline
  readonly shares = createBrokerMemory({ requests: 1000, answers: 1000 })
  readonly memory = new ConnectionMemory(this.shares)
  private readonly answers = new Map<string, (error?: Error) => void>()
  private origin: RequestOrigin | undefined

  constructor(options: { readonly requestsMax?: number; readonly bytesMax?: number } = {}) {
    const dispatcher: Pick<Dispatcher, 'prepare'> = { prepare: (frame, origin) => this.prepare(String(frame), origin) }
    this.pipeline = new RequestPipeline({
      dispatcher,
      connection: { id: 1, listener: 'PLAINTEXT', remoteAddress: '::1', remotePort: 1, principal: 'User:ANONYMOUS' },
      memory: this.memory,
      requestsMax: options.requestsMax ?? 10,
      bytesMax: options.bytesMax ?? 1000,
      clock: this.time,
      scheduler: this.time,
      effects: {
        send: (response) => this.events.push(`sent ${Buffer.concat(response).toString()}`),
        close: (why) => this.events.push(`closed: ${why}`),
        ready: () => this.events.push('ready')
      }
    })
  }

  take(...words: readonly string[]): this {
    for (const word of words) this.pipeline.take(Buffer.from(word))
    return this
  }

  async answer(word: string, error?: Error): Promise<void> {
    this.answers.get(word)!(error)
    await new Promise(setImmediate)
  }

  /** Simulates a throttled response to the last request. */
  pause(delayMs: number): this {
    this.origin!.pause!(delayMs)
    return this
  }

  private prepare(word: string, origin: RequestOrigin): PreparedRequest {
    this.origin = origin
    return { pipelined: word.startsWith('p'), hasThrown: word.endsWith('thrown'), run: () => this.run(word) }
  }

  private run(word: string): Promise<ResponseFrame> {
    this.events.push(`started ${word}`)
    if (word.startsWith('x')) throw new CloseConnection(word)
    return new Promise((resolve, reject) => {
      const release = this.origin!.onGone(() => this.events.push(`${word} told of the end`))
      this.answers.set(word, (error) => {
        release()
        if (error === undefined) resolve(word.startsWith('q') ? undefined : [Buffer.from(word)])
        else reject(error)
      })
    })
  }
}

describe('the pooled buffer of a request', () => {
  function storyWith(word: string): { readonly story: Story; readonly pool: BufferPool } {
    const [story, pool] = [new Story(), new BufferPool()]
    story.pipeline.take(Buffer.from(word), 0, pool.take(4096))
    return { story, pool }
  }

  test('is reused once a pipelined request has completed', async () => {
    const { story, pool } = storyWith('p1')
    expect(pool.idleBytes).toBe(0)
    await story.answer('p1')
    expect(pool.idleBytes).toBe(4096)
  })

  test.each([
    ['a request that is not pipelined', 'a'],
    ['a request whose handler has thrown', 'p-thrown']
  ])('is never reused after %s', async (_, word) => {
    const { story, pool } = storyWith(word)
    await story.answer(word)
    expect(pool.idleBytes).toBe(0)
  })

  test('is not reused if the connection closes before the request has completed', () => {
    const { story, pool } = storyWith('p1')
    story.pipeline.abort()
    expect(pool.idleBytes).toBe(0)
  })
})

describe('order', () => {
  test('requests run one at a time', async () => {
    const story = new Story().take('a', 'b')
    expect(story.pipeline.takes).toBe(false)
    await story.answer('a')
    await story.answer('b')
    expect(story.events).toEqual(['started a', 'sent a', 'started b', 'sent b', 'ready'])
  })

  test('pipelined requests overlap, but their responses stay in order', async () => {
    const story = new Story().take('p1', 'p2', 'p3')
    await story.answer('p3')
    await story.answer('p1')
    await story.answer('p2')
    expect(story.events).toEqual([
      'started p1',
      'started p2',
      'started p3',
      'sent p1',
      'ready',
      'sent p2',
      'sent p3',
      'ready'
    ])
  })

  test('pipelined and non-pipelined requests wait for each other', async () => {
    const story = new Story().take('p1', 'p2', 'a')
    expect(story.pipeline.takes).toBe(false)
    await story.answer('p2')
    await story.answer('p1')
    expect(story.pipeline.takes).toBe(false)
    await story.answer('a')
    expect(story.events).toEqual(['started p1', 'started p2', 'sent p1', 'sent p2', 'started a', 'sent a', 'ready'])
  })

  test('responses stay in order even if one of the requests has no response', async () => {
    const story = new Story().take('q', 'a')
    await story.answer('q')
    await story.answer('a')
    expect(story.events).toEqual(['started q', 'started a', 'sent a', 'ready'])
  })
})

describe('limits', () => {
  test('the number of in-flight requests is limited', async () => {
    const story = new Story({ requestsMax: 2 }).take('p1', 'p2')
    expect(story.pipeline.takes).toBe(false)
    await story.answer('p1')
    expect(story.pipeline.takes).toBe(true)
  })

  test('the total size of in-flight requests is limited', async () => {
    const story = new Story({ bytesMax: 10 }).take('p long', 'p longer')
    expect(story.pipeline.takes).toBe(false)
    await story.answer('p long')
    expect(story.pipeline.takes).toBe(true)
  })
})

describe('closing', () => {
  test('the connection is closed only after earlier requests have completed', async () => {
    const story = new Story().take('p1', 'x')
    await story.answer('p1')
    expect(story.events).toEqual(['started p1', 'sent p1', 'started x', 'closed: x'])
  })

  test('a request that fails closes the connection', async () => {
    const story = new Story().take('a')
    await story.answer('a', new Error('no handler foresaw this'))
    expect(story.events).toEqual(['started a', 'closed: sent a request that failed: Error: no handler foresaw this'])
  })

  test('on close, in-flight requests are notified once and nothing more is sent', async () => {
    const story = new Story().take('p1', 'p2', 'b')
    await story.answer('p2')
    story.pipeline.abort()
    story.pipeline.abort()
    await story.answer('p1')
    expect(story.pipeline.takes).toBe(false)
    expect(story.events).toEqual(['started p1', 'started p2', 'p1 told of the end'])
  })
})

test("a request's memory is held until all earlier responses are sent or the connection closes", async () => {
  const story = new Story()
  for (const word of ['p1', 'p2', 'p3']) {
    expect(story.memory.tryRequest(100)).toBe(true)
    story.pipeline.take(Buffer.from(word), 100)
  }
  await story.answer('p2')
  expect(story.shares.requests.usedBytes).toBe(300)
  await story.answer('p1')
  expect(story.shares.requests.usedBytes).toBe(100)
  story.pipeline.abort()
  story.memory.close()
  await story.answer('p3')
  expect(story.shares.requests.usedBytes).toBe(0)
})

describe('a pause', () => {
  test('lets in-flight requests complete, but blocks new requests', async () => {
    const story = new Story().take('p1', 'p2', 'a').pause(100)
    await story.answer('p1')
    await story.answer('p2')
    expect(story.events).toEqual(['started p1', 'started p2', 'sent p1', 'sent p2'])
    story.time.advance(99)
    expect(story.pipeline.takes).toBe(false)
    expect(story.events).toHaveLength(4)
    story.time.advance(1)
    expect(story.events.slice(4)).toEqual(['started a'])
    await story.answer('a')
    expect(story.events.slice(5)).toEqual(['sent a', 'ready'])
  })

  test('lasts for the longest of the requested durations', async () => {
    const story = new Story().take('p').pause(100).pause(50)
    await story.answer('p')
    story.time.advance(50)
    expect(story.pipeline.takes).toBe(false)
    story.pause(100)
    story.time.advance(50)
    expect(story.pipeline.takes).toBe(false)
    story.time.advance(50)
    expect(story.pipeline.takes).toBe(true)
    expect(story.events).toEqual(['started p', 'sent p', 'ready'])
  })

  test('ends early when the broker stops or the connection closes', async () => {
    const story = new Story().take('p', 'a').pause(100)
    await story.answer('p')
    story.pipeline.resume()
    expect(story.events).toEqual(['started p', 'sent p', 'started a'])
    story.pause(100).pipeline.abort()
    expect(story.time.timerCount).toBe(0)
  })
})
