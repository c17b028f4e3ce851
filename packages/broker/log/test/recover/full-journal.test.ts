import { expect, test } from '@jest/globals'
import { defaultBrokerConfig } from '@gregor/config'
import { setBaseOffset } from '@gregor/protocol'
import { memoryFileSystem } from '../../src/index.ts'
import { encodeBlock, encodeLabel, type JournalEntry } from '../../src/journal/journal-block.ts'
import { append, at, batchOf, flushed, openLogs, orders, smallLog, valuesOf } from '../support/logs.ts'

// If replay takes quadratic time in the number of entries, this test needs minutes and times out.
test('replays a journal file of the default size that holds only single records of one partition', async () => {
  const disk = memoryFileSystem()
  const log = await (await openLogs(disk)).open(orders, smallLog)
  append(log, ['x'])
  await flushed(log)

  const template = batchOf(['x'])
  const [name, topicId] = ['orders-0', orders.topicId]
  const label = encodeLabel({ name, topicId })
  const journal = Buffer.alloc(defaultBrokerConfig['log.journal.file.bytes'])
  let offset = 1
  const nextEntry = (): JournalEntry => {
    const batch = Buffer.from(template)
    setBaseOffset(batch, 0, offset)
    return { kind: 'data', name, topicId, label, segmentBase: 0, position: offset++ * batch.length, chunks: [batch] }
  }
  for (let size = 0, sequence = 1; size < journal.length - 20_000; sequence++) {
    for (const chunk of encodeBlock(sequence, Array.from({ length: 100 }, nextEntry))) {
      journal.set(chunk, size)
      size += chunk.length
    }
  }
  await disk.replaceFile('/data/00000000000000000001.journal', journal)

  const recovered = await (await openLogs(disk.crash())).open(orders, smallLog)
  // The in-memory disk never yields to the event loop, where Jest checks the timeout.
  await new Promise((resolve) => setTimeout(resolve))
  expect(offset).toBeGreaterThan(200_000)
  expect(await valuesOf(recovered, at(offset - 1))).toEqual([`${offset - 1}:x`])
}, 120_000)
