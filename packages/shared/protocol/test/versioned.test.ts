import { describe, expect, test } from '@jest/globals'
import {
  decodeConsumerProtocolSubscription,
  encodeConsumerProtocolSubscription
} from '../src/messages/consumer-protocol-subscription.ts'
import { decodeOffsetCommitKey, encodeOffsetCommitKey } from '../src/messages/offset-commit-key.ts'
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
    const key = { group: 'g', topic: 't', partition: 5 }
    const data = encodeVersioned(encodeOffsetCommitKey, key, { version: 0, prefix: 1 })
    expect([...data]).toEqual([0, 1, 0, 1, 0x67, 0, 1, 0x74, 0, 0, 0, 5])
    expect(decodeVersioned(decodeOffsetCommitKey, data, { version: 0 })).toEqual(key)
  })

  test('are rejected if they are shorter than the version prefix', () => {
    expect(() => versionedPrefix(Buffer.of(0))).toThrow(ProtocolError)
  })
})
