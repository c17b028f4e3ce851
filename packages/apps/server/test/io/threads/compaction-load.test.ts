import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from '@jest/globals'
import { BrokerId, LeaderEpoch, noMetrics, PartitionIndex, silentLogger, TopicId } from '@gregor/base'
import { defaultBrokerConfig, parseBrokerConfig } from '@gregor/config'
import { type LogConfig, nodeFileSystem, noDirectoryLocks, openLogManager } from '@gregor/log'
import { MetadataStore } from '@gregor/metadata'
import { buildRecordBatch } from '@gregor/protocol'
import { garbageCollector } from '../../../src/tuning/io/garbage-collector.ts'
import { CompactionThread } from '../../../src/io/threads/compaction-thread.ts'
import { nodeClock, nodeRandom, nodeScheduler } from '../../../src/io/node-ports.ts'
import { topicSettings } from '../../../src/node/storage/topic-settings.ts'

const directory = mkdtempSync(join(tmpdir(), 'gregor-compaction-'))
/** Worker threads can run only compiled code. */
const thread = new CompactionThread(new URL('../../../dist/io/threads/compaction-worker.js', import.meta.url))
afterAll(async () => {
  await thread.close()
  rmSync(directory, { recursive: true })
})

const KEYS = 100_000
const BATCH_RECORDS = 1000

/** Returns this thread's CPU time in milliseconds. Unlike elapsed time, it does not depend on the machine's load. */
const eventLoopMs = (): number => {
  const spent = readFileSync(`/proc/self/task/${process.pid}/schedstat`, 'latin1').split(' ')[0]
  return Number(spent) / 1e6
}

function logConfig(): LogConfig {
  const { config } = parseBrokerConfig(new Map([['log.cleanup.policy', 'compact']]))
  const settings = topicSettings({ image: new MetadataStore(), nodeId: BrokerId(1), config })('keys')
  return { ...settings, 'segment.bytes': 1024 * 1024 }
}

const onLinux = process.platform === 'linux' ? test : test.skip
onLinux(
  'the event loop does only a small fraction of the compaction work',
  async () => {
    const logs = await openLogManager({
      ...defaultBrokerConfig,
      directories: [directory],
      fileSystem: nodeFileSystem,
      locks: noDirectoryLocks,
      clock: nodeClock,
      scheduler: nodeScheduler,
      random: nodeRandom,
      logger: silentLogger,
      metrics: noMetrics,
      'log.scrub.bytes.per.second': 0,
      'log.cleaner.backoff.ms': 100,
      openCompactionPass: thread.open
    })
    const identity = { topicId: TopicId('MkU3OEVBNTcwNTJENDM2Qg'), topic: 'keys', partition: PartitionIndex(0) }
    const log = await logs.open(identity, logConfig())
    for (let first = 0; first < 2 * KEYS; first += BATCH_RECORDS) {
      const records = Array.from({ length: BATCH_RECORDS }, (_, index) => {
        const key = Buffer.from(`key ${(first + index) % KEYS}`)
        return { key, value: key, timestamp: Date.now() }
      })
      log.appendAsLeader(buildRecordBatch({ records }), { leaderEpoch: LeaderEpoch(0), origin: 'coordinator' })
      if (first % 20_000 === 0) await new Promise((resolve) => log.onProgress(resolve))
    }
    while (log.flushedOffset < log.logEndOffset) await new Promise((resolve) => setTimeout(resolve, 10))
    // The heap also holds the modules of earlier test files. Collecting it takes longer than the whole compaction, so
    // a collection must not become due during the measurement.
    garbageCollector()()
    const before = { sizeBytes: log.sizeBytes, loop: eventLoopMs(), all: process.cpuUsage() }
    log.setHighWatermark(log.logEndOffset)
    log.setConfig(logConfig())
    while (log.sizeBytes > 0.7 * before.sizeBytes) await new Promise((resolve) => setTimeout(resolve, 50))
    const { user, system } = process.cpuUsage(before.all)
    const share = (eventLoopMs() - before.loop) / ((user + system) / 1000)
    expect(share).toBeLessThan(0.4)
    await logs.close()
  },
  120_000
)
