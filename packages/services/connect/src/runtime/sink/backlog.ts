import { type Clock, groupBy } from '@gregor/base'
import { type Consumer, partitionText, type TopicPartition } from '@gregor/client'
import { RecordError } from '@gregor/data'
import { type KafkaOffset, OrderError, readOfHeaders, type SinkBatch, TableError } from '../../kit/index.ts'
import { endsOf, type HalvingPorts, writeHalving } from './halving.ts'
import { GRACE_MS, type Holds, type Obstacle } from './holds.ts'
import { type Part, WaitingRecords } from './waiting-records.ts'

/** An early record is a bad record if it still cannot be written when the connector has had no backlog for this long. */
const PATIENCE_MS = 30_000
const RETRY_MS = 100
/** For partitions that have not advanced for `GRACE_MS`. */
const SLOW_RETRY_MS = 2000

/** Shared by a connector's tasks, because one task may have the record that another is waiting for. */
export interface Activity {
  /** When a task last had a backlog or a held partition. */
  busyAtMs: number
}

export interface BacklogPorts extends HalvingPorts {
  readonly clock: Clock
  readonly consumer: Pick<Consumer, 'pause' | 'resume'>
  readonly holds: Holds
  readonly activity: Activity
  /** Whether `reject` accepts bad records. */
  readonly tolerates: boolean
  /** Makes buffered records durable, because an operator may skip past a hold. */
  readonly flush: () => Promise<void>
}

const isLocal = (error: unknown): error is Error => error instanceof RecordError || error instanceof TableError

function partsOf({ records, ends }: SinkBatch): Part[] {
  const byPlace = groupBy(records, ({ origin }) => partitionText(origin))
  return ends.map((end) => ({ records: byPlace.get(partitionText(end)) ?? [], end }))
}

const batchOf = (parts: readonly Part[]): SinkBatch => ({
  records: parts.flatMap(({ records }) => records),
  ends: parts.map(({ end }) => end)
})

/**
 * Writes batches so that a failure in one partition does not stop the others. A partition whose record or table is at
 * fault is held. A record that came too early waits in memory, together with the records after it, because what it
 * needs may be among them. Each partition is written in order, so its offset always tells what the target has.
 */
export class Backlog {
  readonly #ports: BacklogPorts
  readonly #waiting = new Map<string, WaitingRecords>()
  /** The offset that the writer has reached in each partition. */
  readonly #positions = new Map<string, KafkaOffset>()
  #retryAtMs = 0
  #slowRetryAtMs = 0

  constructor(ports: BacklogPorts) {
    this.#ports = ports
  }

  /** How soon `retry` has work. */
  get dueInMs(): number {
    return this.#waiting.size === 0 ? Infinity : Math.max(0, this.#retryAtMs - this.#nowMs())
  }

  get obstacles(): Obstacle[] {
    const graceMs = GRACE_MS + (this.#ports.tolerates ? PATIENCE_MS : 0)
    const early = Array.from(this.#waiting.values(), ({ records, error, advancedAtMs }) => {
      const { topic, partition, offset } = records[0]!.origin
      const reason = `The record at offset ${offset} of topic ${topic}, partition ${partition} is waiting for a change to another row: ${error.message.replace(/\.$/, '')}. If that change will not arrive, correct the row in the target or drop the constraint.`
      return { topic, reason, stoppedAtMs: advancedAtMs + graceMs }
    })
    return [...this.#ports.holds.obstacles, ...early]
  }

  start(positions: readonly KafkaOffset[]): void {
    for (const position of positions) this.#positions.set(partitionText(position), position)
  }

  async write(batch: SinkBatch): Promise<void> {
    const { holds } = this.#ports
    const isTroubled = (end: KafkaOffset): boolean =>
      this.#waiting.has(partitionText(end)) || holds.has(end) || holds.tableErrorOf(end.topic) !== undefined
    if (this.#waiting.size + holds.size === 0 || !batch.ends.some(isTroubled)) return this.#writeTogether(batch)
    const parts = partsOf(batch)
    const healthy = parts.filter(({ end }) => !isTroubled(end))
    for (const part of parts.filter(({ end }) => isTroubled(end))) {
      const waiting = this.#waiting.get(partitionText(part.end))
      if (waiting === undefined) await this.#writeAlone(part)
      else waiting.append(part, this.#nowMs())
    }
    await this.#writeTogether(batchOf(healthy))
    this.#limit()
  }

  /** Holds a partition at the first offset that has not been written. */
  async hold(place: TopicPartition, error: Error, tookMs = 0): Promise<void> {
    const { holds, flush } = this.#ports
    if (holds.isSuspended(place)) return
    this.#waiting.delete(partitionText(place))
    if (holds.add(this.#positions.get(partitionText(place))!, error, tookMs)) await flush()
  }

  /** Tries the waiting records again, if that is due. */
  async retry(): Promise<void> {
    const startMs = this.#nowMs()
    if (this.#waiting.size === 0 || startMs < this.#retryAtMs) return
    const isSlowDue = startMs >= this.#slowRetryAtMs
    const due = [...this.#waiting.values()].filter(({ advancedAtMs }) => isSlowDue || startMs - advancedAtMs < GRACE_MS)
    const hasAdvanced = (await this.#retry(due)) || (isSlowDue && (await this.#giveUp()))
    const nowMs = this.#nowMs()
    // Failing attempts get at most a fifth of the task's time.
    const after = (pauseMs: number): number => (hasAdvanced ? nowMs : nowMs + Math.max(pauseMs, 4 * (nowMs - startMs)))
    this.#retryAtMs = isSlowDue && !hasAdvanced ? nowMs + RETRY_MS : after(RETRY_MS)
    if (isSlowDue) this.#slowRetryAtMs = after(SLOW_RETRY_MS)
    this.#limit()
  }

  async #writeTogether(batch: SinkBatch): Promise<void> {
    try {
      await this.#write(batch)
    } catch (error) {
      if (!isLocal(error) || batch.ends.length === 0) throw error
      for (const part of partsOf(batch)) {
        if (error instanceof OrderError && part.records.length > 0) this.#wait(part, error)
        else await this.#writeAlone(part)
      }
      this.#retryAtMs = 0
      await this.retry()
    }
  }

  /** Returns whether any partition has advanced. */
  async #retry(due: readonly WaitingRecords[]): Promise<boolean> {
    // Only one transaction can write rows of different partitions that depend on each other.
    const isWritten =
      due.length > 1 &&
      (await this.#write(batchOf(due)).then(
        () => true,
        (error: unknown) => (isLocal(error) ? false : Promise.reject(error))
      ))
    let hasAdvanced = isWritten
    for (const waiting of due) {
      if (isWritten) this.#release(waiting)
      else if (await this.#writeAlone(waiting)) hasAdvanced = true
    }
    return hasAdvanced
  }

  /** Writes as many of a partition's records as possible, and returns whether there were any. */
  async #writeAlone(part: Part): Promise<boolean> {
    const { holds, reject } = this.#ports
    const { records, end } = part
    const startMs = this.#nowMs()
    let done = 0
    try {
      const known = holds.tableErrorOf(end.topic)
      if (known !== undefined && records.length > 0) throw known
      await writeHalving(batchOf([part]), {
        write: (batch) => this.#write(batch).then(() => void (done += batch.records.length)),
        reject: (record, error) =>
          error instanceof OrderError ? Promise.reject(error) : reject(record, error).then(() => void done++)
      })
      this.#release(part)
    } catch (error) {
      if (!isLocal(error)) throw error
      if (error instanceof OrderError && done < records.length) this.#wait(part, error).drop(done, this.#nowMs())
      else await this.hold(end, error, this.#nowMs() - startMs)
    }
    return done > 0
  }

  /** Treats the oldest early record as a bad record, once nothing is left that it could be waiting for. */
  async #giveUp(): Promise<boolean> {
    const { tolerates, activity, reject } = this.#ports
    const timeOf = ({ records }: Part): number => records[0]!.timestamp ?? 0
    // While a source is reading its tables one by one, the other row can take any time to arrive.
    const [oldest] = [...this.#waiting.values()]
      .filter(({ records, error }) => !error.isAwaited && readOfHeaders(records[0]!.headers) === undefined)
      .sort((a, b) => timeOf(a) - timeOf(b))
    if (!tolerates || oldest === undefined) return false
    if (this.#nowMs() - Math.max(oldest.arrivedAtMs, activity.busyAtMs) < PATIENCE_MS) return false
    const record = oldest.records[0]!
    try {
      await reject(record, oldest.error)
      await this.#write({ records: [], ends: oldest.records.length === 1 ? [oldest.end] : endsOf([record]) })
    } catch (error) {
      if (!isLocal(error)) throw error
      return this.hold(record.origin, error).then(() => false)
    }
    oldest.drop(1, this.#nowMs())
    if (oldest.records.length === 0) this.#release(oldest)
    return true
  }

  async #write(batch: SinkBatch): Promise<void> {
    await this.#ports.write(batch)
    for (const end of batch.ends) this.#positions.set(partitionText(end), end)
    this.#ports.holds.pass(batch.ends)
  }

  #wait(part: Part, error: OrderError): WaitingRecords {
    const waiting = part instanceof WaitingRecords ? part : new WaitingRecords(part, error, this.#nowMs())
    waiting.error = error
    // A topic that is shown as stopped stays so until it advances.
    if (this.#ports.holds.remove(part.end)) waiting.advancedAtMs = -Infinity
    this.#waiting.set(partitionText(part.end), waiting)
    return waiting
  }

  #release({ end }: Part): void {
    if (this.#waiting.delete(partitionText(end))) this.#ports.consumer.resume(end)
  }

  #limit(): void {
    for (const waiting of this.#waiting.values())
      this.#ports.consumer[waiting.isFull(this.#waiting.size) ? 'pause' : 'resume'](waiting.end)
  }

  #nowMs(): number {
    return this.#ports.clock.monotonicMs()
  }
}
