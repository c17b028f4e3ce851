import { setImmediate } from 'node:timers/promises'
import { expect, test } from '@jest/globals'
import { Semaphore } from '../src/semaphore.ts'

test('runNow starts tasks synchronously while permits are free, and queues the others in order', async () => {
  const semaphore = new Semaphore(2)
  const started: string[] = []
  const finish = new Map<string, () => void>()
  const task = (name: string) => () => {
    started.push(name)
    return new Promise<string>((resolve) => void finish.set(name, () => resolve(name)))
  }
  const results = [
    semaphore.runNow(task('a')),
    semaphore.runNow(task('b')),
    semaphore.run(task('c')),
    semaphore.runNow(task('d'))
  ]
  expect(started).toEqual(['a', 'b'])

  finish.get('b')!()
  await setImmediate()
  expect(started).toEqual(['a', 'b', 'c'])

  finish.get('a')!()
  await setImmediate()
  expect(started).toEqual(['a', 'b', 'c', 'd'])

  finish.get('c')!()
  finish.get('d')!()
  expect(await Promise.all(results)).toEqual(['a', 'b', 'c', 'd'])
})

const throwing = (): Promise<void> => {
  throw new Error('failed')
}

test.each([
  ['throws', throwing],
  ['rejects', () => Promise.reject(new Error('failed'))]
])('runNow releases the permit of a task that %s', async (_, failing) => {
  const semaphore = new Semaphore(1)
  await expect(semaphore.runNow(failing)).rejects.toThrow('failed')
  expect(await semaphore.runNow(() => Promise.resolve('next'))).toBe('next')
})
