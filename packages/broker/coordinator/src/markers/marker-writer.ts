import { asError, type Clock, TimeSlicedQueue, type Logger, type Scheduler, type Timer } from '@gregor/base'
import { errorInfo } from '@gregor/protocol'
import type { WriteTxnMarkersRequestInput, WriteTxnMarkersResponse } from '@gregor/protocol/messages/write-txn-markers'
import type { MarkerTask } from '../transaction/marker-task.ts'
import { markerOutcome, responseCodes, type Marker, markerRequest } from './marker-request.ts'

export interface MarkerPorts {
  /**
   * Returns a partition's leader, 'none' if it currently has no leader, or 'gone' if it was deleted.
   *
   * A partition that is missing from the metadata must have been deleted. A coordinator adds only partitions that it
   * knows about. The next coordinator knows about those partitions too, because the metadata log records their creation
   * before the leader change.
   */
  leaderOf(topic: string, partition: number): number | 'none' | 'gone'
  /** Sends a request to a broker, which may be this one. Rejects if there is no response. */
  send(broker: number, request: WriteTxnMarkersRequestInput): Promise<WriteTxnMarkersResponse>
}

interface MarkerWriterOptions {
  readonly ports: MarkerPorts
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly logger: Logger
  /** Called once the transaction's marker has been written to every partition that still exists. */
  readonly onWritten: (task: MarkerTask, statePartition: number) => void
  readonly onFailure: (error: string) => void
}

/** The maximum number of markers per request. */
const BATCH_MARKERS_MAX = 2_000
const RETRY_MS = 100

interface Ending {
  readonly task: MarkerTask
  readonly statePartition: number
  /** The number of partitions that do not have the marker yet. */
  left: number
  /** True if this broker no longer coordinates the transaction. */
  dropped: boolean
}

interface Item extends Marker {
  readonly ending: Ending
}

interface Destination {
  waiting: Item[]
  busy: boolean
}

/** Writes the markers that end transactions. Each broker gets one request at a time. Failed markers are retried. */
export class MarkerWriter {
  private readonly options: MarkerWriterOptions
  private readonly endings = new Map<MarkerTask, Ending>()
  private readonly destinations = new Map<number, Destination>()
  /** Completions are time-sliced, because one response may finish hundreds of transactions and wake their producers. */
  private readonly completions: TimeSlicedQueue<() => void>
  /** Markers that must be retried because the partition had no leader or the write was rejected. */
  private stranded: Item[] = []
  private retry: Timer | undefined
  private flushDeferred = false
  private closed = false

  constructor(options: MarkerWriterOptions) {
    this.options = options
    this.completions = new TimeSlicedQueue(options, (complete) => complete())
  }

  /** The number of markers not yet confirmed as written. */
  get pendingCount(): number {
    let count = 0
    for (const { left } of this.endings.values()) count += left
    return count
  }

  /** Whether a committed transaction still lacks a marker. */
  get hasCommits(): boolean {
    for (const task of this.endings.keys()) if (task.commit) return true
    return false
  }

  /** The number of markers that are waiting for a partition leader or for a retry. */
  get strandedCount(): number {
    return this.stranded.length
  }

  /** `statePartition` is the partition of __transaction_state that coordinates the transaction. */
  write(task: MarkerTask, statePartition: number): void {
    if (this.closed) return
    const ending: Ending = { task, statePartition, left: 0, dropped: false }
    const items = task.topics.flatMap(({ topic, partitions }) =>
      partitions.map((partition): Item => ({ task, topic, partition, ending }))
    )
    ending.left = items.length
    this.endings.set(task, ending)
    for (const item of items) this.route(item)
  }

  /** Drops the markers for a __transaction_state partition when this broker reloads it or stops leading it. */
  forget(statePartition: number): void {
    for (const ending of this.endings.values()) if (ending.statePartition === statePartition) this.drop(ending)
  }

  /** Called when the metadata changes, because partitions may have new leaders. */
  leadersChanged(): void {
    for (const item of this.stranded.splice(0)) this.route(item)
  }

  close(): void {
    this.closed = true
    this.retry?.cancel()
    for (const ending of this.endings.values()) this.drop(ending)
    this.stranded = []
  }

  private drop(ending: Ending): void {
    ending.dropped = true
    this.endings.delete(ending.task)
  }

  private route(item: Item): void {
    if (item.ending.dropped) return
    const leader = this.options.ports.leaderOf(item.topic, item.partition)
    // Defer this call, because the coordinator is still handling the current input.
    if (leader === 'gone') return this.options.scheduler.defer(() => this.done(item))
    if (leader === 'none') return this.strand(item)
    this.destination(leader).waiting.push(item)
    this.flushLater()
  }

  private destination(broker: number): Destination {
    let destination = this.destinations.get(broker)
    if (destination === undefined) this.destinations.set(broker, (destination = { waiting: [], busy: false }))
    return destination
  }

  private strand(item: Item): void {
    if (this.closed || item.ending.dropped) return
    this.stranded.push(item)
    this.retry ??= this.options.scheduler.after(RETRY_MS, () => {
      this.retry = undefined
      this.leadersChanged()
    })
  }

  /** Waits until the end of the event-loop iteration, so that all markers queued by then go into one request. */
  private flushLater(): void {
    if (this.flushDeferred) return
    this.flushDeferred = true
    this.options.scheduler.defer(() => {
      this.flushDeferred = false
      for (const [broker, destination] of this.destinations) void this.flush(broker, destination)
    })
  }

  private async flush(broker: number, destination: Destination): Promise<void> {
    if (destination.busy || this.closed || destination.waiting.length === 0) return
    const items = destination.waiting.splice(0, BATCH_MARKERS_MAX).filter(({ ending }) => !ending.dropped)
    if (items.length === 0) return this.flushLater()
    destination.busy = true
    try {
      const response = await this.options.ports.send(broker, markerRequest(items))
      const codeOf = responseCodes(response)
      for (const item of items) this.completions.add(() => this.onResponse(item, codeOf(item)))
    } catch (error) {
      this.options.onFailure('no response')
      this.options.logger.debug(
        { broker, err: asError(error) },
        'A broker did not respond to a request to write transaction markers'
      )
      for (const item of items) this.strand(item)
    } finally {
      destination.busy = false
    }
    if (destination.waiting.length > 0) this.flushLater()
  }

  private onResponse(item: Item, errorCode: number): void {
    if (item.ending.dropped) return
    const { topic, partition, task } = item
    const outcome = markerOutcome(errorCode)
    if (outcome === 'written') return this.done(item)
    const { name } = errorInfo(errorCode)
    this.options.onFailure(name)
    const fields = { topic, partition, transactionalId: task.transactionalId, error: name }
    if (outcome === 'fenced') {
      this.options.logger.warn(fields, 'Another coordinator is completing this transaction')
      return this.drop(item.ending)
    }
    if (outcome === 'superseded') {
      this.options.logger.warn(
        fields,
        'The transaction has already ended on one of its partitions: that partition has a newer producer epoch'
      )
      return this.done(item)
    }
    if (outcome === 'mirrored') {
      this.options.logger.warn(
        fields,
        'The transaction has no effect on one of its topics, because that topic has become a mirror'
      )
      return this.done(item)
    }
    this.options.logger.debug(fields, 'Failed to write a transaction marker; retrying')
    return this.strand(item)
  }

  private done({ ending }: Item): void {
    ending.left--
    if (ending.left > 0 || ending.dropped) return
    this.drop(ending)
    this.options.onWritten(ending.task, ending.statePartition)
  }
}
