import {
  BrokerId,
  LeaderEpoch,
  noMetrics,
  ok,
  PartitionEpoch,
  PartitionIndex,
  pause,
  silentLogger,
  TopicId,
  ZERO_TOPIC_ID
} from '@gregor/base'
import { ConfigResourceType } from '@gregor/config'
import {
  kinds,
  type Link,
  type LinkChange,
  type LinkIncident,
  type MetadataRecord,
  MetadataStore,
  type Mirror,
  recoveryPointRecords
} from '@gregor/metadata'
import { batchesOf, type BatchRules, type KafkaRecord, prepareBatch, recordsOf } from '@gregor/protocol'
import { type CreatableTopic, CreateTopicsApi, type CreateTopicsRequest } from '@gregor/protocol/messages/create-topics'
import type { ProduceRequest } from '@gregor/protocol/messages/produce'
import type { FetchRequest, LogWatcher } from '@gregor/replication'
import { SettlingTime } from '../../../../broker/controller/test/support/settling-time.ts'
import type { LinkContext } from '../../src/parts.ts'
import { RecordCopiers } from '../../src/records/record-copier.ts'
import type { PartitionReport } from '../../src/reports.ts'
import { BatchLog } from './batch-log.ts'
import { LogSource, SourceLog } from './log-source.ts'

const topicId = TopicId('orders-id')
const self = BrokerId(1)
const other = BrokerId(2)

class OwnLog extends BatchLog {
  /** If set, the followers have stopped at this offset. */
  stuckAt: number | undefined
  acceptsRecords = true
  isNew = false
  cutInEpoch = -1
  abortedAtCut: readonly object[] = []
  readonly unverifiable: object[] = []
  producers: readonly object[] = []
  readonly watchers = new Set<LogWatcher>()

  get committed(): number {
    return Math.min(this.stuckAt ?? Infinity, this.end)
  }

  releaseFollowers(): void {
    this.stuckAt = undefined
    for (const watcher of this.watchers) watcher.moved()
  }
}

interface Options {
  readonly topic?: string
  readonly partitions?: number
  readonly link?: Partial<Link>
  readonly mirror?: Partial<Mirror>
  readonly configs?: Readonly<Record<string, string>>
  /** The topic configs that this cluster's brokers set by default. */
  readonly defaults?: Readonly<Record<string, string>>
  readonly memoryBytes?: number
  /** If set, another broker in this state is the preferred leader. */
  readonly preferred?: { readonly fenced: boolean }
}

/** A broker that leads all partitions of the mirror `orders`, with its controller and its source. */
export class CopyingBroker {
  readonly time = new SettlingTime()
  readonly source = new LogSource(this.time)
  readonly image = new MetadataStore()
  readonly logs: OwnLog[]
  readonly changes: LinkChange[] = []
  /** The records of `orders.diverged`. */
  readonly saved: KafkaRecord[] = []
  readonly series = new Map<string, number>()
  /** The error code with which this cluster rejects writes. */
  produceError = 0
  /** The time at which the most recently applied group offsets were read. */
  offsetsReadMs: number | undefined
  copier: RecordCopiers | undefined
  /** While this is set, the controller is unavailable. */
  rejectsChanges = false
  readonly createdTopics: CreatableTopic[] = []
  /** The highest number of writes to `orders.diverged` that were in flight at the same time. */
  writesInFlightMax = 0
  #writesInFlight = 0
  readonly #config: object
  readonly #memoryBytes: number
  readonly #replicas: readonly BrokerId[]
  #collect = (): void => {}

  constructor({
    topic = 'orders',
    partitions = 1,
    link,
    mirror,
    configs = {},
    defaults,
    memoryBytes = 64 << 20,
    preferred
  }: Options = {}) {
    this.#memoryBytes = memoryBytes
    this.#replicas = preferred === undefined ? [self, other, BrokerId(3)] : [other, self, BrokerId(3)]
    this.source.topic = topic
    const inForce = { 'cleanup.policy': 'delete', 'delete.retention.ms': '86400000', ...defaults, ...configs }
    this.#config = {
      'cleanup.policy': inForce['cleanup.policy'].split(','),
      'delete.retention.ms': Number(inForce['delete.retention.ms']),
      'remote.storage.enable': configs['remote.storage.enable'] === 'true'
    }
    this.logs = Array.from({ length: partitions }, () => new OwnLog())
    this.source.logs = this.logs.map(() => new SourceLog())
    if (mirror?.hasSourceId === false) this.source.topicId = ZERO_TOPIC_ID
    const settings = { name: 'dr', bootstrap: ['source:1'], sourceClusterId: 'source', state: 'running', ...link }
    this.#replay([
      { type: 'topic', topicId, name: topic },
      ...this.logs.map((_, partition) => this.#withEpoch(partition, 100)),
      ...Object.entries(configs).map(
        ([key, value]) =>
          ({ type: 'config', resourceType: ConfigResourceType.topic, resourceName: topic, key, value }) as const
      ),
      kinds.links.record('dr', settings as Link),
      kinds.mirrors.record(topicId, { link: 'dr', topicId, hasSourceId: true, state: 'copying', sinceMs: 0, ...mirror })
    ])
    const brokers = this.image.brokers as Map<BrokerId, object>
    brokers.set(self, { id: self })
    if (preferred !== undefined) brokers.set(other, { id: other, ...preferred })
  }

  /** The first partition's log in this cluster. `theirs` is the same partition's log at the source. */
  get own(): OwnLog {
    return this.logs[0]!
  }

  get theirs(): SourceLog {
    return this.source.logs[0]!
  }

  get mirror(): Mirror {
    return this.image.mirrors.get(topicId)!
  }

  get incidents(): LinkIncident[] {
    return this.changes.flatMap((change) => (change.kind === 'add-incident' ? [change.incident] : []))
  }

  report(partition = 0): PartitionReport {
    return this.copier!.report('dr')[partition]!
  }

  leaderEpoch(partition = 0): number {
    return this.image.partition(topicId, PartitionIndex(partition))!.leaderEpoch
  }

  scrape(): Record<string, number> {
    this.#collect()
    return Object.fromEntries(this.series)
  }

  /** Starts the broker, or restarts it with the same logs and metadata. */
  start(): this {
    void this.copier?.stop()
    this.copier = new RecordCopiers(this.#context())
    return this
  }

  /** Waits until every partition has a recovery point that is newer than this call. */
  async caughtUp(): Promise<void> {
    const sinceMs = this.time.nowMs
    const isRecent = ({ recoveryPointMs = Infinity }: PartitionReport) => this.time.nowMs - recoveryPointMs > sinceMs
    await this.time
      .until(() => this.copier!.report('dr').every(isRecent))
      .catch((cause: unknown) => {
        throw new Error(JSON.stringify(this.copier!.report('dr').find((report) => !isRecent(report))), { cause })
      })
  }

  setLink(fields: Partial<Link> | undefined): void {
    this.#replay([kinds.links.record('dr', fields && { ...this.image.links.get('dr')!, ...fields })])
  }

  setMirror(fields: Partial<Mirror>): void {
    this.#replay([kinds.mirrors.record(topicId, { ...this.mirror, ...fields })])
  }

  /** Makes another broker the leader of the first partition. */
  loseLeadership(): void {
    this.#replay([this.#withEpoch(0, this.leaderEpoch() + 1, other)])
  }

  #replay(records: readonly MetadataRecord[]): void {
    const delta = this.image.replay(this.image.appliedIndex + 1, records)
    this.copier?.apply(delta)
  }

  #withEpoch(index: number, epoch: number, leader = self): MetadataRecord {
    const replicas = { replicas: this.#replicas, isr: [leader], elr: [], lastKnownElr: [], leader }
    const epochs = { leaderEpoch: LeaderEpoch(epoch), partitionEpoch: PartitionEpoch(epoch) }
    return { type: 'partition', topicId, partition: PartitionIndex(index), ...replicas, ...epochs }
  }

  async #change(change: LinkChange): Promise<void> {
    await pause(this.time, 5)
    if (this.rejectsChanges) throw new Error('no controller')
    this.changes.push(change)
    if (change.kind === 'move-mirrors') this.setMirror(change.transitions[0]!)
    if (change.kind === 'store-recovery-points') this.#replay(recoveryPointRecords(this.image, 'dr', change.points))
    if (change.kind === 'forget-recovery-point')
      this.#replay([kinds.recoveryPoints.record('dr', change.topicId, undefined)])
    if (change.kind !== 'raise-epochs') return
    this.#replay(
      change.partitions.map(({ partition, sourceEpoch }) =>
        this.#withEpoch(partition, Math.max(this.leaderEpoch(partition) + 1, sourceEpoch + 100))
      )
    )
  }

  #mirrorLog(partition: number): object {
    const log = this.logs[partition]!
    const leaderEpoch = this.leaderEpoch(partition)
    const getters = {
      isCurrent: () => this.leaderEpoch(partition) === leaderEpoch,
      logStartOffset: () => log.start,
      logEndOffset: () => log.end,
      lastEpoch: () => (log.end > log.start ? log.epochs.at(-1)![0] : -1),
      isNew: () => log.isNew,
      acceptsRecords: () => log.acceptsRecords,
      needsNewEpoch: () => log.cutInEpoch === leaderEpoch
    }
    const methods = {
      leaderEpoch,
      config: this.#config,
      readableEnd: () => log.committed,
      watch: (watcher: LogWatcher) => log.watchers.add(watcher),
      unwatch: (watcher: LogWatcher) => log.watchers.delete(watcher),
      producers: () => log.producers,
      append(records: Buffer) {
        for (const batch of batchesOf(records)) {
          if (batch.leaderEpoch >= leaderEpoch || log.cutInEpoch === leaderEpoch)
            throw new Error('the epoch is too low')
          if (batch.lastOffset >= log.end) log.add(records.subarray(batch.position, batch.position + batch.sizeBytes))
        }
        return ok(log.end)
      },
      noteUnverifiable: (batch: object) => log.unverifiable.push(batch),
      endOfEpoch(asked: number) {
        const end = log.endOfEpoch(asked)
        return end.epoch === undefined ? { epoch: -1, endOffset: log.start } : end
      },
      setLogStart: async (offset: number) => log.deleteBefore(offset),
      clear: async () => log.truncate(log.start),
      async cut(offset: number, aborted: readonly object[] = []) {
        log.abortedAtCut = aborted
        log.truncate(offset)
        log.cutInEpoch = leaderEpoch
      }
    }
    return Object.defineProperties(
      methods,
      Object.fromEntries(Object.entries(getters).map(([key, get]) => [key, { get }]))
    )
  }

  #localCluster(): object {
    const produce = async (_: unknown, { topicData }: ProduceRequest) => {
      const { records } = topicData[0]!.partitionData[0]!
      this.writesInFlightMax = Math.max(this.writesInFlightMax, ++this.#writesInFlight)
      await pause(this.time, 5)
      this.#writesInFlight--
      if (this.produceError === 0) this.saved.push(...recordsOf(records!, { decompressedBytesMax: Infinity }))
      return {
        responses: [{ partitionResponses: [{ errorCode: this.produceError, baseOffset: 0, recordErrors: [] }] }]
      }
    }
    const request = async (api: object, { topics }: CreateTopicsRequest) => {
      if (api !== CreateTopicsApi) return { errorCode: 0, producerId: 1, producerEpoch: 0 }
      this.createdTopics.push(...topics)
      return { topics: [{ errorCode: 0 }] }
    }
    return {
      request,
      any: async () => ({ request }),
      withLeader: (_: unknown, send: (leader: object) => unknown) => send({ request: produce })
    }
  }

  #context(): LinkContext {
    const { time, series } = this
    const keyOf = ({ name }: { name: string }, labels: object) => [name, ...Object.values(labels)].join(' ')
    const instrument = (metric: { name: string }, labels: object) => ({
      set: (value: number) => series.set(keyOf(metric, labels), value),
      inc: (by: number) => series.set(keyOf(metric, labels), (series.get(keyOf(metric, labels)) ?? 0) + by)
    })
    return {
      nodeId: self,
      image: this.image,
      replicas: {
        mirrorLog: (_: TopicId, partition: number) => ok(this.#mirrorLog(partition)),
        fetch: ({ entries: [entry], maxBytes }: FetchRequest, done: (outcomes: object[]) => void) => {
          const log = this.logs[entry!.partition]!
          done([{ errorCode: 0, records: log.read(entry!.fetchOffset, log.committed, maxBytes, true) }])
        }
      },
      local: {
        cluster: this.#localCluster(),
        clock: time,
        stopping: new AbortController().signal,
        pause: (delayMs: number, until?: AbortSignal) => pause(time, delayMs, until)
      },
      prepareBatch: async (batch: Buffer, rules: BatchRules) => prepareBatch(Buffer.from(batch), rules, 1 << 20),
      change: (change: LinkChange) => this.#change(change),
      dialSource: async () => this.source.dial,
      partitionReports: async () => this.copier!.report('dr'),
      offsetsAgeMs: async () => this.offsetsReadMs && time.nowMs - this.offsetsReadMs,
      memoryBytes: this.#memoryBytes,
      unpackedBytesMax: 6 << 20,
      clock: time,
      scheduler: time,
      logger: silentLogger,
      metrics: {
        ...noMetrics,
        counter: instrument,
        gauge: instrument,
        onScrape: (collect: () => void) => (this.#collect = collect),
        remove: (metric: { name: string }, labels: object) => series.delete(keyOf(metric, labels))
      }
    } as unknown as LinkContext
  }
}
