import { ok } from '@gregor/base'
import type { SharePartitionKey } from '@gregor/coordinator'
import { BATCH_HEADER_BYTES, BatchBuilder } from '@gregor/protocol'
import type { RecordNotes } from '../core/record-notes.ts'
import { type OffsetRange, sizeOf } from '../core/record-range.ts'
import type { DeadRange, ShareState } from '../core/share-state.ts'
import type { QueueMeters } from '../metrics/queue-meters.ts'
import type { Backoff } from '../backoff.ts'
import type { SharePorts } from '../ports.ts'
import { deadLetter, hasCopy, knownCause, letterBytes } from './dead-letter.ts'
import { findTarget, type Obstacle, obstacleOf } from './find-target.ts'
import { type Copies, readCopies } from './read-copies.ts'

export interface DeadLetterWriterOptions {
  readonly ports: SharePorts
  readonly key: SharePartitionKey
  readonly topic: string
  readonly meters: QueueMeters
  readonly backoffs: Backoff
  readonly onArchived: () => void
}

const LETTERS_MAX = 500
const NO_COPIES: Copies = { records: new Map(), lastOffset: Infinity }

interface Attempt {
  /** The ranges that no longer need to be written. */
  readonly settled: readonly OffsetRange[]
  readonly obstacle: Obstacle | undefined
}

/**
 * Writes a share partition's failed records to its dead-letter topic (KIP-1191), one batch at a time. The state
 * 'archiving' is saved before the write, and 'archived' is saved after it. A leader failure may therefore duplicate a
 * dead letter but cannot lose one.
 */
export class DeadLetterWriter {
  readonly #options: DeadLetterWriterOptions
  #isWriting = false
  #isClosed = false
  /** The reason why the last attempt to write dead letters failed. */
  problem: string | undefined

  constructor(options: DeadLetterWriterOptions) {
    this.#options = options
  }

  write(state: ShareState): void {
    if (!this.#isWriting && state.window.archiving.size > 0) void this.#writeAll(state)
  }

  close(): void {
    this.#isClosed = true
  }

  async #writeAll(state: ShareState): Promise<void> {
    const { meters, backoffs, onArchived } = this.#options
    this.#isWriting = true
    let failures = 0
    while (!this.#isClosed && state.window.archiving.size > 0) {
      const { settled, obstacle } = await this.#attempt(state, state.deadRanges(LETTERS_MAX))
      if (this.#isClosed) return
      const records = settled.reduce((sum, range) => sum + sizeOf(range), 0)
      this.problem =
        obstacle && `dead letters ${obstacle.isTransient ? 'are on hold' : 'are dropped'}: ${obstacle.problem}`
      meters.deadLetters(records, this.problem)
      for (const range of settled) state.archive(range)
      onArchived()
      failures = records > 0 ? 0 : failures + 1
      if (failures > 0) await backoffs.after(failures)
    }
    this.#isWriting = false
  }

  async #attempt({ rules, notes }: ShareState, dead: readonly DeadRange[]): Promise<Attempt> {
    const { ports, key } = this.#options
    const outcome = (ranges: readonly OffsetRange[], obstacle?: Obstacle): Attempt => ({
      settled: obstacle?.isTransient === true ? [] : ranges,
      obstacle
    })
    if (rules.deadLetterTopic === undefined) {
      return outcome(dead, { problem: 'the group no longer has a dead-letter topic', isTransient: false })
    }
    const target = await findTarget(ports, rules.deadLetterTopic)
    if (!target.ok) return outcome(dead, target.error)
    const copiesRecords = rules.config['errors.deadletterqueue.copy.record.enable']
    const letterBytesMax = ports.deadLetterTopics.configOf(target.value.name)['max.message.bytes']
    const copies = copiesRecords
      ? await readCopies(ports.replicas, key, dead, { ...rules, letterBytesMax })
      : ok(NO_COPIES)
    if (!copies.ok) return outcome(dead, copies.error)
    const { batch, ranges } = this.#pack(dead, { copies: copies.value, notes }, letterBytesMax)
    const refusal = await ports.deadLetterTopics.write(
      target.value,
      key.partition % target.value.partitions.length,
      batch
    )
    return outcome(ranges, refusal && obstacleOf(`${target.value.name} is not accepting writes`, refusal))
  }

  /** Packs as many dead letters as possible into a batch. */
  #pack(
    dead: readonly DeadRange[],
    { copies, notes }: { readonly copies: Copies; readonly notes: RecordNotes },
    bytesMax: number
  ): { batch: Buffer; ranges: OffsetRange[] } {
    const { ports, key, topic, meters } = this.#options
    const timestamp = ports.clock.wallMs()
    const builder = new BatchBuilder()
    const ranges: OffsetRange[] = []
    for (const { firstOffset, lastOffset, deliveryCount, cause } of dead) {
      let offset = firstOffset
      for (; offset <= Math.min(lastOffset, copies.lastOffset); offset++) {
        const origin = { groupId: key.groupId, topic, partition: key.partition, offset, deliveryCount }
        const copy = copies.records.get(offset)
        const letter = deadLetter(
          {
            ...origin,
            cause: knownCause(notes.causeOf(offset)) ?? cause,
            errorText: notes.textOf(offset, deliveryCount)
          },
          { timestamp, copy, bytesMax: bytesMax - BATCH_HEADER_BYTES }
        )
        if (builder.count > 0 && builder.bytes + letterBytes(letter) > bytesMax) break
        builder.add(letter)
        if (copies !== NO_COPIES && !hasCopy(letter, copy)) meters.uncopied({ cause, partition: key.partition, offset })
      }
      if (offset > firstOffset) ranges.push({ firstOffset, lastOffset: offset - 1 })
      if (offset <= lastOffset) break
    }
    return { batch: builder.build(), ranges }
  }
}
