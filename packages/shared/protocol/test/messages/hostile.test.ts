import { describe, expect, test } from '@jest/globals'
import * as fc from 'fast-check'
import { API_KEYS } from '../../src/api-keys.ts'
import { decodeRequestHeader } from '../../src/frames.ts'
import { CreateTopicsApi } from '../../src/messages/create-topics.ts'
import { FetchApi } from '../../src/messages/fetch.ts'
import { MetadataApi } from '../../src/messages/metadata.ts'
import { apiSchemas } from '../../src/generator/schemas.ts'
import { ProtocolError } from '../../src/wire/protocol-error.ts'
import { Reader } from '../../src/wire/reader.ts'
import { Writer } from '../../src/wire/writer.ts'
import { messageArbitrary } from '../support/arbitrary.ts'
import { type AnyApi, loadApis } from '../support/codecs.ts'

const apis = await loadApis()

/** Generates valid, deterministic requests for an API key. */
function samples(key: number, version: number, count: number): Buffer[] {
  const schema = apiSchemas.find((candidate) => candidate.key === key)!
  const messages = fc.sample(messageArbitrary(schema.request, version), { seed: 1 + version, numRuns: count })
  return messages.map((message) => {
    const writer = new Writer()
    apis.get(key)!.encodeRequest(writer, message, version)
    return writer.toBuffer()
  })
}

/** Decodes a request and returns the ProtocolError, if any. Any other exception fails the test. */
function attempt(api: AnyApi, bytes: Buffer, version: number): ProtocolError | undefined {
  try {
    api.decodeRequest(new Reader(bytes), version)
    return undefined
  } catch (error) {
    if (error instanceof ProtocolError) return error
    throw error
  }
}

describe.each(API_KEYS)('$name', ({ key, versions }) => {
  const api = apis.get(key)!

  test('a request truncated at any byte is rejected', () => {
    for (let version = versions.min; version <= versions.max; version++) {
      for (const bytes of samples(key, version, 2)) {
        const lengths = Array.from(bytes.keys())
        // Use a single expectation, because a Jest expectation takes longer than the decoding that it checks.
        const taken = lengths.filter((length) => attempt(api, bytes.subarray(0, length), version) === undefined)
        expect({ version, taken }).toEqual({ version, taken: [] })
      }
    }
  })

  test('a request with randomly corrupted bytes is either decoded or rejected', () => {
    const version = versions.max
    const requests = samples(key, version, 5)
    const change = fc.record({ at: fc.nat(), to: fc.integer({ min: 0, max: 255 }) })
    const property = fc.property(
      fc.constantFrom(...requests),
      fc.array(change, { maxLength: 6 }),
      (request, changes) => {
        const bytes = Buffer.from(request)
        for (const { at, to } of changes) bytes[at % Math.max(bytes.length, 1)] = to
        attempt(api, bytes, version)
      }
    )
    fc.assert(property, { numRuns: 60 })
  })

  test('random bytes are either decoded or rejected', () => {
    const property = fc.property(fc.uint8Array({ maxLength: 64 }), (bytes) => {
      attempt(api, Buffer.from(bytes), versions.max)
    })
    fc.assert(property, { numRuns: 60 })
  })
})

describe('lengths and counts that exceed the available bytes', () => {
  /** A flexible Metadata request header, followed by `rest`. */
  const flexibleHeader = (...rest: number[]): Buffer => Buffer.from([0, 3, 0, 12, 0, 0, 0, 1, 0xff, 0xff, ...rest])

  test('a header is rejected up front if it claims 20 million tagged fields (CVE-2026-111115)', () => {
    expect(() => decodeRequestHeader(flexibleHeader(0x80, 0xda, 0xc4, 0x09))).toThrow(/20000000 tagged fields/)
  })

  test('a count of tagged fields is rejected if the remaining bytes cannot hold that many', () => {
    expect(() => decodeRequestHeader(flexibleHeader(3, 0, 0))).toThrow(
      /3 tagged fields do not fit in the remaining 2 bytes/
    )
  })

  test('a tagged field is rejected if its size exceeds the remaining bytes', () => {
    expect(() => decodeRequestHeader(flexibleHeader(1, 0, 0xff, 0x7f))).toThrow(/tagged field of 16383 bytes/)
  })

  test.each([
    ['a duplicate tag', [2, 5, 0, 5, 0]],
    ['a descending tag', [2, 5, 0, 4, 0]]
  ])('%s is rejected (KIP-482)', (_what, bytes) => {
    expect(() => decodeRequestHeader(flexibleHeader(...bytes))).toThrow(/tags must be in ascending order/)
  })

  test('a client id longer than the frame is rejected', () => {
    expect(() => decodeRequestHeader(Buffer.from([0, 3, 0, 1, 0, 0, 0, 1, 0x7f, 0xff]))).toThrow(ProtocolError)
  })

  test('an array count is rejected if the remaining bytes cannot hold that many elements (CVE-2026-111108)', () => {
    const metadataV1 = Buffer.from([0x00, 0x00, 0x00, 0x08, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0])
    expect(() => MetadataApi.decodeRequest(new Reader(metadataV1), 1)).toThrow(
      /8 elements does not fit in the remaining 10 bytes/
    )
  })

  test.each([
    ['2^31 - 1', [0x7f, 0xff, 0xff, 0xff]],
    ['-2', [0xff, 0xff, 0xff, 0xfe]],
    ['-2^31', [0x80, 0x00, 0x00, 0x00]]
  ])('an array count of %s is rejected', (_what, bytes) => {
    expect(() => MetadataApi.decodeRequest(new Reader(Buffer.from(bytes)), 1)).toThrow(ProtocolError)
  })

  test('an array that exceeds the element limit is rejected even if all its bytes are present', () => {
    const million = Buffer.alloc(4 + 2 * 1_000_001)
    million.writeInt32BE(1_000_001)
    expect(() => MetadataApi.decodeRequest(new Reader(million), 1)).toThrow(/exceeds the limit of 1000000\b/)
  })

  test('nested arrays share one limit, which the caller may lower for unauthenticated clients', () => {
    const topic = { name: 't', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }
    const writer = new Writer()
    const topics = Array.from({ length: 6 }, () => ({ ...topic, configs: [{ name: 'a', value: 'b' }] }))
    CreateTopicsApi.encodeRequest(writer, { topics, timeoutMs: 1 }, 7)
    const bytes = writer.toBuffer()
    expect(CreateTopicsApi.decodeRequest(new Reader(bytes, { elementsMax: 12 }), 7).topics).toHaveLength(6)
    expect(() => CreateTopicsApi.decodeRequest(new Reader(bytes, { elementsMax: 11 }), 7)).toThrow(/elements/)
  })

  test('a tagged field whose content does not match its size is rejected', () => {
    const writer = new Writer()
    FetchApi.encodeRequest(
      writer,
      { clusterId: 'abc', maxWaitMs: 1, minBytes: 1, topics: [], forgottenTopicsData: [] },
      12
    )
    const bytes = writer.toBuffer()
    const at = bytes.indexOf('abc') - 2
    bytes[at] = bytes[at]! - 1
    expect(() => FetchApi.decodeRequest(new Reader(bytes), 12)).toThrow(ProtocolError)
  })

  test('a varint of more than 32 bits or five bytes is rejected', () => {
    for (const bytes of [
      [0xff, 0xff, 0xff, 0xff, 0x1f],
      [0x80, 0x80, 0x80, 0x80, 0x80, 0x00]
    ]) {
      expect(() => new Reader(Buffer.from(bytes)).uvarint()).toThrow(ProtocolError)
    }
  })

  test('invalid UTF-8 is decoded with replacement characters', () => {
    const header = Buffer.from([0, 3, 0, 1, 0, 0, 0, 1, 0, 2, 0xc3, 0x28])
    expect(decodeRequestHeader(header).clientId).toBe('\uFFFD(')
  })

  test('an int64 is rejected rather than rounded if it does not fit in a double', () => {
    const bytes = Buffer.alloc(8)
    bytes.writeBigInt64BE(2n ** 53n + 1n)
    expect(() => new Reader(bytes).int64()).toThrow(/beyond 2\^53/)
  })

  test('a body is rejected with UNSUPPORTED_VERSION if its version is not in the schema', () => {
    expect(() => MetadataApi.decodeRequest(new Reader(Buffer.alloc(20)), 99)).toThrow(/versions 0 to 13, not 99/)
  })
})
