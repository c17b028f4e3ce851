import { expect, test } from '@jest/globals'
import { holdBack } from '../../src/producer/hold-back.ts'

const never = new Promise<void>(() => {})
const limits = { bytesMax: 10, quietMs: 100, pause: () => never }

async function* pieces(texts: readonly string[], log: string[], error?: Error) {
  for (const text of texts) {
    log.push(`read ${text}`)
    yield text
  }
  if (error !== undefined) throw error
}

async function taken(source: AsyncIterable<string>, log: string[]): Promise<string[]> {
  for await (const piece of source) log.push(`take ${piece}`)
  return log
}

const size = ({ length }: string): number => length

test('a short input is read completely first, so nothing is yielded if reading fails', async () => {
  const log: string[] = []
  expect(await taken(holdBack(pieces(['a', 'b'], log), size, limits), log)).toEqual([
    'read a',
    'read b',
    'take a',
    'take b'
  ])
  const failing: string[] = []
  const source = holdBack(pieces(['a', 'b'], failing, new Error('line 3')), size, limits)
  await expect(taken(source, failing)).rejects.toThrow('line 3')
  expect(failing).toEqual(['read a', 'read b'])
})

test('starts yielding items as soon as the buffered input reaches the limit', async () => {
  const log: string[] = []
  await taken(holdBack(pieces(['12345', '67890', 'a', 'b'], log), size, limits), log)
  expect(log).toEqual(['read 12345', 'read 67890', 'read a', 'take 12345', 'take 67890', 'take a', 'read b', 'take b'])
})

test('buffering stops when the input goes idle, provided that at least one item has arrived', async () => {
  let pauses = 0
  const pause = (): Promise<void> => {
    pauses++
    return Promise.resolve()
  }
  let goOn = (): void => {}
  async function* slow() {
    await Promise.resolve()
    yield 'a'
    await new Promise<void>((resolve) => {
      goOn = resolve
    })
    yield 'b'
  }
  const source = holdBack(slow(), size, { ...limits, pause })
  expect(await source.next()).toEqual({ done: false, value: 'a' })
  expect(pauses).toBe(1)
  goOn()
  expect(await source.next()).toEqual({ done: false, value: 'b' })
  expect(await source.next()).toMatchObject({ done: true })
})
