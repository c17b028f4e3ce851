import { describe, expect, test } from '@jest/globals'
import { ApiKey, ErrorCode, ProtocolError } from '@gregor/protocol'
import { UnregisterBrokerApi } from '@gregor/protocol/messages/unregister-broker'
import { Harness } from '../support/harness.ts'

describe('a forwarded request', () => {
  test("returns the controller's error instead of a timeout if the controller rejects it", async () => {
    const harness = new Harness()
    const refused = new ProtocolError(ErrorCode.UNKNOWN_SERVER_ERROR, 'the response cannot be encoded')
    harness.controller.answers.set(ApiKey.UnregisterBroker, refused)
    expect(await harness.call(UnregisterBrokerApi, 0, { brokerId: 1 })).toMatchObject({
      errorCode: ErrorCode.UNKNOWN_SERVER_ERROR,
      errorMessage: 'the response cannot be encoded'
    })
  })

  test('returns REQUEST_TIMED_OUT if no controller responds', async () => {
    const harness = new Harness()
    harness.controller.reachable = false
    const response = await harness.call(UnregisterBrokerApi, 0, { brokerId: 1 })
    expect(response.errorCode).toBe(ErrorCode.REQUEST_TIMED_OUT)
  })
})
