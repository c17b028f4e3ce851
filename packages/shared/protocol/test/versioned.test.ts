import { describe, expect, test } from '@jest/globals'
import {
  decodeConsumerProtocolSubscription,
  encodeConsumerProtocolSubscription
} from '../src/messages/consumer-protocol-subscription.ts'
import { decodeGroupMetadataKey, encodeGroupMetadataKey } from '../src/messages/group-metadata-key.ts'
import { decodeVersioned, encodeVersioned, versionedPrefix } from '../src/versioned.ts'
import { ProtocolError } from '../src/wire/protocol-error.ts'

describe('version-prefixed messages', () => {
  const subscription = { topics: ['a'], userData: null, ownedPartitions: [], generationId: 3, rackId: null }

  test('round-trip through the codec', () => {
    const data = encodeVersioned(encodeConsumerProtocolSubscription, subscription, { version: 3 })
    expect(versionedPrefix(data)).toBe(3)
    expect(decodeVersioned(decodeConsumerProtocolSubscription, data)).toEqual(subscription)
  })

  test('are decoded as the newest known version if their version is higher', () => {
    const data = encodeVersioned(encodeConsumerProtocolSubscription, subscription, { version: 3, prefix: 9 })
    const newer = Buffer.concat([data, Buffer.from('what version 9 adds')])
    expect(decodeVersioned(decodeConsumerProtocolSubscription, newer, { versionMax: 3 })).toEqual(subscription)
    expect(() => decodeVersioned(decodeConsumerProtocolSubscription, newer)).toThrow(/not 9/)
  })

  test('a __consumer_offsets key starts with the record type instead of a version', () => {
    const data = encodeVersioned(encodeGroupMetadataKey, { group: 'g' }, { version: 0, prefix: 2 })
    expect([...data]).toEqual([0, 2, 0, 1, 0x67])
    expect(decodeVersioned(decodeGroupMetadataKey, data, { version: 0 })).toEqual({ group: 'g' })
  })

  test('are rejected if they are shorter than the version prefix', () => {
    expect(() => versionedPrefix(Buffer.of(0))).toThrow(ProtocolError)
  })
})
