import { expect, test } from '@jest/globals'
import { socketLimitsFor } from '../../src/memory/socket-limits.ts'

const [kibibyte, mebibyte] = [1024, 1024 * 1024]

test('the first connections keep buffers that grow, and later ones get small fixed ones', () => {
  expect([0, 63, 127, 5000].map((connections) => socketLimitsFor(connections, 128 * mebibyte))).toEqual([
    { receiveBytes: 128 * kibibyte, mayGrow: true, unsentBytes: 4 * mebibyte },
    { receiveBytes: 128 * kibibyte, mayGrow: true, unsentBytes: 128 * kibibyte },
    { receiveBytes: 64 * kibibyte, mayGrow: false, unsentBytes: 64 * kibibyte },
    { receiveBytes: 8 * kibibyte, mayGrow: false, unsentBytes: 8 * kibibyte }
  ])
})

test('the receive buffers of 5,000 connections fit into half of the spare memory', () => {
  let bytes = 0
  for (let connections = 0; connections < 5000; connections++)
    bytes += socketLimitsFor(connections, 128 * mebibyte).receiveBytes
  expect(bytes).toBeLessThan(64 * mebibyte)
})
