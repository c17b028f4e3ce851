import { expect, test } from '@jest/globals'
import { ApiKey, ErrorCode } from '@gregor/protocol'
import { DescribeConfigsApi } from '@gregor/protocol/messages/describe-configs'
import { IncrementalAlterConfigsApi } from '@gregor/protocol/messages/incremental-alter-configs'
import { Harness } from '../support/harness.ts'

const LOGGERS = 8
const [SET, DELETE, APPEND] = [0, 1, 2]
const { INVALID_CONFIG, INVALID_REQUEST, NONE } = ErrorCode

function brokerWithLoggers(): Harness {
  const harness = new Harness()
  harness.loggers.of('gregor.broker')
  return harness
}

async function describeLoggers(harness: Harness, name = '1'): Promise<unknown> {
  const request = { resources: [{ resourceType: LOGGERS, resourceName: name, configurationKeys: null }] }
  const [result] = (await harness.call(DescribeConfigsApi, 4, request)).results
  return result!.errorCode || result!.configs.map((config) => `${config.name}=${config.value} ${config.configSource}`)
}

async function alter(harness: Harness, name: string, op: number, value: string | null, validateOnly = false) {
  const configs = [{ name, configOperation: op, value }]
  const request = { resources: [{ resourceType: LOGGERS, resourceName: '1', configs }], validateOnly }
  return (await harness.call(IncrementalAlterConfigsApi, 1, request)).responses[0]!.errorCode
}

test('a broker describes its own loggers with their levels', async () => {
  const harness = brokerWithLoggers()
  expect(await describeLoggers(harness)).toEqual(['root=INFO 6', 'gregor.audit=INFO 6', 'gregor.broker=INFO 6'])
  expect([await describeLoggers(harness, '2'), await describeLoggers(harness, '')]).toEqual([
    INVALID_REQUEST,
    INVALID_REQUEST
  ])
})

test('logger levels change immediately, without involving the controller', async () => {
  const harness = brokerWithLoggers()
  expect(await alter(harness, 'gregor.broker', SET, 'ERROR', true)).toBe(NONE)
  harness.loggers.of('gregor.broker').warn({}, 'heard')
  expect(await alter(harness, 'gregor.broker', SET, 'ERROR')).toBe(NONE)
  harness.loggers.of('gregor.broker').warn({}, 'not heard')
  expect(await describeLoggers(harness)).toEqual(['root=INFO 6', 'gregor.audit=INFO 6', 'gregor.broker=ERROR 6'])
  expect(await alter(harness, 'gregor.broker', DELETE, null)).toBe(NONE)
  harness.loggers.of('gregor.broker').warn({}, 'heard again')
  expect(harness.logger.lines).toEqual(['heard', 'heard again'])
  expect(harness.controller.forwarded).toEqual([])
})

test.each([
  ['an unknown logger', 'nobody', SET, 'INFO', INVALID_CONFIG],
  ['an unknown level', 'root', SET, 'info', INVALID_CONFIG],
  ['a missing level', 'root', SET, null, INVALID_CONFIG],
  ['an APPEND operation', 'root', APPEND, 'INFO', INVALID_REQUEST],
  ['deleting the root level', 'root', DELETE, null, INVALID_REQUEST]
])('%s is rejected', async (_, name, op, value, code) => {
  expect(await alter(brokerWithLoggers(), name, op, value)).toBe(code)
})

test('a mixed request applies logger changes locally, forwards other changes, and returns the results in order', async () => {
  const harness = brokerWithLoggers()
  const warning = 'flush.ms: without effect'
  const topic = { errorCode: 0, errorMessage: warning, resourceType: 2, resourceName: 't' }
  harness.controller.answers.set(ApiKey.IncrementalAlterConfigs, { throttleTimeMs: 0, responses: [topic] })
  const resources = [LOGGERS, 2].map((resourceType) => ({
    resourceType,
    resourceName: resourceType === 2 ? 't' : '1',
    configs: []
  }))
  const { responses } = await harness.call(IncrementalAlterConfigsApi, 1, { resources, validateOnly: false })
  expect(responses.map(({ resourceType, errorMessage }) => [resourceType, errorMessage])).toEqual([
    [LOGGERS, null],
    [2, warning]
  ])
  expect(harness.logger.lines).toEqual([expect.stringContaining(warning)])
})
