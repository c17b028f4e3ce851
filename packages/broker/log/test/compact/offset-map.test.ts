import { describe, expect, test } from '@jest/globals'
import { LOAD_MAX, OffsetMap, SLOT_BYTES } from '../../src/compact/offset-map.ts'
import { at } from '../support/logs.ts'

const secret = [1, 2, 3, 4]
const key = (number: number, length = 0): Buffer => Buffer.from(`key ${number}${'.'.repeat(length)}`)

function offsetsFor(options: { readonly bytesMax: number; readonly keysMax: number; readonly from?: number }) {
  const offsets = new OffsetMap({ ...options, from: at(options.from ?? 0), secret })
  return {
    get: (one: Buffer) => offsets.get(one, 0, one.length),
    set: (one: Buffer, offset: number) => offsets.set(one, 0, one.length, offset),
    size: () => offsets.size
  }
}

describe('OffsetMap', () => {
  test('returns the latest offset for each of many arbitrary keys', () => {
    const from = 2 ** 40
    const offsets = offsetsFor({ bytesMax: 1 << 20, keysMax: 100, from })
    const keys = [Buffer.alloc(0), Buffer.alloc(1), Buffer.from([255, 254]), key(1), key(1, 300_000)]
    for (const [index, each] of keys.entries()) expect(offsets.set(each, from + index)).toBe(true)
    expect(offsets.set(key(1), from + 2 ** 31 + 5)).toBe(true)
    expect(keys.map((each) => offsets.get(each))).toEqual([0, 1, 2, 2 ** 31 + 5, 4].map((offset) => from + offset))
    expect(offsets.get(key(2))).toBeUndefined()
    expect(offsets.size()).toBe(5)
  })

  test('holds as many keys as it was sized for', () => {
    const offsets = offsetsFor({ bytesMax: 1 << 20, keysMax: 2500 })
    for (let number = 0; number < 5000; number++) expect(offsets.set(key(number % 2500), number)).toBe(true)
    for (let number = 0; number < 2500; number++) expect(offsets.get(key(number))).toBe(number + 2500)
    expect(offsets.size()).toBe(2500)
  })

  test('accepts no new keys of any length once it is full', () => {
    const offsets = offsetsFor({ bytesMax: 1000 * SLOT_BYTES, keysMax: 10_000_000 })
    let number = 0
    while (offsets.set(key(number, number % 500), number)) number++
    expect(number).toBe(Math.floor(1000 * LOAD_MAX))
    expect(offsets.set(key(3, 3), number)).toBe(true)
    expect(offsets.get(key(3, 3))).toBe(number)
    expect(offsets.get(key(number, number % 500))).toBeUndefined()
  })

  test('rejects an offset that is too far from the first offset', () => {
    const offsets = offsetsFor({ bytesMax: 1 << 20, keysMax: 10 })
    expect(offsets.set(key(1), 2 ** 32 - 2)).toBe(true)
    expect(offsets.set(key(1), 2 ** 32 - 1)).toBe(false)
    expect(offsets.get(key(1))).toBe(2 ** 32 - 2)
  })
})
