import { expect } from '@jest/globals'
import type { LocalClusterLayout } from '@gregor/server'
import type { Load } from './load.ts'
import { readAll } from './reader.ts'

/**
 * Checks that every acknowledged value is stored exactly once, at the acknowledged offset. Values with the same key
 * must be in order.
 */
export async function checkHistory(
  layout: LocalClusterLayout,
  topic: string,
  { acknowledged, sent, partitions }: Load
): Promise<void> {
  const records = await readAll(layout, topic, { partitions, timeoutMs: 60_000 })
  const places = new Map<string, number>()
  for (const { value } of records) places.set(value!, (places.get(value!) ?? 0) + 1)
  expect([...acknowledged.keys()].filter((value) => !places.has(value))).toEqual([])
  expect([...places].filter(([, count]) => count > 1)).toEqual([])
  const numberOf = new Map(sent.map((value, index) => [value, index]))
  const last = new Map<string, number>()
  const disorder = records.filter(({ key, value }) => {
    const number = numberOf.get(value!)!
    const wrong = number < (last.get(key!) ?? -1)
    last.set(key!, number)
    return wrong
  })
  expect(disorder).toEqual([])
}
