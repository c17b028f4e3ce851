import { expect, test } from '@jest/globals'
import { ErrorCode, type ProtocolError } from '@gregor/protocol'
import { HeartbeatApi } from '@gregor/protocol/messages/heartbeat'
import { encodeResponse } from '../../src/core/admin/api-bytes.ts'

test('a response that cannot be encoded in the requested version causes a server error that names the API', () => {
  const failure = 'the response to Heartbeat version 4 cannot be encoded'
  const encode = (): unknown => encodeResponse(HeartbeatApi, { errorCode: 99_999 }, 4)
  expect(encode).toThrow(failure)
  try {
    encode()
  } catch (error) {
    expect((error as ProtocolError).code).toBe(ErrorCode.UNKNOWN_SERVER_ERROR)
  }
})
