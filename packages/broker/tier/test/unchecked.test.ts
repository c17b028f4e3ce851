import { describe, expect, test } from '@jest/globals'
import { TimestampMs } from '@gregor/base'
import { appendUnchecked } from '../../log/test/support/unchecked.ts'
import { parseObject } from '../src/core/object-keys.ts'
import { TieredLeader } from './support/tiered-leader.ts'

describe('a batch with newer records than its header says', () => {
  /** Writes three segments. Only the second record of the second one, at offset 3, is recent. */
  async function understated(config: object): Promise<{ leader: TieredLeader; recentMs: TimestampMs }> {
    const leader = await TieredLeader.start({ config })
    const recentMs = TimestampMs(leader.time.nowMs)
    for (const ms of [1, recentMs, 1]) appendUnchecked(leader.log, [1, ms], { declaredMs: 1, valueBytes: 40 })
    await leader.commit()
    return { leader, recentMs }
  }

  test('is uploaded with its real timestamp, and is found in the bucket', async () => {
    const { leader, recentMs } = await understated({})
    leader.log.noteUnchecked(0)
    await leader.round()
    const objects = [...leader.bucket.objects].flatMap(
      ([key, { length }]) => parseObject({ key, sizeBytes: length }) ?? []
    )
    expect(objects.map(({ maxTimestampMs }) => maxTimestampMs)).toEqual([1, recentMs])
    expect(leader.log.localStartOffset).toBe(4)
    expect(await leader.cold.offsetForTimestamp(recentMs)).toMatchObject({ offset: 3 })
  })

  test('is kept and found although it was uploaded unchecked, if the log still had a copy', async () => {
    const { leader, recentMs } = await understated({ 'local.retention.bytes': -1 })
    await leader.round()
    expect(leader.objects).toEqual(['0-1', '2-3'])
    leader.log.noteUnchecked(0)
    leader.log.setConfig({ ...leader.log.config, 'retention.ms': 1_000_000, 'local.retention.bytes': 1 })
    await leader.round()
    expect(leader.log.logStartOffset).toBe(2)
    expect(leader.log.localStartOffset).toBeGreaterThanOrEqual(4)
    expect(await leader.cold.offsetForTimestamp(recentMs)).toMatchObject({ offset: 3 })
    expect(await leader.cold.maxTimestampOffset()).toMatchObject({ offset: 3 })
  })
})
