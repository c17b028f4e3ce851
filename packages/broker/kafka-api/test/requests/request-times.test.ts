import { expect, test } from '@jest/globals'
import { noMetrics, type Metrics } from '@gregor/base'
import { encodeRequest } from '@gregor/protocol'
import { ApiVersionsApi } from '@gregor/protocol/messages/api-versions'
import { HeartbeatApi } from '@gregor/protocol/messages/heartbeat'
import { Dispatcher } from '../../src/requests/dispatcher.ts'
import { LogLimiter } from '../../src/network/log-limiter.ts'
import { RequestMetrics } from '../../src/requests/request-metrics.ts'
import { ApiRegistry } from '../../src/requests/api-registry.ts'
import { createBrokerMemory } from '../../src/memory/broker-memory.ts'
import { ConnectionMemory } from '../../src/memory/connection-memory.ts'
import { RequestPipeline } from '../../src/requests/request-pipeline.ts'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import { RecordingLogger } from '../support/recording-logger.ts'
import { served } from '../support/served.ts'

const connection = { id: 1, listener: 'PLAINTEXT', remoteAddress: '::1', remotePort: 1, principal: 'User:ANONYMOUS' }
const settled = (): Promise<void> => new Promise((resolve) => void setImmediate(resolve))

const heartbeat = Buffer.concat(
  encodeRequest(HeartbeatApi, {
    correlationId: 1,
    clientId: null,
    version: 4,
    message: { groupId: 'g', generationId: 1, memberId: 'm' }
  })
).subarray(4)

test('request time is reported per stage, and the stages add up to the total', async () => {
  const time = new ManualTime()
  const observed: [string, number][] = []
  const metrics: Metrics = {
    ...noMetrics,
    summary: ({ name }, labels) => ({
      observe: (value) => {
        if (labels?.['request'] === 'Heartbeat')
          observed.push([name.replace('kafka_network_requestmetrics_', ''), value])
      }
    })
  }
  const responses: (() => void)[] = []
  const dispatcher = new Dispatcher({
    registry: new ApiRegistry([
      served(ApiVersionsApi, { handle: () => ({ errorCode: 0, apiKeys: [] }) }),
      served(HeartbeatApi, {
        handle: () => {
          time.advance(3)
          return new Promise((resolve) => responses.push(() => resolve({ errorCode: 0 })))
        }
      })
    ]),
    metrics: new RequestMetrics(metrics),
    log: new LogLimiter(new RecordingLogger(), time),
    clock: time,
    scheduler: time
  })
  const sent: (() => void)[] = []
  const pipeline = new RequestPipeline({
    dispatcher,
    connection,
    memory: new ConnectionMemory(createBrokerMemory({ requests: 1000, answers: 1000 })),
    requestsMax: 10,
    bytesMax: 1000,
    clock: time,
    scheduler: time,
    effects: { send: (_response, onSent) => sent.push(onSent!), close: () => {}, ready: () => {} }
  })
  pipeline.take(heartbeat)
  pipeline.take(heartbeat)
  expect(pipeline.load).toEqual({ requestsQueued: 1, responsesQueued: 0, bytes: 2 * heartbeat.length })
  time.advance(20)
  responses.shift()!()
  await settled()
  time.advance(5)
  sent.shift()!()
  // The connection's next request ran before the socket accepted this response.
  expect(observed.splice(0)).toEqual([
    ['totaltimems', 31],
    ['requestqueuetimems', 0],
    ['localtimems', 3],
    ['remotetimems', 20],
    ['responsequeuetimems', 0],
    ['responsesendtimems', 8],
    ['requestbytes', heartbeat.length]
  ])
  responses.shift()!()
  await settled()
  sent.shift()!()
  const second = Object.fromEntries(observed)
  // The second request arrived after the first handler had returned. It then waited for the first response.
  expect(second).toMatchObject({ requestqueuetimems: 20, localtimems: 3, remotetimems: 5, responsesendtimems: 0 })
  expect(pipeline.load).toEqual({ requestsQueued: 0, responsesQueued: 0, bytes: 0 })
})
