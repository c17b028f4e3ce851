import { describe, expect, test } from '@jest/globals'
import { noMetrics, type Counter, type Metrics } from '@gregor/base'
import { decodeResponse, encodeRequest, ErrorCode, ProtocolError } from '@gregor/protocol'
import { ApiVersionsApi } from '@gregor/protocol/messages/api-versions'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { HeartbeatApi } from '@gregor/protocol/messages/heartbeat'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import { Dispatcher } from '../../src/requests/dispatcher.ts'
import { LogLimiter } from '../../src/network/log-limiter.ts'
import { RequestMetrics } from '../../src/requests/request-metrics.ts'
import { ApiRegistry, type ServedApi } from '../../src/requests/api-registry.ts'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import { RecordingLogger } from '../support/recording-logger.ts'
import { served } from '../support/served.ts'

const apiVersions = served(ApiVersionsApi, {
  handle: () => ({ errorCode: 0, apiKeys: [] })
})

/** Keeps a count for each name and set of labels. */
class CountingMetrics {
  readonly counts = new Map<string, number>()
  readonly port: Metrics = {
    ...noMetrics,
    counter: ({ name }, labels = {}): Counter => ({
      inc: (by = 1) => {
        const series = `${name} ${Object.values(labels).join(' ')}`
        this.counts.set(series, (this.counts.get(series) ?? 0) + by)
      }
    })
  }
}

function dispatcherOf(...apis: readonly ServedApi[]) {
  const time = new ManualTime()
  const logger = new RecordingLogger()
  const metrics = new CountingMetrics()
  const dispatcher = new Dispatcher({
    registry: new ApiRegistry([apiVersions, ...apis]),
    metrics: new RequestMetrics(metrics.port),
    log: new LogLimiter(logger, time),
    clock: time,
    scheduler: time
  })
  const connection = { id: 1, listener: 'PLAINTEXT', remoteAddress: '::1', remotePort: 1, principal: 'User:ANONYMOUS' }
  const run = async (frame: Buffer): Promise<Buffer | undefined> => {
    const response = await dispatcher.prepare(frame.subarray(4), { connection, onGone: () => () => {} }).run()
    return response && Buffer.concat(response).subarray(4)
  }
  const prepare = (frame: Buffer) => dispatcher.prepare(frame.subarray(4), { connection, onGone: () => () => {} })
  return { run, prepare, logger, counts: metrics.counts }
}

const heartbeat = Buffer.concat(
  encodeRequest(HeartbeatApi, {
    correlationId: 1,
    clientId: null,
    version: 4,
    message: { groupId: 'g', generationId: 1, memberId: 'm' }
  })
)

const createTopics = Buffer.concat(
  encodeRequest(CreateTopicsApi, {
    correlationId: 1,
    clientId: 'a',
    version: 7,
    message: { topics: [{ name: 't', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }] }
  })
)

const failing = (error: Error, now: boolean): ServedApi =>
  served(HeartbeatApi, {
    handle: () => {
      if (now) throw error
      return Promise.reject(error)
    }
  })

const failingWithResponse = (error: Error): ServedApi =>
  served(CreateTopicsApi, {
    handle: () => {
      throw error
    },
    failed: (failure, { topics }) => ({
      topics: topics.map(({ name }) => ({ name, topicId: 'AAAAAAAAAAAAAAAAAAAAAA', ...failure, configs: null }))
    }),
    errorCodes: ({ topics }) => topics.map(({ errorCode }) => errorCode)
  })

describe('a handler that throws', () => {
  test.each([true, false])(
    'causes the connection to close if the API has no error response (synchronously: %s)',
    async (now) => {
      const { run, logger } = dispatcherOf(failing(new Error('out of luck'), now))
      await expect(run(heartbeat)).rejects.toThrow(/Heartbeat, which failed: out of luck/)
      expect(logger.lines).toEqual(['A request failed'])
    }
  )

  test('results in UNKNOWN_SERVER_ERROR without internal details', async () => {
    const { run, counts } = dispatcherOf(failingWithResponse(new Error('secret path')))
    const { message } = decodeResponse(CreateTopicsApi, (await run(createTopics))!, 7)
    expect(message.topics[0]).toMatchObject({ name: 't', errorCode: ErrorCode.UNKNOWN_SERVER_ERROR })
    expect(message.topics[0]!.errorMessage).not.toContain('secret')
    expect(counts.get('kafka_network_requestmetrics_errors_total CreateTopics UNKNOWN_SERVER_ERROR')).toBe(1)
  })

  test('results in the matching error code if it throws a ProtocolError', async () => {
    const { run } = dispatcherOf(failingWithResponse(new ProtocolError(ErrorCode.REQUEST_TIMED_OUT, 'too slow')))
    const { message } = decodeResponse(CreateTopicsApi, (await run(createTopics))!, 7)
    expect(message.topics[0]).toMatchObject({ errorCode: ErrorCode.REQUEST_TIMED_OUT, errorMessage: 'too slow' })
  })
})

describe('a response that cannot be encoded in its version', () => {
  test('is logged and immediately replaced by UNKNOWN_SERVER_ERROR in the same version', async () => {
    const handle = () => ({ errorCode: 99_999 })
    const broken = served(HeartbeatApi, { handle, failed: (failure) => failure })
    const { run, logger, counts } = dispatcherOf(broken)
    const { message } = decodeResponse(HeartbeatApi, (await run(heartbeat))!, 4)
    expect(message.errorCode).toBe(ErrorCode.UNKNOWN_SERVER_ERROR)
    expect(logger.lines).toEqual(['A response cannot be encoded'])
    expect([...counts.keys()]).toContain('kafka_network_requestmetrics_errors_total Heartbeat UNKNOWN_SERVER_ERROR')
  })

  test('closes the connection if the error response cannot be encoded either', async () => {
    const handle = () => ({ errorCode: 99_999 })
    const { run, logger } = dispatcherOf(served(HeartbeatApi, { handle, failed: handle }))
    await expect(run(heartbeat)).rejects.toThrow(/Heartbeat, which failed/)
    expect(logger.lines[0]).toBe('A response cannot be encoded')
  })
})

test('requests and errors are counted', async () => {
  const { run, counts } = dispatcherOf(
    served(HeartbeatApi, {
      handle: () => ({ errorCode: ErrorCode.REBALANCE_IN_PROGRESS })
    })
  )
  await run(heartbeat)
  await run(heartbeat)
  expect([...counts]).toEqual([
    ['kafka_network_requestmetrics_requests_total Heartbeat 4', 2],
    ['kafka_network_requestmetrics_errors_total Heartbeat REBALANCE_IN_PROGRESS', 2]
  ])
})

describe('the API registry', () => {
  test('rejects a duplicate API key', () => {
    expect(() => new ApiRegistry([apiVersions, apiVersions])).toThrow(/the same API key/)
  })
})

test('simultaneous requests from many clients are time-sliced, but requests that carry records skip the queue', async () => {
  const handled: string[] = []
  const { run } = dispatcherOf(
    served(HeartbeatApi, {
      handle: () => {
        handled.push('heartbeat')
        return { errorCode: 0 }
      }
    }),
    served(ProduceApi, {
      handle: () => {
        handled.push('records')
        return { responses: [] }
      }
    })
  )
  const message = { transactionalId: null, acks: -1, timeoutMs: 1, topicData: [] }
  const produce = Buffer.concat(encodeRequest(ProduceApi, { correlationId: 1, clientId: 'a', version: 9, message }))
  const beats = Array.from({ length: 100 }, () => run(heartbeat))
  await run(produce)
  expect(handled.length).toBeLessThan(50)
  expect(handled.at(-1)).toBe('records')
  const responses = await Promise.all(beats)
  expect(responses.map((answer) => decodeResponse(HeartbeatApi, answer!, 4).message.errorCode)).toEqual(
    beats.map(() => 0)
  )
  expect(handled).toHaveLength(101)
})

test.each([true, false])('hasThrown is set on a request if its handler throws (synchronously: %s)', async (now) => {
  const request = dispatcherOf(failing(new Error('a bug'), now)).prepare(heartbeat)
  expect(request.hasThrown).toBe(false)
  await expect(async () => request.run()).rejects.toThrow('a bug')
  expect(request.hasThrown).toBe(true)
})
