import { expect, test } from '@jest/globals'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import { recordingMetrics } from '../../../replication/test/support/recording-metrics.ts'
import { memoryFileSystem } from '../../src/index.ts'
import { compacted, put, seal } from '../support/compacted-log.ts'
import { openLogs, orders } from '../support/logs.ts'

test('the cleaner forgets a log that is deleted while it waits for compaction', async () => {
  const time = new ManualTime()
  const recorded = recordingMetrics()
  const waitingMs = (): number | undefined => {
    recorded.scrape()
    return recorded.values.get('kafka_log_logcleanermanager_time_since_last_run_ms')
  }
  const logs = await openLogs(memoryFileSystem(), { time, metrics: recorded.metrics })
  const log = await logs.open(orders, { ...compacted, 'min.compaction.lag.ms': 86_400_000 })
  put(log, ['a=1', 'a=2'])
  await seal(log)
  time.advance(1000)
  expect(waitingMs()).toBe(1000)
  await logs.delete(orders.topicId, orders.partition)
  expect(waitingMs()).toBe(0)
})
