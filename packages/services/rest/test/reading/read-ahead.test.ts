import { expect, test } from '@jest/globals'
import { ReadAhead } from '../../src/reading/read-ahead.ts'

test('evicts the holders that have been idle the longest, but never evicts the current holder', () => {
  const forgotten: string[] = []
  const holder = (name: string) => ({ dropBuffered: () => forgotten.push(name) })
  const [a, b, c] = [holder('a'), holder('b'), holder('c')]
  const memory = new ReadAhead(100)
  for (const each of [a, b, a]) memory.hold(each, 50)
  expect(forgotten).toEqual([])
  memory.hold(c, 1)
  expect(forgotten).toEqual(['b'])
  memory.hold(c, 0)
  memory.hold(b, 500)
  expect(forgotten).toEqual(['b', 'a'])
})
