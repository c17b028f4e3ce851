import { backoffMs, type Timer } from '@gregor/base'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import type { RecordCodec, ShardCore } from './core.ts'
import type { RuntimeObserver, RuntimePorts } from './ports.ts'
import { CoordinatorShard, type ShardRequest } from './shard.ts'

const loadBackoff = { minMs: 100, maxMs: 30_000 }
/**
 * How long `mayBeDeposed` returns true after an append forces a reload. This is long enough for clients to refresh
 * their metadata and find the new leader.
 */
const DOUBT_MS = 30_000
const BATCH_BYTES_MAX = 512 * 1024
const QUEUED_BYTES_MAX = 64 * 1024 * 1024

interface RuntimeOptions<Record, Input, Event> extends RuntimePorts {
  /** Creates the core that serves a partition in the given leader epoch. */
  readonly createCore: (partition: number, epoch: number) => ShardCore<Record, Input, Event>
  readonly codec: RecordCodec<Record>
  readonly observer: RuntimeObserver<Event>
  /** The maximum size of a batch that combines several appends. */
  readonly batchBytesMax?: number
  /** The maximum number of bytes queued per partition. Beyond that, writes fail with COORDINATOR_NOT_AVAILABLE. */
  readonly queuedBytesMax?: number
}

interface Leadership<Record, Input, Event> {
  readonly epoch: number
  /** Set only if this broker leads the partition and no reload is pending. */
  shard: CoordinatorShard<Record, Input, Event> | undefined
  retry: Timer | undefined
  failureCount: number
  /** The last time that a failed append forced the shard to reload, on the monotonic clock. */
  faultedAtMs: number
}

/** Like Kafka's CoordinatorRuntime, runs one coordinator for each partition that this broker leads in the topic. */
export class CoordinatorRuntime<Record, Input, Event> {
  private readonly options: RuntimeOptions<Record, Input, Event>
  private readonly leaderships = new Map<number, Leadership<Record, Input, Event>>()
  private closed = false

  constructor(options: RuntimeOptions<Record, Input, Event>) {
    this.options = options
  }

  /** Called when this broker gains or loses leadership of a partition. Changes from older epochs are ignored. */
  onLeadership(partition: number, leading: boolean, epoch: number): void {
    const known = this.leaderships.get(partition)
    if (this.closed || (known !== undefined && epoch < known.epoch)) return
    const holds = known?.shard !== undefined || known?.retry !== undefined
    if (leading && holds && known.epoch === epoch) return
    if (known !== undefined) this.unload(known)
    const leadership = { epoch, shard: undefined, retry: undefined, failureCount: 0, faultedAtMs: -Infinity }
    this.leaderships.set(partition, leadership)
    if (leading) this.load(partition, leadership)
  }

  submit<Response>(partition: number, request: ShardRequest<Input, Response>): Promise<Response> {
    const leadership = this.leaderships.get(partition)
    if (leadership?.shard !== undefined) return leadership.shard.submit(request)
    const loading = leadership?.retry !== undefined
    const code = loading ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS : ErrorCode.NOT_COORDINATOR
    return Promise.resolve(request.failure(code))
  }

  /**
   * Returns whether another broker may already lead the partition. A broker with a full disk hands over its leadership,
   * but may not learn of the leader change, because it cannot store new metadata.
   */
  mayBeDeposed(partition: number): boolean {
    const faultedAtMs = this.leaderships.get(partition)?.faultedAtMs ?? -Infinity
    return this.options.clock.monotonicMs() - faultedAtMs < DOUBT_MS
  }

  inject(partition: number, input: Input): void {
    this.leaderships.get(partition)?.shard?.inject(input)
  }

  /** Passes an input to every shard. If a shard is still loading, it gets the input after it has loaded. */
  broadcast(createInput: () => Input): void {
    for (const shard of this.shards()) shard.inject(createInput())
  }

  *shards(): Generator<CoordinatorShard<Record, Input, Event>> {
    for (const { shard } of this.leaderships.values()) if (shard !== undefined) yield shard
  }

  /**
   * Whether any partition of this broker cannot be served yet. The broker takes over a partition some time after the
   * metadata names it as the leader, and only then starts loading.
   */
  get isLoading(): boolean {
    const isActive = (partition: number): boolean => this.leaderships.get(partition)?.shard?.state === 'active'
    return !this.loadingPartitions().next().done || !this.options.log.inheritedPartitions().every(isActive)
  }

  *loadingPartitions(): Generator<number> {
    for (const [partition, { shard, retry }] of this.leaderships) {
      if (retry !== undefined || shard?.state === 'loading') yield partition
    }
  }

  *activePartitions(): Generator<number> {
    for (const [partition, { shard }] of this.leaderships) if (shard?.state === 'active') yield partition
  }

  close(): void {
    this.closed = true
    for (const leadership of this.leaderships.values()) this.unload(leadership)
    this.leaderships.clear()
  }

  private load(partition: number, leadership: Leadership<Record, Input, Event>): void {
    const { logger, createCore, batchBytesMax = BATCH_BYTES_MAX, queuedBytesMax = QUEUED_BYTES_MAX } = this.options
    const shard = new CoordinatorShard({
      ...this.options,
      partition,
      core: createCore(partition, leadership.epoch),
      logger: logger.child({ partition }),
      batchBytesMax,
      queuedBytesMax,
      onFault: (errorCode) => {
        logger.warn({ partition, error: errorInfo(errorCode).name }, 'Append failed; reloading the coordinator')
        leadership.faultedAtMs = this.options.clock.monotonicMs()
        this.loadLater(partition, leadership)
      }
    })
    leadership.shard = shard
    shard.load().then(
      () => {
        leadership.failureCount = 0
      },
      (error: unknown) => {
        if (leadership.shard !== shard) return
        logger.error({ partition, err: error }, 'Cannot load the coordinator from its partition; retrying')
        shard.close(ErrorCode.NOT_COORDINATOR)
        this.loadLater(partition, leadership)
      }
    )
  }

  private loadLater(partition: number, leadership: Leadership<Record, Input, Event>): void {
    if (this.leaderships.get(partition) !== leadership) return
    leadership.shard = undefined
    const delayMs = backoffMs(leadership.failureCount++, loadBackoff)
    leadership.retry = this.options.scheduler.after(delayMs, () => {
      leadership.retry = undefined
      this.load(partition, leadership)
    })
  }

  private unload(leadership: Leadership<Record, Input, Event>): void {
    leadership.retry?.cancel()
    leadership.retry = undefined
    leadership.shard?.close(ErrorCode.NOT_COORDINATOR)
    leadership.shard = undefined
  }
}
