import { describe, expect, test } from '@jest/globals'
import { ApiKey, ErrorCode, ProtocolError } from '@gregor/protocol'
import { UnregisterBrokerApi } from '@gregor/protocol/messages/unregister-broker'
import { Harness } from '../support/harness.ts'

describe('a forwarded request', () => {
  test('that the active controller refuses is answered with its error, not with a time-out', async () => {
    const harness = new Harness()
    const refused = new ProtocolError(ErrorCode.UNKNOWN_SERVER_ERROR, 'the response cannot be encoded')
    harness.controller.answers.set(ApiKey.UnregisterBroker, refused)
    expect(await harness.call(UnregisterBrokerApi, 0, { brokerId: 1 })).toMatchObject({
      errorCode: ErrorCode.UNKNOWN_SERVER_ERROR,
      errorMessage: 'the response cannot be encoded'
    })
  })

  test('that no controller answers is REQUEST_TIMED_OUT', async () => {
    const harness = new Harness()
    harness.controller.reachable = false
    const response = await harness.call(UnregisterBrokerApi, 0, { brokerId: 1 })
    expect(response.errorCode).toBe(ErrorCode.REQUEST_TIMED_OUT)
  })
})
