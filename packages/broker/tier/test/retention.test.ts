import { BucketError } from '@gregor/s3'
import { describe, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import { at } from '../../log/test/support/logs.ts'
import { startKey } from '../src/core/object-keys.ts'
import { TieredLeader } from './support/tiered-leader.ts'

/** The size of one batch produced by `write`. */
const BYTES = 150

describe('retention across both tiers', () => {
  test.each([1, 3 * BYTES, -1])(
    'counts a segment only once toward the size limit, even if it is in both tiers (%i bytes)',
    async (localBytes) => {
      const leader = await TieredLeader.start({ config: { 'local.retention.bytes': localBytes } })
      await leader.write(10)
      await leader.round()
      leader.log.setConfig({ ...leader.log.config, 'retention.bytes': 4 * BYTES })
      await leader.round()
      expect([leader.log.logStartOffset, leader.objects]).toEqual([6, ['6-6', '7-7', '8-8']])
      expect((await leader.readAll()).length).toBe(4 * BYTES)
    }
  )

  test('expires each object based on the timestamp of its newest record, until the log is empty', async () => {
    const leader = await TieredLeader.start({ config: { 'retention.ms': 100_000 } })
    const starts = []
    for (let round = 0; round < 7; round++) {
      if (round < 3) await leader.write(2)
      await leader.round()
      starts.push(leader.log.logStartOffset)
    }
    expect([starts, leader.objects, leader.log.sizeBytes]).toEqual([[0, 0, 0, 2, 4, 6, 6], [], 0])
  })

  test('kafka#22661: a new leader deletes nothing until it has listed the bucket', async () => {
    const leader = await TieredLeader.start({
      config: { 'retention.bytes': 4 * BYTES, 'local.retention.bytes': 4 * BYTES }
    })
    await leader.write(4)
    await leader.round()
    leader.manager.becomeLeader(leader.log, 10)
    leader.before = ({ kind }) => (kind === 'list' ? Promise.reject(new BucketError('unavailable', 'away')) : undefined)
    await leader.round()
    leader.before = () => {}
    await leader.round()
    expect([leader.log.logStartOffset, leader.count('delete')]).toEqual([0, 0])
  })

  test('kafka#14349: objects are deleted only after the followers have the new log start offset', async () => {
    const leader = await TieredLeader.start()
    await leader.write(4)
    await leader.round()
    leader.log.setConfig({ ...leader.log.config, 'retention.bytes': 2 * BYTES })
    leader.startCode = ErrorCode.REQUEST_TIMED_OUT
    await leader.round()
    expect(leader.report).toMatchObject({ logStartOffset: 2, toDelete: { segments: 2, bytes: 2 * BYTES } })
    leader.startCode = ErrorCode.NONE
    leader.manager.becomeLeader(leader.log, 10)
    await leader.round()
    expect(leader.objects).toEqual(['2-2'])
  })

  test('kafka#15817: if two leaders upload the same records, the records are read once and both copies are eventually deleted', async () => {
    const [deposed, leader] = [
      await TieredLeader.start({ config: { 'segment.bytes': 2 * BYTES } }),
      await TieredLeader.start()
    ]
    for (const one of [deposed, leader]) {
      await one.write(5)
      await one.round()
    }
    for (const [key, bytes] of deposed.bucket.objects) leader.bucket.objects.set(key, bytes)
    await leader.pass(15 * 60_000)
    expect((await leader.readAll()).length).toBe(5 * BYTES)
    await leader.log.setLogStartOffset(at(4))
    await leader.round()
    expect(leader.objects).toEqual([])
  })
})

test('shortening retention frees space in a full bucket', async () => {
  const leader = await TieredLeader.start()
  await leader.write(4)
  await leader.round()
  leader.before = ({ kind }) => {
    if (kind === 'put' && leader.objects.length >= 3) throw new BucketError('full', 'the bucket is full')
  }
  leader.log.setConfig({ ...leader.log.config, 'retention.bytes': 2 * BYTES })
  await leader.round()
  expect([leader.objects, leader.report.problems]).toEqual([['2-2'], []])
  expect(String(leader.bucket.objects.get(startKey(leader.log.identity)))).toBe('2')
})

test('a deletion that takes longer than a round does not block uploads', async () => {
  const leader = await TieredLeader.start()
  await leader.write(3)
  await leader.round()
  await leader.log.setLogStartOffset(at(1))
  await leader.write(2)
  leader.before = async ({ kind }) => {
    if (kind !== 'delete') return
    await new Promise<void>((resolve) => void leader.time.after(45_000, resolve))
    throw new BucketError('unavailable', 'no response')
  }
  for (let rounds = 0; rounds < 4; rounds++) await leader.round()
  expect(leader.objects).toEqual(['0-0', '1-1', '2-2', '3-3'])
})

describe('after an unclean election', () => {
  /** Both leaders have offsets 0 and 1 from epoch 0. The first leader has uploaded an object that ends at offset 3. */
  async function twoHistories(firstEpoch: number, config = {}) {
    const first = await TieredLeader.start({ config: { 'segment.bytes': 4 * BYTES } })
    await first.write(2)
    await first.write(3, { inEpoch: firstEpoch, fill: 'a' })
    await first.round()
    const second = await TieredLeader.start({ after: first, config })
    await second.write(2)
    await second.write(4, { inEpoch: 2, fill: 'b' })
    return second
  }

  test.each([0, 1])(
    'an object is used only up to the point where it diverges from the log (last epoch %i)',
    async (firstEpoch) => {
      const second = await twoHistories(firstEpoch)
      await second.round()
      expect([second.objects, second.log.localStartOffset]).toEqual([['2-2', '0-3', '3-3', '4-4'], 5])
      const text = (await second.readAll()).toString('latin1')
      expect(
        text
          .match(/x{80}|a{80}|b{80}/g)!
          .map((value) => value[0])
          .join('')
      ).toBe('xxbbbb')
    }
  )

  test('a leader skips the records that a previous leader has deleted', async () => {
    const first = await TieredLeader.start()
    await first.write(6)
    await first.round()
    const second = await TieredLeader.start({ after: first })
    await second.log.tier.restartAfter(await first.log.tier.prefixAt(at(5)), at(0))
    await first.log.setLogStartOffset(at(3))
    await first.round()
    await second.round()
    expect(second.report).toMatchObject({ logStartOffset: 3, tierEndOffset: 5, problems: [] })
  })
})
