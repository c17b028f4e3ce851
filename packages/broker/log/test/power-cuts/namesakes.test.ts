import { expect, test } from '@jest/globals'
import { TopicId } from '@gregor/base'
import { append, flushed, openLogs, orders, smallLog, valuesOf } from '../support/logs.ts'
import { EXTREMES } from '../support/power-cuts.ts'
import { DiskModel, diskOf, recordingDisk } from '../support/recording-disk.ts'

test('a topic keeps its records after a power cut, and a later topic with the same name does not inherit them', async () => {
  const disk = recordingDisk()
  const logs = await openLogs(disk)
  const created = disk.operations.length
  const log = await logs.open(orders, smallLog)
  append(log, ['of the first topic'])
  await flushed(log)
  const durable = disk.operations.length
  await logs.close()

  const later = { ...orders, topicId: TopicId('QmVpbmcgYW5vdGhlciBvbg') }
  const model = new DiskModel()
  for (const [index, operation] of disk.operations.entries()) {
    model.apply(operation)
    if (index < created) continue
    for (const fate of EXTREMES) {
      const content = model.survivors(fate)
      const fresh = await openLogs(diskOf(content))
      expect(await valuesOf(await fresh.open(later, smallLog))).toEqual([])
      if (index < durable) continue
      const again = await openLogs(diskOf(content))
      expect(await valuesOf(await again.open(orders, smallLog))).toEqual(['0:of the first topic'])
    }
  }
})
