import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, test } from '@jest/globals'
import type { LinkChange } from '@gregor/metadata'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import type { LinkPorts } from '../../src/ports.ts'
import { KnownDifferences } from '../../src/state/known-differences.ts'
import type { Problem } from '../../src/state/task.ts'
import type { TaskRunner } from '../../src/state/task-runner.ts'
import { linkWith } from '../support/state.ts'

const difference = (message: string, topic?: string): Problem => ({ code: 'other', message, nextStep: '', topic })

/** A link with one task, and a way to replace its manager. */
function setUp() {
  const time = new ManualTime()
  const stored = { link: linkWith(), writes: 0 }
  const change = async (request: LinkChange): Promise<void> => {
    if (request.kind === 'update-link') stored.link = { ...stored.link, ...request.fields }
    stored.writes++
  }
  const ports = { image: { links: { get: () => stored.link } }, change, clock: time, scheduler: time }
  const startManager = () => {
    const runner = { differences: undefined as Problem[] | undefined, findsDifferences: () => true }
    const runners = { groupConfigs: runner as unknown as TaskRunner }
    return { runner, known: new KnownDifferences(ports as unknown as LinkPorts, 'dr', runners) }
  }
  const pass = async (seconds: number): Promise<void> => {
    for (let left = seconds; left > 0; left--) {
      time.advance(1000)
      await nextTurn()
    }
  }
  return { stored, startManager, pass }
}

test('says that nothing was compared until a round has succeeded under some manager', async () => {
  const { startManager, pass } = setUp()
  const first = startManager()
  await pass(2)
  expect(first.known.list()).toMatchObject([
    { code: 'not-compared', message: expect.stringContaining('group configs') }
  ])
  first.runner.differences = []
  await pass(2)
  first.known.stop()
  expect(startManager().known.list()).toEqual([])
})

test('stores the differences only when they change, and a change of numbers only rarely', async () => {
  const { stored, startManager, pass } = setUp()
  const { runner } = startManager()
  const writesAfter = async (message: string, seconds: number): Promise<number> => {
    runner.differences = [difference(message)]
    await pass(seconds)
    return stored.writes
  }
  const writes = [await writesAfter('a is at 1', 5), await writesAfter('a is at 2', 5)]
  writes.push(await writesAfter('a is at 2', 100), await writesAfter('b is at 2', 2))
  expect(writes).toEqual([1, 1, 2, 3])
})

test('the differences that are not stored one by one concern every topic', async () => {
  const { startManager, pass } = setUp()
  const first = startManager()
  first.runner.differences = Array.from({ length: 80 }, (_, index) => difference('differs', `topic${index}`))
  await pass(2)
  first.known.stop()
  const listed = startManager().known.list()
  expect([listed.length, listed.at(-1)!.topic, listed.at(-1)!.message]).toEqual([
    50,
    undefined,
    expect.stringMatching(/31 more/)
  ])
})
