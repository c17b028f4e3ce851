import { expect, test } from '@jest/globals'
import { createBrokerMemory, planMemory } from '../../src/memory/broker-memory.ts'

const mebibyte = 1024 * 1024

test('many connections take memory from requests, responses and the cache, and give it back', () => {
  let lent = 0
  const cache = { bytesMax: 48 * mebibyte, lend: (bytes: number) => void (lent = bytes) }
  const { connections, requests, answers } = createBrokerMemory(planMemory(512 * mebibyte), [cache])
  const sizes = () => [requests.freeBytes, answers.freeBytes, cache.bytesMax - lent].map((bytes) => bytes / mebibyte)
  connections.tryTake(300 * mebibyte)
  expect([sizes(), connections.isCrowded, connections.freeBytes]).toEqual([[32, 32, 16], true, 20 * mebibyte])
  connections.release(300 * mebibyte)
  expect([sizes(), connections.isCrowded]).toEqual([[96, 96, 48], false])
})

test('requests keep moving while many connections, HTTP bodies and a large batch take their memory', () => {
  const { connections, requests } = createBrokerMemory(planMemory(512 * mebibyte))
  connections.tryTake(300 * mebibyte)
  requests.borrow(88 * mebibyte)
  let granted = 0
  while (requests.tryTake(mebibyte)) granted++
  expect(granted).toBe(8)
  requests.waitFor(mebibyte, () => granted++)
  requests.release(mebibyte)
  expect(granted).toBe(9)
})
