import { setImmediate as yieldToEventLoop } from 'node:timers/promises'
import { err, PartitionIndex, type TopicId } from '@gregor/base'
import { ConfigResourceType, defaultBrokerConfig, defaultTopicConfig, type ShareSettings } from '@gregor/config'
import type { SharePartitionKey } from '@gregor/coordinator'
import { featureRecord, shareVersion } from '@gregor/metadata'
import { batchesOf, type CompressionCodec, ErrorCode, errorInfo, type KafkaRecord, recordsOf } from '@gregor/protocol'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import { FakeCluster } from '../../../kafka-api/test/support/fake-cluster.ts'
import { RecordingLogger } from '../../../kafka-api/test/support/recording-logger.ts'
import { recordingMetrics } from '../../../replication/test/support/recording-metrics.ts'
import { type DeadLetterTopics, SharePartitionManager, type SharePartitionReport } from '../../src/index.ts'
import { MemoryLog } from './memory-log.ts'
import { MemoryStates } from './memory-states.ts'
import { Worker } from './worker.ts'

const GROUP = 'workers'
type Configs = Readonly<Record<string, string | number | boolean>>

export interface Job {
  readonly key?: string
  readonly value?: string
  readonly headers?: Readonly<Record<string, string | number | null>>
}

export interface LeaderOptions {
  /** The group's configs. By default, the group starts at the earliest record. */
  readonly configs?: Configs
  readonly settings?: Partial<ShareSettings>
  readonly topics?: Readonly<Record<string, number>>
  readonly windowsBytesMax?: number
}

/** Simulates the partition leader for one share group. The logs, coordinators and dead-letter topics are in memory. */
export class Leader {
  readonly time = new ManualTime()
  readonly cluster = new FakeCluster()
  readonly states = new MemoryStates()
  readonly logger = new RecordingLogger()
  readonly metrics = recordingMetrics()
  readonly manager: SharePartitionManager
  readonly logs = new Map<SharePartitionKey, MemoryLog>()
  readonly letters: (KafkaRecord & { readonly partition: number })[] = []
  /** The error code that the dead-letter topic returns. */
  letterCode: number = ErrorCode.NONE

  constructor({ configs = {}, settings = {}, topics = { jobs: 1 }, windowsBytesMax = 2 ** 27 }: LeaderOptions = {}) {
    this.setLevel(2)
    this.configure({ 'share.auto.offset.reset': 'earliest', ...configs })
    for (const [name, count] of Object.entries(topics)) {
      const topicId = this.cluster.addTopic({ name, leaders: Array.from({ length: count }, () => 1) })
      for (let partition = 0; partition < count; partition++) {
        const key = { groupId: GROUP, topicId, partition: PartitionIndex(partition) }
        this.logs.set(key, new MemoryLog(name))
        this.states.initialize(key)
      }
    }
    this.manager = new SharePartitionManager({
      clock: this.time,
      scheduler: this.time,
      logger: this.logger,
      metrics: this.metrics.metrics,
      metadata: this.cluster,
      shareStates: this.states,
      settings: () => ({ ...defaultBrokerConfig, ...settings }),
      windowsBytesMax,
      deadLetterTopics: this.#deadLetterTopics(),
      replicas: {
        ledLog: (topicId, partition) => this.#logOf({ topicId, partition })?.led() ?? err(ErrorCode.UNKNOWN_TOPIC_ID),
        listOffset: (entry, { readCommitted }) =>
          Promise.resolve(this.#logOf(entry)!.listOffset(entry.timestamp, readCommitted)),
        fetch: (request, done) => {
          done(request.entries.map((entry) => this.#logOf(entry)!.read(entry, request)))
          return () => {}
        }
      }
    })
  }

  get key(): SharePartitionKey {
    return [...this.logs.keys()][0]!
  }

  get log(): MemoryLog {
    return this.logs.get(this.key)!
  }

  worker(memberId = 'a'): Worker {
    return new Worker(this, memberId)
  }

  setLevel(level: number): void {
    this.cluster.replay([featureRecord(shareVersion, level)])
  }

  configure(configs: Configs, type: number = ConfigResourceType.group, name = GROUP): void {
    for (const [key, value] of Object.entries(configs)) this.cluster.setConfig(type, name, key, String(value))
  }

  addTopic(name: string, configs: Configs, partitions = 1): void {
    this.cluster.addTopic({ name, leaders: Array.from({ length: partitions }, () => 1) })
    this.configure(configs, ConfigResourceType.topic, name)
  }

  /** Writes one batch. */
  produce(
    jobs: number | readonly Job[],
    {
      log = this.log,
      ...batch
    }: { log?: MemoryLog; compression?: CompressionCodec; producerId?: number; transactional?: true } = {}
  ): void {
    const all: readonly Job[] = typeof jobs === 'number' ? Array.from({ length: jobs }, () => ({})) : jobs
    const records = all.map(({ key, value = 'job', headers = {} }) => ({
      timestamp: this.time.wallMs(),
      key: key === undefined ? null : Buffer.from(key),
      value: Buffer.from(value),
      headers: Object.entries(headers).map(([name, text]) => ({
        key: name,
        value: text === null ? null : Buffer.from(String(text))
      }))
    }))
    log.append({ records, ...batch })
  }

  /** Advances the clock and waits for all resulting work. */
  async pass(ms = 0): Promise<void> {
    this.time.advance(ms)
    for (let turn = 0; turn < 4; turn++) await yieldToEventLoop()
  }

  report(offset?: number): SharePartitionReport {
    return this.manager.report(this.key, offset)!
  }

  metric(name: string): number | undefined {
    this.metrics.scrape()
    return this.metrics.values.get(name)
  }

  #logOf({ topicId, partition }: { readonly topicId: TopicId; readonly partition: number }): MemoryLog | undefined {
    return [...this.logs].find(([key]) => key.topicId === topicId && key.partition === partition)?.[1]
  }

  #deadLetterTopics(): DeadLetterTopics {
    const configOf: DeadLetterTopics['configOf'] = (name) => {
      const set = this.cluster.image.configOverrides(ConfigResourceType.topic, name)
      return {
        'errors.deadletterqueue.group.enable': set.get('errors.deadletterqueue.group.enable') === 'true',
        'max.message.bytes': Number(set.get('max.message.bytes') ?? defaultTopicConfig['max.message.bytes'])
      }
    }
    return {
      configOf,
      create: (name) => {
        this.addTopic(name, { 'errors.deadletterqueue.group.enable': true })
        return Promise.resolve(undefined)
      },
      write: ({ name }, partition, batch) => {
        const errorCode =
          batch.length > configOf(name)['max.message.bytes'] ? ErrorCode.MESSAGE_TOO_LARGE : this.letterCode
        if (errorCode !== ErrorCode.NONE) return Promise.resolve({ errorCode, errorMessage: errorInfo(errorCode).name })
        for (const { position: at } of batchesOf(batch)) {
          for (const record of recordsOf(batch, { at, decompressedBytesMax: 2 ** 30 }))
            this.letters.push({ ...record, partition })
        }
        return Promise.resolve(undefined)
      }
    }
  }
}
