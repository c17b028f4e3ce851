import { readdirSync, readFileSync } from 'node:fs'
import { getPriority } from 'node:os'
import { afterAll, expect, test } from '@jest/globals'
import { Offset } from '@gregor/base'
import { CompactionPass, type PassOptions } from '@gregor/log'
import { buildRecordBatch, CompressionCodec, prepareZstd } from '@gregor/protocol'
import { CompactionThread } from '../../../src/io/threads/compaction-thread.ts'

/** Worker threads can run only compiled code. */
const thread = new CompactionThread(new URL('../../../dist/io/threads/compaction-worker.js', import.meta.url))
afterAll(() => thread.close())

await prepareZstd()

/** Two records per key. */
const batches = Buffer.concat(
  Array.from({ length: 20 }, (_, index) =>
    buildRecordBatch({
      baseOffset: index * 2,
      compression: index % 2 === 0 ? CompressionCodec.ZSTD : CompressionCodec.NONE,
      records: [index, index + 1].map((key) => ({ key: Buffer.from(`${key % 10}`), value: null, timestamp: 1 }))
    })
  )
)

/** A buffer that is transferred to a thread must not share its memory with other buffers. */
const copyOf = (bytes: Buffer): Buffer => Buffer.from(new Uint8Array(bytes).buffer)

const options = (keyBytesMax: number): PassOptions => ({
  fromOffset: Offset(0),
  endOffset: Offset(40),
  keyBytesMax,
  secret: [1, 2, 3, 4],
  nowMs: 1000,
  purgeLimit: Infinity,
  unpackedBytesMax: 64 << 20,
  deleteRetentionMs: 1000,
  aborted: new Uint8Array(),
  producers: new Float64Array()
})

test.each([128, 1 << 20])(
  'the compaction thread gives the same result as inline compaction, given %i bytes of memory for keys',
  async (keyBytesMax) => {
    const here = new CompactionPass(options(keyBytesMax))
    const there = thread.open(options(keyBytesMax))
    expect(await there.noteKeys(copyOf(batches))).toEqual(here.noteKeys(batches))
    const [cleaned, expected] = [await there.clean(copyOf(batches)), here.clean(batches)]
    there.close()
    if (!cleaned.ok || !expected.ok) throw new Error('nothing is damaged')
    expect(expected.value.left.length).toBeLessThan(batches.length)
    expect(Buffer.from(cleaned.value.left).equals(expected.value.left)).toBe(true)
  }
)

/** Returns the nice value of each thread in this process. */
const niceness = (): number[] =>
  readdirSync('/proc/self/task').map((thread) => {
    const fields = readFileSync(`/proc/self/task/${thread}/stat`, 'latin1').split(') ')[1]!.split(' ')
    return Number(fields[16])
  })

const onLinux = process.platform === 'linux' ? test : test.skip
onLinux('runs at a lower priority than other threads', async () => {
  const pass = thread.open(options(128))
  await pass.noteKeys(copyOf(batches))
  pass.close()
  expect(niceness().filter((nice) => nice > getPriority())).toHaveLength(1)
})

test('the compaction thread reports the position of a damaged batch', async () => {
  const damaged = Buffer.from(batches)
  const second = damaged.readInt32BE(8) + 12
  damaged[second + 65]! ^= 1
  const pass = thread.open(options(1 << 20))
  expect(await pass.noteKeys(copyOf(damaged))).toEqual({ ok: false, error: second })
  expect(await pass.clean(copyOf(damaged))).toEqual({ ok: false, error: second })
  pass.close()
})

test('the compaction thread restarts after it has died', async () => {
  const lost = thread.open({ ...options(128), secret: undefined as unknown as [] })
  await expect(lost.noteKeys(copyOf(batches))).rejects.toThrow()
  lost.close()
  const pass = thread.open(options(1 << 20))
  expect(await pass.noteKeys(copyOf(batches))).toEqual({ ok: true, value: undefined })
  pass.close()
})
