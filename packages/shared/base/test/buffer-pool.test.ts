import { describe, expect, test } from '@jest/globals'
import * as fc from 'fast-check'
import { BufferPool, bufferPool, type Lease, POOLED_BYTES_MAX } from '../src/index.ts'

const KIBIBYTE = 1024

function poisoningPool(): BufferPool {
  const pool = new BufferPool()
  pool.poisons = true
  return pool
}

describe('BufferPool', () => {
  test('poisons released buffers in all tests', () => {
    const lease = bufferPool.take(10)
    lease.bytes.fill(1)
    lease.release()
    expect(lease.bytes.includes(1)).toBe(false)
  })

  test('rounds a size up by at most 50 percent', () => {
    fc.assert(
      fc.property(fc.integer({ min: 4096, max: POOLED_BYTES_MAX }), (bytes) => {
        const { length } = new BufferPool().take(bytes).bytes
        expect(length).toBeGreaterThanOrEqual(bytes)
        expect(length).toBeLessThanOrEqual(Math.min(1.5 * bytes, POOLED_BYTES_MAX))
      })
    )
  })

  test('reuses a buffer only after its last lease is released', () => {
    const pool = poisoningPool()
    const first = pool.take(5000)
    const second = first.share()
    first.release()
    first.release()
    expect(pool.take(5000).bytes).not.toBe(first.bytes)
    second.release()
    expect(pool.take(5000).bytes).toBe(first.bytes)
    expect(() => first.share()).toThrow('a released lease cannot be shared')
  })

  test('reuses a buffer only for the use that it was allocated for', () => {
    const step = fc.tuple(fc.constantFrom('ordinary', 'write', 'read'), fc.integer({ min: 32, max: 200 }))
    fc.assert(
      fc.property(fc.array(step, { minLength: 30 }), (steps) => {
        const pool = new BufferPool()
        const uses = new Map<Buffer, string>()
        pool.allocateAligned = (bytes, use) => {
          const buffer = Buffer.allocUnsafeSlow(bytes)
          uses.set(buffer, use)
          return buffer
        }
        for (const [use, kibibytes] of steps) {
          const bytes = kibibytes * KIBIBYTE
          const lease = use === 'ordinary' ? pool.take(bytes) : pool.takeAligned(bytes, use)!
          expect(uses.get(lease.bytes) ?? 'ordinary').toBe(use)
          lease.release()
        }
      })
    )
  })

  test('never changes a leased buffer, in any sequence of operations', () => {
    const step = fc.tuple(fc.constantFrom('take', 'share', 'release'), fc.nat(20_000))
    fc.assert(
      fc.property(fc.array(step, { maxLength: 60, size: 'max' }), (steps) => {
        const pool = poisoningPool()
        pool.idleBytesMax = 40 * KIBIBYTE
        const held: { readonly lease: Lease; readonly mark: number }[] = []
        for (const [mark, [operation, number]] of steps.entries()) {
          const chosen = held[number % held.length]
          if (operation === 'take' || chosen === undefined) {
            const lease = pool.take(number)
            lease.bytes.fill(mark)
            held.push({ lease, mark })
          } else if (operation === 'share') held.push({ ...chosen, lease: chosen.lease.share() })
          else held.splice(number % held.length, 1)[0]!.lease.release()
          expect(held.map(({ lease }) => lease.bytes.at(-1))).toEqual(held.map((each) => each.mark))
          expect(pool.idleBytes).toBeLessThanOrEqual(pool.idleBytesMax)
        }
      })
    )
  })

  test('does not keep a buffer that exceeds the maximum size', () => {
    const pool = new BufferPool()
    pool.take(POOLED_BYTES_MAX + 1).release()
    expect(pool.idleBytes).toBe(0)
  })

  test('makes space for a buffer of a new size when it is full of buffers of another size', () => {
    const pool = new BufferPool()
    pool.idleBytesMax = 256 * KIBIBYTE
    for (const lease of Array.from({ length: 4 }, () => pool.take(64 * KIBIBYTE))) lease.release()
    const small = pool.take(4 * KIBIBYTE)
    small.release()
    expect(pool.take(4 * KIBIBYTE).bytes).toBe(small.bytes)
  })

  test('frees memory that has been unused for a while', () => {
    const hourMs = 3_600_000
    const pool = new BufferPool()
    for (const lease of Array.from({ length: 4 }, () => pool.take(64 * KIBIBYTE))) lease.release()
    expect(pool.trim(hourMs)).toBe(0)
    pool.take(64 * KIBIBYTE).release()
    expect(pool.trim(hourMs + 100)).toBe(0)
    expect(pool.trim(2 * hourMs)).toBe(192 * KIBIBYTE)
    expect(pool.trim(3 * hourMs)).toBe(64 * KIBIBYTE)
    expect(pool.idleBytes).toBe(0)
  })
})
