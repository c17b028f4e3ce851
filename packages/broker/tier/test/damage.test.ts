import { memoryFileSystem } from '@gregor/log'
import { BATCH, batchesOf } from '@gregor/protocol'
import { expect, test } from '@jest/globals'
import { at } from '../../log/test/support/logs.ts'
import { DamagedObjectError, decodeFooter } from '../src/core/footer.ts'
import { parseObject } from '../src/core/object-keys.ts'
import { readObject } from '../src/read/object-reader.ts'
import { type LeaderOptions, TieredLeader } from './support/tiered-leader.ts'

/** Creates two objects, with offsets 0 to 2 and 3 to 5. */
async function twoObjects(options: LeaderOptions = {}) {
  const leader = await TieredLeader.start({ config: { 'segment.bytes': 250 }, ...options })
  await leader.write(7, { bytes: 10 })
  await leader.round()
  expect(leader.objects).toEqual(['0-2', '3-5'])
  const [key, bytes] = [...leader.bucket.objects][1]!
  return { leader, bytes, object: parseObject({ key, sizeBytes: bytes.length })! }
}

test('a flipped bit never causes a read to skip, repeat or change a record', async () => {
  const { bytes, object } = await twoObjects()
  const intact = bytes.subarray(0, object.recordBytes)
  const footer = decodeFooter(bytes.subarray(object.recordBytes), object.key)
  const starts = Array.from(batchesOf(intact), ({ position }) => position)
  // The checksum does not cover the leader epoch, which is not part of a record.
  const isEpoch = (byte: number): boolean => starts.some((start) => byte >= start + 12 && byte < start + BATCH.MAGIC)
  const wrong: string[] = []
  for (let bit = 0; bit < intact.length * 8; bit++) {
    if (isEpoch(bit >> 3)) continue
    const damaged = Buffer.from(intact)
    damaged[bit >> 3]! ^= 1 << (bit & 7)
    const read = (position: number, length: number) => Promise.resolve(damaged.subarray(position, position + length))
    for (const [index, start] of starts.entries()) {
      const wanted = { fromOffset: 3 + index, upTo: 6, maxBytes: 1 << 20, minOneBatch: true }
      const isRight = await readObject({ object, footer, read }, wanted).then(
        ({ records }) => records.length > 0 && records.equals(intact.subarray(start, start + records.length)),
        (error: unknown) => error instanceof DamagedObjectError && error.message.includes(object.key)
      )
      if (!isRight) wrong.push(`bit ${bit}, offset ${wanted.fromOffset}`)
    }
  }
  expect(wrong).toEqual([])
})

test('a damaged object is reported until it is repaired, and other offsets stay readable', async () => {
  const { leader, bytes, object } = await twoObjects()
  const last = object.recordBytes - 2
  bytes[last]! ^= 1
  expect((await leader.read(3)).nextOffset).toBe(5)
  await expect(leader.read(5)).rejects.toThrow(`${object.key} has a damaged record batch at offset 5`)
  await leader.pass(1000)
  expect((await leader.read(0)).nextOffset).toBe(3)
  expect(leader.report.problems).toMatchObject([{ activity: 'read', message: expect.stringContaining(object.key) }])
  bytes[last]! ^= 1
  expect((await leader.read(5)).nextOffset).toBe(6)
  expect(leader.report.problems).toEqual([])
})

test('a damaged object is no longer reported once the log start offset has passed the damage', async () => {
  const { leader, bytes, object } = await twoObjects()
  bytes[object.recordBytes - 2]! ^= 1
  await expect(leader.read(5)).rejects.toThrow(object.key)
  await leader.log.setLogStartOffset(at(6))
  await leader.round()
  expect(leader.report.problems).toEqual([])
})

test('a damaged chunk in the cache is fetched again from the bucket', async () => {
  const cacheDisk = memoryFileSystem()
  const { leader } = await twoObjects({ cacheDisk })
  const before = await leader.readAll()
  for (const name of await cacheDisk.list('/cache')) {
    const file = await cacheDisk.open(`/cache/${name}`, 'write')
    await file.write([Buffer.from('!')], 70)
    await file.close()
  }
  expect(await leader.readAll()).toEqual(before)
  expect(leader.report.problems).toEqual([])
})
