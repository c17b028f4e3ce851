import { expect, test } from '@jest/globals'
import { Stage } from '../support/stage.ts'

/** Measures how long partitions wait for a new leader when the old one freezes with its connections still open. */
async function outageMs(which: 'a controller' | 'a broker'): Promise<number> {
  const stage = await Stage.start({}, 3)
  // Create enough partitions that every node leads one.
  for (const name of 'abcdefghijklmnop') await stage.createTopic(name, {}, 3)
  await stage.pass(5_000)
  const { cluster } = stage
  const active = cluster.nodes.find(({ running }) => running!.controller.isActive)!
  const frozen = which === 'a controller' ? active : cluster.nodes.find((node) => node !== active)!
  const observer = cluster.nodes.find((node) => node !== active && node !== frozen)!
  const isLed = (): boolean => {
    const partitions = Array.from(observer.running!.controller.image.topics.values()).flatMap(
      (topic) => topic.partitions
    )
    return partitions.every(({ leader }) => leader >= 0 && leader !== frozen.id)
  }
  expect(isLed()).toBe(false)
  const { nowMs } = cluster.time
  frozen.freeze()
  await stage.until(isLed)
  return cluster.time.nowMs - nowMs
}

test.each(['a controller', 'a broker'] as const)(
  'partitions get new leaders within two seconds when %s stops responding',
  async (which) => {
    expect(await outageMs(which)).toBeLessThan(2_000)
  }
)
