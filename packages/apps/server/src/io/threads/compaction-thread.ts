import { entryFile, type Offset, type Result } from '@gregor/base'
import type { CleanedBatches, DamagedAt, OpenCompactionPass, PassOptions } from '@gregor/log'
import { WorkerThread } from './worker-thread.ts'

/** `pass` identifies the compaction pass that a message belongs to. */
export type CompactionTask = { readonly pass: number } & (
  | { readonly begin: PassOptions }
  | { readonly noteKeys: Uint8Array }
  | { readonly clean: Uint8Array }
  | { readonly end: true }
)
export type CompactionReply = Result<Offset | CleanedBatches | undefined, DamagedAt>

/** The worker exits after it has been idle this long. The logs in a log directory are compacted one at a time. */
const IDLE_MS = 10_000

/** Compacts logs in a worker thread, because compaction decodes millions of records. */
export class CompactionThread {
  readonly #thread: WorkerThread<CompactionTask, CompactionReply>
  #passes = 0

  constructor(entry = entryFile(import.meta.url, 'compaction-worker')) {
    this.#thread = new WorkerThread(entry, IDLE_MS)
  }

  readonly open: OpenCompactionPass = (options) => {
    const thread = this.#thread
    const pass = ++this.#passes
    // A failure here can be ignored, because the next call will fail too.
    thread.ask({ pass, begin: options }, [options.aborted.buffer, options.producers.buffer]).catch(() => {})
    return {
      async noteKeys(batches) {
        const response = await thread.ask({ pass, noteKeys: batches }, [batches.buffer as ArrayBuffer])
        return response as Result<Offset | undefined, DamagedAt>
      },
      async clean(batches) {
        const response = await thread.ask({ pass, clean: batches }, [batches.buffer as ArrayBuffer])
        return response as Result<CleanedBatches, DamagedAt>
      },
      close() {
        thread.ask({ pass, end: true }, []).catch(() => {})
      }
    }
  }

  close(): Promise<void> {
    return this.#thread.close()
  }
}
