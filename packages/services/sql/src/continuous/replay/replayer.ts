import { recordSize } from '@gregor/client'
import type { TaskContext } from '@gregor/jobs'
import { buildRecordBatch, type KafkaRecord, type NewRecord, readBatchHeader } from '@gregor/protocol'
import { type QueryConfig, rejectedTopicOf } from '../query-config.ts'
import type { Committer } from '../run/committer.ts'
import type { InputPartition, Portion } from '../run/input-partition.ts'
import { type Copy, originText, withReason } from '../run/rejected.ts'
import type { Progress, RunningQuery } from '../run/running-query.ts'
import { StepError } from '../run/step-error.ts'
import { countedCopies, discardsAfter, mayRead, originalOf } from './copies.ts'
import { counting, isPartlyCounted, isRebuilt, type Ledger, leftOutOf, type ReplayOutcome } from './ledger.ts'

const STEP_RECORDS_MAX = 5000
const COMMIT_INTERVAL_MS = 1000
const HELD_BYTES_MAX = 16 << 20

/** What a replay needs from the loop that runs the query. */
export interface ReplayHost {
  readonly query: Pick<RunningQuery, 'reader' | 'stepAside'>
  readonly ledger: Ledger
  readonly take: (progress: Progress) => Promise<void>
  /** Commits the steps that were taken, together with the ledger. */
  readonly commit: (ledger: Ledger) => Promise<void>
}

/** Does what the job's config asks for, unless the task has done it already. */
export async function carryOutRequest(
  context: TaskContext<QueryConfig>,
  committer: Pick<Committer, 'reject'>,
  host: ReplayHost
): Promise<void> {
  const { replay: request, build, kind } = context.job.config
  const { replay: last, rejectedRecords } = host.ledger
  if (request === undefined || request.build !== build) return
  const fresh = { id: request.id, isDone: false, replayed: 0, rebuilt: 0, discarded: 0, failed: 0 }
  // A task that was interrupted tries the records that have failed once more.
  const outcome = last?.id === request.id ? { ...last, failed: 0 } : fresh
  if (outcome.isDone) return
  if (request.action === 'discard') {
    const replay = { ...outcome, discarded: rejectedRecords + (host.ledger.lostRows ?? 0), isDone: true }
    // A later build of a stream must keep these records out of its state.
    const discards =
      kind === 'stream' ? await discardsAfter(context, rejectedTopicOf(context.job.name), host.ledger) : undefined
    return host.commit({ rejectedRecords: 0, discardedRecords: leftOutOf(host.ledger), discards, replay })
  }
  // The query must go on if its owner may only write that topic.
  if (!(await mayRead(context, rejectedTopicOf(context.job.name))))
    return host.commit({ ...host.ledger, replay: { ...outcome, isDone: true, isDenied: true } })
  await new Replayer(context, committer, host, outcome).replay()
}

type Entry = { readonly copy: Copy } & (
  | { readonly action: 'keep' | 'settle' }
  | { readonly action: 'try'; readonly partition: InputPartition; readonly original: KafkaRecord }
)
type Reason = Pick<Copy, 'cause' | 'message'>

/** Runs the records that a task has rejected through its plan again. The task reads no input in the meantime. */
class Replayer {
  readonly #context: TaskContext<QueryConfig>
  readonly #committer: Pick<Committer, 'reject'>
  readonly #host: ReplayHost
  #ledger: Ledger
  #outcome: ReplayOutcome
  /** The copies to append. A replay that changes nothing drops them, so that the topic does not grow. */
  #held: NewRecord[] = []
  #heldBytes = 0
  #hasChanges = false
  #saved: Ledger
  #limit = STEP_RECORDS_MAX

  constructor(
    context: TaskContext<QueryConfig>,
    committer: Pick<Committer, 'reject'>,
    host: ReplayHost,
    outcome: ReplayOutcome
  ) {
    this.#context = context
    this.#committer = committer
    this.#host = host
    this.#ledger = this.#saved = host.ledger
    this.#outcome = outcome
  }

  async replay(): Promise<void> {
    const { job, task, clock, stopping } = this.#context
    const isOwn = ({ origin }: Copy): boolean => origin.partition % job.taskCount === task
    let committedAtMs = clock.monotonicMs()
    for await (const page of countedCopies(this.#context, { topic: rejectedTopicOf(job.name), isOwn }, this.#ledger)) {
      const entries: Entry[] = []
      for (const copy of page) entries.push(await this.#entryOf(copy))
      while (entries.length > 0) {
        stopping.throwIfAborted()
        entries.splice(0, await this.#step(entries.slice(0, this.#limit)))
        const isDue = this.#hasChanges && clock.monotonicMs() - committedAtMs >= COMMIT_INTERVAL_MS
        if (!isDue && this.#heldBytes < HELD_BYTES_MAX) continue
        await this.#commit()
        committedAtMs = clock.monotonicMs()
      }
    }
    if (this.#hasChanges) await this.#commit()
    // Copies that are still held stay where they are, so they must not be skipped.
    await this.#host.commit({ ...this.#saved, replay: { ...this.#outcome, isDone: true } })
  }

  async #commit(): Promise<void> {
    await this.#committer.reject(this.#held)
    await this.#host.commit({ ...this.#ledger, replay: this.#outcome })
    ;[this.#saved, this.#held, this.#heldBytes, this.#hasChanges] = [this.#ledger, [], 0, false]
  }

  async #entryOf(copy: Copy): Promise<Entry> {
    const { topic, partition: index } = copy.origin
    const own = this.#host.query.reader.partitions.filter(
      ({ place }) => place.topic === topic && place.partition === index
    )
    // In a table, an old value would replace the newer ones of its key.
    const partition = own.every(({ input }) => input.role === 'stream') ? own[0] : undefined
    const wasRebuilt = isRebuilt(this.#ledger, copy)
    if (wasRebuilt === true && copy.cause !== 'late') return { copy, action: 'settle' }
    if (partition === undefined || wasRebuilt !== false || isPartlyCounted(copy.cause)) return { copy, action: 'keep' }
    const original = await originalOf(this.#context, copy)
    return original === undefined ? { copy, action: 'keep' } : { copy, action: 'try', partition, original }
  }

  /** Returns how many entries it has dealt with. After a failure that is none, and the next step is smaller. */
  async #step(entries: readonly Entry[]): Promise<number> {
    const portions = portionsOf(entries)
    const reasons = new Map<string, Reason>()
    try {
      if (portions.length > 0) {
        const progress = await this.#host.query.stepAside(portions)
        for (const { portion, offset, cause, message } of progress.rejections)
          reasons.set(originText({ ...portion.partition.place, offset }), { cause, message })
        await this.#host.take({ ...progress, rejections: [] })
        const lostRows = (this.#ledger.lostRows ?? 0) + (progress.failedRows?.length ?? 0)
        if (lostRows > 0) this.#ledger = { ...this.#ledger, lostRows }
      }
      this.#limit = Math.min(2 * this.#limit, STEP_RECORDS_MAX)
    } catch (error) {
      if (!(error instanceof StepError) || (entries.length === 1 && error.blame === undefined)) throw error
      this.#limit = Math.ceil(entries.length / 2)
      if (entries.length > 1) return 0
      reasons.set(originText(entries[0]!.copy.origin), { cause: error.blame!, message: error.message })
    }
    for (const entry of entries) this.#account(entry, reasons.get(originText(entry.copy.origin)))
    return entries.length
  }

  #account({ copy, action }: Entry, failure: Reason | undefined): void {
    const outcome = this.#outcome
    const reason = action === 'keep' ? copy : failure
    this.#ledger = { ...counting(this.#ledger, [copy.cause], -1), rejectedFrom: copy.record.offset + 1 }
    this.#hasChanges ||= reason?.cause !== copy.cause
    if (reason === undefined) {
      const field = action === 'try' ? 'replayed' : 'rebuilt'
      this.#outcome = { ...outcome, [field]: outcome[field] + 1 }
      return
    }
    this.#ledger = counting(this.#ledger, [reason.cause])
    this.#held.push(withReason(copy.record, reason, this.#context.clock.wallMs()))
    this.#heldBytes += recordSize(copy.record)
    const lastFailure = `${originText(copy.origin)}: ${reason.message}`
    this.#outcome = { ...outcome, lastFailure, failed: outcome.failed + Number(action === 'try') }
  }
}

/** Each record gets a batch of its own, because the offsets are neither adjacent nor ascending. */
function portionsOf(entries: readonly Entry[]): Portion[] {
  const tried = entries.filter((entry) => entry.action === 'try')
  return [...new Set(tried.map(({ partition }) => partition))].map((partition) => {
    const slices = tried
      .filter((entry) => entry.partition === partition)
      .map(({ original: { offset, key, value, headers, timestamp } }) => {
        const bytes = buildRecordBatch({ baseOffset: offset, records: [{ key, value, headers, timestamp }] })
        const records = { bytes, batches: [readBatchHeader(bytes)], fromOffset: offset }
        return { place: partition.place, records, endOffset: offset + 1 }
      })
    return { partition, slices, count: slices.length, endOffset: partition.position }
  })
}
