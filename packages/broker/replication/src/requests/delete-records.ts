import { NO_EPOCH, Offset, within } from '@gregor/base'
import { isTiered } from '@gregor/log'
import { ErrorCode } from '@gregor/protocol'
import type { ReplicationContext } from '../context.ts'
import { OffsetWaits } from '../core/offset-waits.ts'
import type { Led, HostedPartitions } from '../hosted-partitions.ts'
import { mayBeStalePurge } from '../mirror/stale-purges.ts'
import type { DeleteRecordsOutcome, Replicas } from '../types.ts'
import type { Timeouts } from '../scheduling/timeouts.ts'

/** This special offset in a request means "the high watermark". */
const HIGH_WATERMARK = -1
const NO_WATERMARK = Offset(-1)

export interface RecordDeleterPorts {
  readonly context: ReplicationContext
  readonly partitions: HostedPartitions
  readonly timeouts: Timeouts
}

/**
 * Deletes the records below an offset on all replicas (KIP-107). The leader only moves its log start offset, which the
 * followers then adopt. On each broker, retention later removes the segments that are entirely below that offset.
 */
export class RecordDeleter {
  readonly #ports: RecordDeleterPorts

  constructor(ports: RecordDeleterPorts) {
    this.#ports = ports
  }

  /** Resolves when no live replica has records below the offset. The timeout does not apply to the local write. */
  readonly deleteRecords: Replicas['deleteRecords'] = async (entry, { timeoutMs, isRetention = false }) => {
    const { context, partitions } = this.#ports
    const led = partitions.findLed(entry.topicId, entry.partition, NO_EPOCH)
    if (!led.ok) return refused(led.errorCode)
    const { log, partition, leader } = led
    if (!isRetention && (partition.mirror !== undefined || mayBeStalePurge(context, entry)))
      return refused(ErrorCode.POLICY_VIOLATION)
    // An empty cleanup.policy turns off retention but still allows DeleteRecords (KIP-1161).
    const policy = log.config['cleanup.policy']
    if (policy.includes('compact') && !policy.includes('delete')) return refused(ErrorCode.POLICY_VIOLATION)
    const offset = entry.offset === HIGH_WATERMARK ? log.highWatermark : Offset(entry.offset)
    if (offset < 0 || offset > log.highWatermark) return refused(outOfRangeCode(led))
    const deadlineMs = context.clock.monotonicMs() + timeoutMs
    try {
      await log.setLogStartOffset(offset)
    } catch (error) {
      context.logger.error({ partition: partition.name, offset, error }, 'Cannot delete records')
      return refused(ErrorCode.KAFKA_STORAGE_ERROR)
    }
    if (partition.leader !== leader) return refused(ErrorCode.NOT_LEADER_OR_FOLLOWER)
    const outcome = await this.#untilDeleted(led, offset, timeoutMs)
    if (outcome.errorCode !== ErrorCode.NONE || isRetention || !isTiered(log.config)) return outcome
    return { ...outcome, errorCode: await this.#saveInTier(led, offset, deadlineMs) }
  }

  /** An undelete or a restore has only the bucket, so the records are not gone for good until the bucket says so. */
  async #saveInTier({ partition, log }: Led, offset: Offset, deadlineMs: number): Promise<number> {
    const { saveTierStart, scheduler, clock } = this.#ports.context
    if (saveTierStart === undefined) return ErrorCode.KAFKA_STORAGE_ERROR
    const saving = saveTierStart(log, offset).then(
      () => ErrorCode.NONE,
      () => ErrorCode.KAFKA_STORAGE_ERROR
    )
    const errorCode = await within(scheduler, Math.max(0, deadlineMs - clock.monotonicMs()), saving)
    // A new leader or an undelete may have read the bucket before the offset arrived there.
    if (partition.leader === undefined) return ErrorCode.NOT_LEADER_OR_FOLLOWER
    return errorCode ?? ErrorCode.REQUEST_TIMED_OUT
  }

  #untilDeleted({ partition, leader, log }: Led, offset: Offset, timeoutMs: number): Promise<DeleteRecordsOutcome> {
    const { context, timeouts } = this.#ports
    // While the request is waiting, this broker may start a new leader epoch in which it is still the leader.
    const answer = (errorCode: number): DeleteRecordsOutcome => {
      const present = partition.leader ?? leader
      return { errorCode, lowWatermark: present.lowWatermark(log.savedStartOffset, context.brokers) }
    }
    const now = answer(ErrorCode.NONE)
    // The same condition as in `Partition.completeDeletions`.
    const isCertain = !leader.isUnderMinIsr(partition.settings['min.insync.replicas'])
    if (now.lowWatermark >= offset && isCertain) return Promise.resolve(now)
    return new Promise((resolve) => {
      const queue = (partition.deletions ??= new OffsetWaits())
      const end = (outcome: DeleteRecordsOutcome): void => {
        wait.over = true
        cancelTimeout()
        resolve(outcome)
      }
      const wait = {
        over: false,
        reached: () => end(answer(ErrorCode.NONE)),
        lost: () => end(refused(ErrorCode.NOT_LEADER_OR_FOLLOWER))
      }
      const expire = (): void => {
        end(answer(ErrorCode.REQUEST_TIMED_OUT))
        queue.noteOver()
      }
      const cancelTimeout = timeouts.add({ expire }, Math.max(0, timeoutMs))
      queue.add(offset, wait)
    })
  }
}

/**
 * Returns NOT_LEADER_OR_FOLLOWER instead of OFFSET_OUT_OF_RANGE if this leader might have been replaced, or if it does
 * not yet know which records are committed (P12).
 */
function outOfRangeCode({ leader, log, partition }: Led): number {
  const isInContact = leader.isInContact(partition.settings['min.insync.replicas'])
  const isCertain = leader.knowsCommitted(log.highWatermark) && isInContact
  return isCertain ? ErrorCode.OFFSET_OUT_OF_RANGE : ErrorCode.NOT_LEADER_OR_FOLLOWER
}

function refused(errorCode: number): DeleteRecordsOutcome {
  return { errorCode, lowWatermark: NO_WATERMARK }
}
