import { expect, test } from '@jest/globals'
import { CollectionPacer } from '../../src/node/collection-pacer.ts'

test('garbage is collected when buffers reach three quarters of their limit', () => {
  const pacer = new CollectionPacer(1000)
  expect([pacer.isDue(750), pacer.isDue(751)]).toEqual([false, true])
})

test('the next garbage collection is not due until another eighth of the limit has been allocated', () => {
  const pacer = new CollectionPacer(1000)
  pacer.collected(900)
  expect([pacer.isDue(1000), pacer.isDue(1025), pacer.isDue(1026)]).toEqual([false, false, true])
})

test('takes into account the garbage collections that V8 starts on its own', () => {
  const pacer = new CollectionPacer(1000)
  pacer.collected(900)
  expect([pacer.isDue(600), pacer.isDue(760)]).toEqual([false, true])
})

test('buffer memory is measured each time 1/64 of the limit has been read', () => {
  const pacer = new CollectionPacer(6400)
  expect([60, 39, 1, 99, 5000, 1].map((bytes) => pacer.isCheckDue(bytes))).toEqual([
    false,
    false,
    true,
    false,
    true,
    false
  ])
})
