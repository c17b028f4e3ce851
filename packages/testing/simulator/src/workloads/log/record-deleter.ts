import { asError } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { DeleteRecordsApi, type DeleteRecordsResponse } from '@gregor/protocol/messages/delete-records'
import { Violation } from '../../types.ts'
import { checkCode } from '../history/codes.ts'
import type { PartitionHistory } from '../history/partition-history.ts'
import { PeriodicClient } from './periodic-client.ts'

const TIMEOUT_MS = 1500
const STEP_MAX = 40
/** During the final deletion, a failure is reported if a partition needs more than this many attempts. */
const ATTEMPTS_MAX = 200

/** Deletes the oldest records of partitions, as Kafka Streams does after processing them. */
export class RecordDeleter extends PeriodicClient {
  readonly #version = this.client.world.random.int(3)
  readonly counts = { deletions: 0, deleted: 0 }

  /**
   * Call this after the faults have ended. It repeats every requested deletion, in case a replica missed one. It
   * rejects with a Violation unless the leader confirms that all replicas have the new log start offset.
   */
  async settle(): Promise<void> {
    for (const partition of this.history.partitions) {
      if (partition.deletions.asked > 0) await new Promise<void>((...ends) => this.#settleOne(partition, ends))
    }
  }

  #settleOne(
    partition: PartitionHistory,
    ends: readonly [resolve: () => void, reject: (error: Error) => void],
    attemptsLeft = ATTEMPTS_MAX
  ): void {
    const [resolve, reject] = ends
    const { asked } = partition.deletions
    this.client.backOff(() =>
      this.#delete(partition, asked, (response) => {
        try {
          if (this.#verify(partition, asked, response)) return resolve()
          if (attemptsLeft === 0)
            throw new Violation('L1', `${partition.name}: records below ${asked} cannot be deleted`)
          this.#settleOne(partition, ends, attemptsLeft - 1)
        } catch (error) {
          reject(asError(error))
        }
      })
    )
  }

  protected act(partition: PartitionHistory): void {
    const { random } = this.client.world
    const committed = Math.max(partition.ackedEnd, partition.servedEnd)
    const offset = Math.min(committed, partition.deletions.asked + random.int(STEP_MAX))
    if (offset === 0) return
    this.busy = true
    this.#delete(partition, offset, (response) => {
      if (this.#verify(partition, offset, response)) this.busy = false
      else this.client.backOff(() => (this.busy = false))
    })
  }

  #delete(
    { topic, index, deletions }: PartitionHistory,
    offset: number,
    done: (response: DeleteRecordsResponse | undefined) => void
  ): void {
    const leaderId = this.client.view.leadership(topic, index)?.leaderId ?? -1
    if (leaderId < 0) return done(undefined)
    deletions.asked = Math.max(deletions.asked, offset)
    this.counts.deletions++
    const topics = [{ name: topic, partitions: [{ partitionIndex: index, offset }] }]
    const message = { topics, timeoutMs: TIMEOUT_MS }
    this.client.request(leaderId, { api: DeleteRecordsApi, version: this.#version, message }, done)
  }

  /** Returns whether all live replicas have deleted the requested records. */
  #verify({ name, deletions }: PartitionHistory, offset: number, response: DeleteRecordsResponse | undefined): boolean {
    const result = response?.topics[0]?.partitions[0]
    if (result === undefined) return false
    const { errorCode, lowWatermark } = result
    checkCode('DeleteRecords', errorCode, `${this.client.name}, ${name}`)
    if (errorCode !== ErrorCode.NONE) return false
    if (lowWatermark < offset || lowWatermark > deletions.most) {
      const range = `requested ${offset} (the highest offset requested was ${deletions.asked})`
      throw new Violation('P15', `${name}: ${this.client.name}, which ${range}, got low watermark ${lowWatermark}`)
    }
    deletions.done = Math.max(deletions.done, lowWatermark)
    this.counts.deleted++
    return true
  }
}
