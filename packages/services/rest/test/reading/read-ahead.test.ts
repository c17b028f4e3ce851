import { expect, test } from '@jest/globals'
import { ReadAhead } from '../../src/reading/read-ahead.ts'

test('drops the buffers of the longest-idle readers, but never those of the current reader', () => {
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
