import { describe, expect, test } from '@jest/globals'
import * as fc from 'fast-check'
import { LeaderMessage } from '../../src/generated/replication.ts'
import { frameMessage, MessageSplitter } from '../../src/wire/message-frames.ts'

const pushing = (sizes: readonly number[]) => ({
  push: sizes.map((size, handle) => ({ handle, records: Buffer.alloc(size, `${size} `), highWatermark: size % 3 }))
})

function prefixed(message: Buffer): Buffer {
  const prefix = Buffer.alloc(5)
  prefix.writeUInt32BE(message.length, 1)
  return Buffer.concat([prefix, message])
}

describe('frameMessage', () => {
  test('returns the prefix and the encoded message, and later messages do not overwrite the returned buffers', () => {
    const sizes = fc.array(fc.oneof(fc.nat(9000), fc.constantFrom(4095, 4096, 1_100_000)), { maxLength: 4 })
    fc.assert(
      fc.property(sizes, sizes, (first, second) => {
        const chunks = frameMessage(LeaderMessage.prepare(pushing(first)))
        frameMessage(LeaderMessage.prepare(pushing(second)))
        expect(Buffer.concat(chunks).equals(prefixed(LeaderMessage.encode(pushing(first))))).toBe(true)
      })
    )
  })

  test('does not copy large records', () => {
    const message = pushing([100, 16_384])
    expect(frameMessage(LeaderMessage.prepare(message))[1]).toBe(message.push[1]!.records)
  })
})

describe('MessageSplitter', () => {
  test.each([false, true])(
    'with reusesBuffers=%s, delivers large messages intact and reuses buffers only if allowed',
    (reuses) => {
      const messages = [70_000, 16_384, 1, 300_000].map((size) => Buffer.alloc(size, `${size} `))
      const bytes = Buffer.concat(messages.map(prefixed))
      const splitter = new MessageSplitter(1_000_000)
      splitter.reusesBuffers = reuses
      const [views, intact] = [[] as Buffer[], [] as boolean[]]
      for (let at = 0; at < bytes.length; at += 16_384) {
        splitter.push(bytes.subarray(at, at + 16_384), (message) => {
          intact.push(message.equals(messages[views.length]!))
          views.push(message)
        })
      }
      expect(intact).toEqual([true, true, true, true])
      expect(views.map((view, index) => view.equals(messages[index]!))).toEqual([!reuses, !reuses, true, !reuses])
    }
  )

  test.each([false, true])(
    'finds all messages, including empty ones, at any chunk boundaries (reuse: %s)',
    (reuses) => {
      fc.assert(
        fc.property(fc.array(fc.string()), fc.integer({ min: 1, max: 40 }), (texts, chunkBytes) => {
          const bytes = Buffer.concat(texts.map((text) => prefixed(Buffer.from(text))))
          const splitter = new MessageSplitter(1000)
          splitter.reusesBuffers = reuses
          const found: string[] = []
          for (let at = 0; at < bytes.length; at += chunkBytes) {
            const chunk = bytes.subarray(at, at + chunkBytes)
            splitter.push(chunk, (message) => found.push(message.toString()))
            if (reuses) chunk.fill(0xff)
          }
          expect(found).toEqual(texts)
        })
      )
    }
  )

  test.each([
    [[0, 0, 0, 0, 100], undefined],
    [[0, 0, 0, 0, 101], 'a message of 101 bytes, over the limit of 100'],
    [[1, 0, 0, 0, 1], 'a compressed message']
  ])('validates the prefix %j before the message body arrives', (prefix, problem) => {
    expect(new MessageSplitter(100).push(Buffer.from(prefix), () => {})).toBe(problem)
  })
})
