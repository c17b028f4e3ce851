import { BrokerId, TopicId } from '@gregor/base'
import { ConfigResourceType, defaultBrokerConfig } from '@gregor/config'
import { MetadataStore } from '@gregor/metadata'
import { expect, test } from '@jest/globals'
import { setImmediate as yieldToEventLoop } from 'node:timers/promises'
import { ManualTime } from '../../../../test/support/manual-time.ts'
import { RecordingLogger } from '../../kafka-api/test/support/recording-logger.ts'
import { HeartbeatWatch } from '../src/index.ts'
import { MemoryBucket } from '../src/memory-bucket.ts'
import { heartbeatKey, writeJson } from '../src/topics/notes.ts'
import type { TopicPorts } from '../src/topics/ports.ts'

test("reports a dedicated controller that does not write to the brokers' bucket, until it does", async () => {
  const [time, bucket, image] = [new ManualTime(), new MemoryBucket(), new MetadataStore()]
  image.replay(1, [
    { type: 'topic', topicId: TopicId('AAAAAAAAAAAAAAAAAAAAAw'), name: 't' },
    {
      type: 'config',
      resourceType: ConfigResourceType.topic,
      resourceName: 't',
      key: 'remote.storage.enable',
      value: 'true'
    }
  ])
  const watch = new HeartbeatWatch({
    config: { values: defaultBrokerConfig },
    prefix: { bucket },
    controller: { image, leaderId: BrokerId(7) },
    clock: time,
    scheduler: time,
    logger: new RecordingLogger()
  } as unknown as TopicPorts)
  const problemAfter = async (rounds: number, { beats = false } = {}): Promise<string | undefined> => {
    for (let round = 0; round < rounds; round++) {
      const otherTopics = { count: 0, names: [] }
      if (beats) await writeJson(bucket, heartbeatKey, { writtenMs: time.wallMs(), everyMs: 30_000, otherTopics })
      time.advance(30_000)
      await yieldToEventLoop()
    }
    return watch.problem
  }
  expect(await problemAfter(4)).toBeUndefined()
  expect(await problemAfter(1)).toMatch('the active controller, node 7, does not write to this bucket')
  expect(await problemAfter(6, { beats: true })).toBeUndefined()
  expect(await problemAfter(4)).toMatch('node 7')
})
