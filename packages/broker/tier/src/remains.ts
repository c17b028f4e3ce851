import { join } from 'node:path'
import { asError, LeaderEpoch, within } from '@gregor/base'
import { isTiered, type PartitionLog } from '@gregor/log'
import type { RemainsLookup, TierRemains, TierRemainsOf } from '@gregor/replication'
import { listAll } from '@gregor/s3'
import { lineageOf } from './core/lineage.ts'
import { parseObject, partitionPrefix } from './core/object-keys.ts'
import { problemOf, type TierProblem, type TierReport } from './reports.ts'
import type { TierServices } from './services.ts'
import { surveyPartition } from './topics/survey-topic.ts'

/** How long a bucket lookup may delay a new leader whose log appears to be intact. */
const OPTIONAL_TIMEOUT_MS = 3000
const RETRY_MS = 2000
/**
 * This file in a log's directory marks a required lookup that has not succeeded. After a restart, nothing else would
 * show that the replica may lack records.
 */
const PENDING_FILE = 'bucket-lookup-pending'

/** When a partition's new leader may lack records, this class looks for the partition's data in the bucket. */
export class Remains {
  readonly #services: TierServices
  readonly #onProblem: (log: PartitionLog, problem: TierProblem) => void
  /** The logs that this broker cannot lead yet, because looking them up in the bucket keeps failing. */
  readonly #waiting = new Map<AbortSignal, { readonly log: PartitionLog; readonly problem: TierProblem }>()

  constructor(services: TierServices, onProblem: (log: PartitionLog, problem: TierProblem) => void) {
    this.#services = services
    this.#onProblem = onProblem
  }

  readonly of: TierRemainsOf = async (log, lookup) => {
    const { signal } = lookup
    const { scheduler, clock, fileSystem } = this.#services.ports
    const pending = join(log.tier.directory, PENDING_FILE)
    // The log reports a failing disk itself. A log that was never written must keep its directory empty.
    if (lookup.isRequired && log.logEndOffset > 0) await fileSystem.replaceFile(pending, '').catch(() => {})
    if (!lookup.isRequired && (await fileSystem.stat(pending).catch(() => undefined)) === undefined)
      return within(scheduler, OPTIONAL_TIMEOUT_MS, this.#survey(log, lookup)).catch(() => undefined)
    try {
      while (!signal.aborted && isTiered(log.config)) {
        try {
          const remains = await this.#survey(log, lookup)
          if (!signal.aborted) await fileSystem.remove(pending).catch(() => {})
          return isTiered(log.config) ? remains : undefined
        } catch (error) {
          const sinceMs = this.#waiting.get(signal)?.problem.sinceMs ?? clock.wallMs()
          const failure = problemOf('list', asError(error), sinceMs)
          const message = `the elected leader may lack records and will not serve clients until it knows the last offset in the bucket: ${failure.message}`
          const problem = { ...failure, message }
          this.#waiting.set(signal, { log, problem })
          if (!signal.aborted) this.#onProblem(log, problem)
        }
        await this.#pause(signal)
      }
      return undefined
    } finally {
      this.#waiting.delete(signal)
    }
  }

  reports(): TierReport[] {
    const none = { segments: 0, bytes: 0 }
    return [...this.#waiting]
      .filter(([signal]) => !signal.aborted)
      .map(([, { log, problem }]) => ({
        ...log.identity,
        logStartOffset: log.logStartOffset,
        localStartOffset: log.localStartOffset,
        tierEndOffset: log.localStartOffset,
        logEndOffset: log.logEndOffset,
        localBytes: log.sizeBytes,
        remote: undefined,
        toUpload: { ...none, hold: undefined, sinceMs: undefined },
        toDelete: none,
        retentionUsed: { total: undefined, local: undefined },
        uploadedMs: undefined,
        problems: [problem]
      }))
  }

  async #survey(log: PartitionLog, { leaderEpoch, isOwnOnly }: RemainsLookup): Promise<TierRemains> {
    const { identity } = log
    const { lists, ranges, footers, histories } = this.#services
    const listed = await listAll(lists, partitionPrefix(identity))
    const history = histories.of(identity.topicId)
    // An object with this epoch or a higher one was uploaded by a later leader or belongs to a discarded history.
    const objects = listed
      .flatMap((one) => parseObject(one) ?? [])
      .filter((object) => object.lastEpoch < leaderEpoch && (!isOwnOnly || lineageOf(object, history) === 'own'))
    // Keep the gaps so that the leader reports them. Otherwise, retention would delete the objects that precede a gap.
    const options = { bucket: { ...ranges, ...lists }, footers, history, keepsGaps: true }
    const survey = await surveyPartition(identity, objects, options)
    // The deletion does not apply to records that a later leader wrote at the same offsets.
    const { startOffset = Infinity } = log.nextEpoch(LeaderEpoch(survey.deletedEpoch)) ?? {}
    return startOffset < Math.min(log.logEndOffset, survey.deletedBefore)
      ? { ...survey, deletedBefore: startOffset }
      : survey
  }

  #pause(signal: AbortSignal): Promise<void> {
    if (signal.aborted) return Promise.resolve()
    return new Promise((resolve) => {
      const end = (): void => {
        timer.cancel()
        signal.removeEventListener('abort', end)
        resolve()
      }
      const timer = this.#services.ports.scheduler.after(RETRY_MS, end)
      signal.addEventListener('abort', end)
    })
  }
}
