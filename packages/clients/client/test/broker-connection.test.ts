import { expect, test } from '@jest/globals'
import { encodeResponse, ErrorCode } from '@gregor/protocol'
import { ApiVersionsApi } from '@gregor/protocol/messages/api-versions'
import { handshake, type Wire } from '../src/broker-connection.ts'

test('retries ApiVersions with version 0 if a broker older than Kafka 2.4 rejects it without listing its versions', async () => {
  const apiKeys = [{ apiKey: 1, minVersion: 0, maxVersion: 11 }]
  const versions: number[] = []
  const exchange: Wire['exchange'] = async (encode) => {
    const version = Buffer.concat(encode(1)).readInt16BE(6)
    versions.push(version)
    const message = version > 2 ? { errorCode: ErrorCode.UNSUPPORTED_VERSION, apiKeys: [] } : { errorCode: 0, apiKeys }
    return Buffer.concat(encodeResponse(ApiVersionsApi, { correlationId: 1, version: 0, message })).subarray(4)
  }
  const response = await handshake({ clientId: 'test', exchange } as Wire, { host: 'old', port: 9092 })
  expect([versions, response.apiKeys]).toMatchObject([[3, 0], apiKeys])
})
