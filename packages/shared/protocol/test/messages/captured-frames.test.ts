import { readFileSync } from 'node:fs'
import { describe, expect, test } from '@jest/globals'
import { apiKeyInfo } from '../../src/api-keys.ts'
import { decodeRequestHeader, decodeResponse, encodeRequest, encodeResponse } from '../../src/frames.ts'
import { Reader } from '../../src/wire/reader.ts'
import { loadApis } from '../support/codecs.ts'

/** Frames captured between a Kafka 4.3 broker and four clients: kcat, librdkafka, kafkajs and the Java client. */
interface Captured {
  readonly client: string
  readonly key: number
  readonly version: number
  readonly request: string
  readonly response: string
}

const captured = (
  JSON.parse(readFileSync(new URL('../fixtures/frames.json', import.meta.url), 'utf8')) as Captured[]
).map((frame) => ({ ...frame, name: apiKeyInfo(frame.key)!.name }))

const apis = await loadApis()
const whole = (chunks: readonly Buffer[]): string => Buffer.concat(chunks).subarray(4).toString('base64')

describe('captured frames', () => {
  test.each(captured)('a $name v$version frame from $client round-trips byte for byte', (frame) => {
    const { key, version } = frame
    const api = apis.get(key)!
    const request = Buffer.from(frame.request, 'base64')
    const header = decodeRequestHeader(request)
    expect(header).toMatchObject({ apiKey: key, apiVersion: version })
    const message = api.decodeRequest(new Reader(request, { start: header.bodyOffset }), version)
    const { correlationId, clientId } = header
    expect(whole(encodeRequest(api, { correlationId, clientId, version, message }))).toBe(frame.request)

    const response = decodeResponse(api, Buffer.from(frame.response, 'base64'), version)
    expect(response.correlationId).toBe(correlationId)
    expect(whole(encodeResponse(api, { correlationId, version, message: response.message }))).toBe(frame.response)
  })
})
