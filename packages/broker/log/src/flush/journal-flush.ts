import { asError, type Offset, transientErrorCode } from '@gregor/base'
import type { JournalEntry } from '../journal/journal-block.ts'
import type { Journal, JournalWriter } from '../journal/journal.ts'
import type { LogFiles } from '../log-files.ts'
import { activeSegment, type LogServices, type LogState } from '../log-state.ts'
import type { Segment } from '../segment/segment.ts'
import { advance, isJournalAhead } from './flush-log.ts'
import { isMarkDue } from './recovery-mark.ts'

/** The maximum size of a flush that may go through the journal. */
const JOURNAL_BYTES_MAX = 128 * 1024

/**
 * Whether the next flush may go through the journal. The segment file's creation must be durable, because recovery
 * replays the journal into the last segment that it finds. The file must not contain any earlier unsynced data. A flush
 * that sets a recovery mark bypasses the journal, because the mark requires the log's own files to be durable. A large
 * flush also bypasses the journal, because writing the data twice would cost more than a sync.
 */
export function isJournalable(state: LogState, services: LogServices): boolean {
  const segment = activeSegment(state)
  return (
    state.config['flush.before.ack'] &&
    state.failure === undefined &&
    isJournalAhead(state) &&
    segment.sizeBytes - segment.durableBytes <= JOURNAL_BYTES_MAX &&
    !isMarkDue(state, services) &&
    !state.diskSpace.isShort
  )
}

export interface JournaledLog {
  readonly state: LogState
  readonly services: LogServices
  readonly files: LogFiles
  /** Returns the journal of the log dir that currently holds the log. */
  readonly journal: () => Journal
  /** The name of the log's directory. `label` encodes this name and the topic id for the journal. */
  readonly name: string
  readonly label: Buffer
  /** Called when a flush that started at `startMs` has made its data durable. */
  readonly onFlushed: (startMs: number) => void
}

/**
 * Represents a single flush of a log through the journal. When writes are small, nearly every batch needs such a flush
 * on every replica, so this class uses callbacks instead of promises.
 */
export class JournalFlush implements JournalWriter {
  readonly #log: JournaledLog
  readonly #done: (isDurable: boolean) => void
  readonly #startMs: number
  #segment: Segment | undefined
  #endBytes = 0
  #endOffset = -1 as Offset

  /** If `done` receives false, the log must be flushed to its own files instead. */
  constructor(log: JournaledLog, done: (isDurable: boolean) => void) {
    this.#log = log
    this.#done = done
    this.#startMs = log.services.clock.monotonicMs()
  }

  start(): void {
    this.#log.files.flushLock.lock(() => {
      const { state, services, journal } = this.#log
      // The log may have changed, or moved to another log dir, while the flush waited for the lock.
      if (!isJournalable(state, services) || !journal().isOpen) return this.#end(false)
      const segment = activeSegment(state)
      this.#segment = segment
      this.#endBytes = segment.sizeBytes
      this.#endOffset = segment.nextOffset
      if (segment.sizeBytes === segment.durableBytes) this.written(undefined)
      else journal().add(this.#entry(segment), this)
    })
  }

  written(error: Error | undefined): void {
    const { state, files, onFlushed } = this.#log
    if (error !== undefined) {
      // If the error is a resource shortage, there is no need to retry here. The retry happens when the log is flushed
      // to its own files.
      if (transientErrorCode(error) === undefined) files.fail(error)
      return this.#end(false)
    }
    try {
      this.#segment!.durableBytes = this.#endBytes
      advance(state, this.#endOffset, false)
      onFlushed(this.#startMs)
    } catch (failure) {
      files.fail(asError(failure))
    }
    this.#end(true)
  }

  #entry(segment: Segment): JournalEntry {
    const { state, name, label } = this.#log
    return {
      kind: 'data',
      name,
      topicId: state.identity.topicId,
      label,
      segmentBase: segment.baseOffset,
      position: segment.durableBytes,
      chunks: state.tail.bytesOf(segment, segment.durableBytes, segment.sizeBytes)
    }
  }

  #end(isDurable: boolean): void {
    this.#log.files.flushLock.unlock()
    this.#done(isDurable)
  }
}
