import { describe, expect, test } from '@jest/globals'
import { batchBytesOf } from '@gregor/protocol'
import { CorruptLogError, type MemoryFileSystem, memoryFileSystem, type PartitionLog } from '../src/index.ts'
import { append, at, batchOf, epoch, flushed, openLogs, orders, readAll, smallLog, valuesOf } from './support/logs.ts'

const directory = '/data/orders-0'
const first = `${directory}/00000000000000000000.log`
const config = { ...smallLog, 'segment.bytes': 700, 'index.interval.bytes': 100 }
/** Only one out of every `step` bits is flipped. A full run flips every bit. */
const step = Number(process.env['DAMAGE_STEP'] ?? 1)

/**
 * Creates a log with thirty batches in several segments. `stopped` determines whether the log is shut down cleanly or
 * killed as if by kill -9.
 */
async function stoppedLog(
  stopped: 'clean' | 'killed',
  batches = 30,
  intervalMs = 0
): Promise<{ disk: MemoryFileSystem; content: Buffer }> {
  const disk = memoryFileSystem()
  const logs = await openLogs(disk)
  const log = await logs.open(orders, config)
  for (let index = 0; index < batches; index++) {
    const producer = { producerId: 1, producerEpoch: 0, baseSequence: index }
    append(log, [`value ${index}`], {
      ...producer,
      inEpoch: index >> 3,
      timestamp: 1_700_000_000_000 + index * intervalMs
    })
  }
  await flushed(log)
  const content = await readAll(log)
  if (stopped === 'clean') {
    await logs.close()
    return { disk, content }
  }
  const killed = disk.kill()
  await killed.remove('/data/recovery-point-offset-checkpoint')
  return { disk: killed, content }
}

async function reopen(disk: MemoryFileSystem): Promise<PartitionLog> {
  return (await openLogs(disk)).open(orders, config)
}

async function change(disk: MemoryFileSystem, path: string, edit: (content: Buffer) => Buffer | void): Promise<void> {
  const content = await disk.readFile(path)
  await disk.replaceFile(path, edit(content) ?? content)
}

async function filesOf(disk: MemoryFileSystem, suffix: string): Promise<string[]> {
  return (await disk.list(directory)).filter((name) => name.endsWith(suffix)).map((name) => `${directory}/${name}`)
}

async function lastSegment(disk: MemoryFileSystem): Promise<string> {
  return (await filesOf(disk, '.log')).at(-1)!
}

describe('after a crash', () => {
  test('a batch torn at any byte is truncated, and earlier batches are kept', async () => {
    const { disk, content } = await stoppedLog('killed')
    const path = await lastSegment(disk)
    const whole = await disk.readFile(path)
    const torn = whole.subarray(-batchBytesOf(whole))
    for (let kept = 0; kept < torn.length; kept++) {
      await change(disk, path, () => whole.subarray(0, whole.length - torn.length + kept))
      const log = await reopen(disk)
      expect(log.logEndOffset).toBe(29)
      expect((await readAll(log)).equals(content.subarray(0, content.length - torn.length))).toBe(true)
      expect(log.activeProducers()[0]!.lastSequence).toBe(28)
    }
  })

  test.each([
    ['zeros', (length: number) => Buffer.alloc(length)],
    ['garbage', (length: number) => Buffer.from(Array.from({ length }, (_, index) => (index * 37) & 0xff))]
  ])('%s after the last batch are truncated', async (_, garbage) => {
    const { disk, content } = await stoppedLog('killed')
    await change(disk, await lastSegment(disk), (whole) => Buffer.concat([whole, garbage(1000)]))
    const log = await reopen(disk)
    expect((await readAll(log)).equals(content)).toBe(true)
    append(log, ['next'], { inEpoch: 9 })
    expect((await valuesOf(log)).at(-1)).toBe('30:next')
  })

  test('indexes are rebuilt if they are missing, short or full of garbage', async () => {
    const edits: ((content: Buffer) => Buffer | undefined)[] = [
      () => undefined,
      (content) => content.subarray(0, content.length - 5),
      (content) => Buffer.alloc(content.length + 7),
      (content) => content.fill(0xee)
    ]
    for (const edit of edits) {
      const { disk, content } = await stoppedLog('killed')
      for (const path of [...(await filesOf(disk, '.index')), ...(await filesOf(disk, '.timeindex'))]) {
        const edited = edit(await disk.readFile(path))
        if (edited === undefined) await disk.remove(path)
        else await disk.replaceFile(path, edited)
      }
      const log = await reopen(disk)
      expect((await readAll(log, at(0), 1)).equals(content)).toBe(true)
    }
  })

  test('the log fails to open if valid batches follow a flipped bit, and the error says what to do', async () => {
    const { disk } = await stoppedLog('killed')
    await change(disk, await lastSegment(disk), (content) => {
      content[70]! ^= 1
    })
    await expect(reopen(disk)).rejects.toThrow(CorruptLogError)
    await expect(reopen(disk)).rejects.toThrow(/orders-0.*damaged.*position 0 of .*\.log.*move the directory away/)
  })

  test('the log is never truncated if valid batches follow a flipped bit (simulator seed 3723)', async () => {
    const { disk } = await stoppedLog('killed')
    const path = await lastSegment(disk)
    const whole = Buffer.from(await disk.readFile(path))
    const end = batchBytesOf(whole)
    expect(end).toBeLessThan(whole.length)
    // Iterate over the bits that the checksum covers, starting with the attributes.
    for (let bit = 21 * 8; bit < end * 8; bit += step) {
      const flipped = Buffer.from(whole)
      flipped[bit >> 3]! ^= 1 << (bit & 7)
      await disk.replaceFile(path, flipped)
      await expect(reopen(disk)).rejects.toThrow(CorruptLogError)
    }
  })

  test('a flipped bit in the last batch, outside the leader epoch field, does not cause truncation (seed 1508)', async () => {
    const { disk } = await stoppedLog('killed', 28)
    const path = await lastSegment(disk)
    const whole = Buffer.from(await disk.readFile(path))
    const starts = [0]
    while (starts.at(-1)! < whole.length) starts.push(starts.at(-1)! + batchBytesOf(whole, starts.at(-1)))
    for (let bit = starts.at(-2)! * 8; bit < whole.length * 8; bit += step) {
      const position = (bit >> 3) - starts.at(-2)!
      if (position >= 12 && position < 16) continue
      const flipped = Buffer.from(whole)
      flipped[bit >> 3]! ^= 1 << (bit & 7)
      await disk.replaceFile(path, flipped)
      const opened = await reopen(disk).catch((error: unknown) => error)
      expect({ position, opened }).toEqual({ position, opened: expect.any(CorruptLogError) })
    }
  })

  test('a flipped bit in a zero-filled record is not mistaken for sectors lost in a crash', async () => {
    const disk = memoryFileSystem()
    const log = await (await openLogs(disk)).open(orders, smallLog)
    for (let index = 0; index < 3; index++) append(log, ['\0'.repeat(2000)])
    await flushed(log)
    const killed = disk.kill()
    await change(killed, first, (content) => {
      content[batchBytesOf(content) + 1000]! ^= 4
    })
    await expect((await openLogs(killed)).open(orders, smallLog)).rejects.toThrow(CorruptLogError)
  })

  test('the log cannot be opened if any segment other than the last one is damaged', async () => {
    const { disk } = await stoppedLog('killed')
    await change(disk, first, (content) => content.subarray(0, content.length - 3))
    await expect(reopen(disk)).rejects.toThrow(CorruptLogError)
  })

  test('a missing segment prevents the log from opening', async () => {
    const { disk } = await stoppedLog('killed')
    await disk.remove((await filesOf(disk, '.log'))[1]!)
    await expect(reopen(disk)).rejects.toThrow(/\.log is missing/)
    const unlisted = disk.kill()
    await unlisted.remove(`${directory}/manifest.tmp`)
    await expect(reopen(unlisted)).rejects.toThrow(/ends before offset .*, but the next segment is /)
  })

  test('a log that ends before its recovery point fails to open', async () => {
    const { disk } = await stoppedLog('killed')
    await disk.replaceFile('/data/recovery-point-offset-checkpoint', '0\n1\norders 0 30\n')
    await change(disk, await lastSegment(disk), (content) => content.subarray(0, content.length - 1))
    await expect(reopen(disk)).rejects.toThrow(CorruptLogError)
  })

  test('segments below the recovery point are not read', async () => {
    const { disk } = await stoppedLog('killed')
    await disk.replaceFile('/data/recovery-point-offset-checkpoint', '0\n1\norders 0 30\n')
    const read = new Set<string>()
    disk.intercept(({ kind, path }) => {
      if (kind === 'read' && path.endsWith('.log')) read.add(path)
    })
    await reopen(disk)
    expect([...read]).toEqual([await lastSegment(disk)])
  })

  test('a segment is checked only from its last recovery mark onward', async () => {
    const disk = memoryFileSystem()
    const big = { ...config, 'segment.bytes': 1 << 20 }
    const log = await (await openLogs(disk, { recoveryMarkBytes: 2000 })).open(orders, big)
    for (let index = 0; index < 100; index++) {
      append(log, [`value ${index}`], { inEpoch: index >> 4, timestamp: 1_700_000_000_000 + ((index * 7) % 50) })
      if (index % 10 === 0) await flushed(log)
    }
    await flushed(log)
    const content = await readAll(log)
    const marks = await filesOf(disk, '.snapshot')
    expect(marks).toHaveLength(1)
    const killed = disk.kill()
    // Data below the recovery mark is not checked, so only damage after the mark is detected.
    await change(killed, first, (bytes) => {
      bytes[batchBytesOf(bytes) - 3]! ^= 1
    })
    const recovered = await (await openLogs(killed)).open(orders, big)
    expect(recovered).toMatchObject({ logEndOffset: 100, lastEpoch: 6 })
    expect((await readAll(recovered, at(1), 1)).equals(content.subarray(batchBytesOf(content)))).toBe(true)
    expect((await recovered.maxTimestampOffset(at(100)))?.timestampMs).toBe(1_700_000_000_049)
    for (const path of await filesOf(killed, 'index')) await killed.remove(path)
    await expect((await openLogs(killed.kill())).open(orders, big)).rejects.toThrow(CorruptLogError)
  })

  test('a torn batch is truncated even if its record values look like valid batches', async () => {
    const disk = memoryFileSystem()
    const log = await (await openLogs(disk)).open(orders, config)
    append(log, ['a'])
    const inner = batchOf(['inside'], { baseOffset: 1 })
    append(log, [inner.toString('latin1'), 'x'.repeat(300)])
    await flushed(log)
    const killed = disk.kill()
    await change(killed, first, (bytes) => bytes.subarray(0, bytes.length - 10))
    expect(await valuesOf(await (await openLogs(killed)).open(orders, config))).toEqual(['0:a'])
  })

  test('if the newest producer snapshot is damaged, the state is rebuilt from an older snapshot and the batches', async () => {
    const { disk } = await stoppedLog('killed')
    await change(disk, (await filesOf(disk, '.snapshot')).at(-1)!, (content) => {
      content[12]! ^= 1
    })
    expect((await reopen(disk)).activeProducers()).toMatchObject([{ producerId: 1, lastSequence: 29 }])
  })

  test.each(['missing', 'damaged', 'from a future that was undone'])(
    'epochs are read from the batches if the epoch file is %s',
    async (state) => {
      const { disk } = await stoppedLog('killed')
      const path = `${directory}/leader-epoch-checkpoint`
      if (state === 'missing') await disk.remove(path)
      else if (state === 'damaged') await disk.replaceFile(path, '0\n5\n0 0\n')
      else await disk.replaceFile(path, '0\n3\n0 0\n1 8\n77 40\n')
      const log = await reopen(disk)
      expect(log.epochForOffset(at(15))).toBe(1)
      expect(log.endOffsetForEpoch(epoch(1))).toEqual({ epoch: 1, endOffset: 16 })
      expect(log.lastEpoch).toBe(3)
    }
  )

  test('damaged checkpoints are ignored', async () => {
    const { disk, content } = await stoppedLog('killed')
    for (const name of ['recovery-point', 'replication', 'log-start'])
      await disk.replaceFile(`/data/${name}-offset-checkpoint`, 'x')
    const log = await reopen(disk)
    expect((await readAll(log)).equals(content)).toBe(true)
    expect(log.highWatermark).toBe(0)
  })

  test('the log restarts empty if its start offset is beyond its end offset', async () => {
    const { disk } = await stoppedLog('killed')
    await disk.replaceFile('/data/log-start-offset-checkpoint', '0\n1\norders 0 100\n')
    const log = await reopen(disk)
    expect(log).toMatchObject({ logStartOffset: 100, logEndOffset: 100, highWatermark: 100 })
    expect(append(log, ['x'], { inEpoch: 9 })).toBe(100)
    expect(await filesOf(disk, '.log')).toHaveLength(0)
  })

  test('leftover files from interrupted operations are removed', async () => {
    const { disk, content } = await stoppedLog('killed')
    for (const name of [
      '00000000000000000000.log.deleted',
      '00000000000000000007.index',
      'leader-epoch-checkpoint.tmp',
      '00000000000000000000.log.cleaned'
    ]) {
      await disk.replaceFile(`${directory}/${name}`, 'x')
    }
    const log = await reopen(disk)
    expect((await readAll(log)).equals(content)).toBe(true)
    expect((await disk.list(directory)).filter((name) => /deleted|tmp|cleaned|07\.index/.test(name))).toEqual([
      'manifest.tmp'
    ])
  })
})

describe('after a clean shutdown', () => {
  test.each([0, 1])(
    'opening a log reads only its first and last batches (timestamps %i ms apart)',
    async (intervalMs) => {
      const { disk, content } = await stoppedLog('clean', 30, intervalMs)
      let reads = 0
      disk.intercept(({ kind, path }) => {
        if (kind === 'read' && path.endsWith('.log')) reads++
      })
      const log = await reopen(disk)
      expect(reads).toBe(2)
      expect(log).toMatchObject({ logEndOffset: 30, flushedOffset: 30, lastEpoch: 3 })
      expect((await readAll(log)).equals(content)).toBe(true)
    }
  )

  test('the clean-shutdown marker is trusted only once', async () => {
    const { disk } = await stoppedLog('clean')
    expect((await openLogs(disk)).cleanShutdown).toBe(true)
    expect((await openLogs(disk.kill())).cleanShutdown).toBe(false)
  })

  test('a directory written by Kafka can be opened even though it has no final snapshot or topic id', async () => {
    const { disk, content } = await stoppedLog('clean')
    for (const path of await filesOf(disk, '.snapshot')) await disk.remove(path)
    await disk.remove(`${directory}/partition.metadata`)
    const log = await reopen(disk)
    expect((await readAll(log)).equals(content)).toBe(true)
    expect(log.activeProducers()).toMatchObject([{ lastSequence: 29 }])
    expect((await disk.readFile(`${directory}/partition.metadata`)).toString()).toContain(orders.topicId)
  })

  test('missing indexes are rebuilt', async () => {
    const { disk, content } = await stoppedLog('clean')
    for (const path of [...(await filesOf(disk, '.index')), ...(await filesOf(disk, '.timeindex'))])
      await disk.remove(path)
    const log = await reopen(disk)
    expect((await readAll(log, at(0), 1)).equals(content)).toBe(true)
  })
})
