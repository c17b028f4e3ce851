import { Offset } from '@gregor/base'
import type { LogDirCheckpoints } from './log-dir-checkpoints.ts'

/**
 * The logs that a log dir's checkpoints listed at startup, but whose directories were gone. Their entries distinguish a
 * removed log from one that the broker never created, so they stay in the checkpoints until the log is replaced.
 */
export class MissingLogs {
  readonly #checkpoints: LogDirCheckpoints
  readonly #names: Set<string>
  /** If false, the log dir is new, or its checkpoints may have been removed together with the logs. */
  readonly #hadCheckpoint: boolean
  /** The removals that `forgetAllExcept` has started. A new log with the same name must wait for them. */
  readonly #forgetting = new Map<string, Promise<number>>()

  constructor(
    checkpoints: LogDirCheckpoints,
    found: { readonly unopened: ReadonlyMap<string, unknown>; readonly hasCheckpoint: boolean }
  ) {
    this.#checkpoints = checkpoints
    this.#names = new Set(checkpoints.names.filter((name) => !found.unopened.has(name)))
    this.#hadCheckpoint = found.hasCheckpoint
  }

  /** Whether a log that has no directory may have had one in this log dir. */
  mayInclude(name: string): boolean {
    return !this.#hadCheckpoint || this.#names.has(name)
  }

  /** Ensures that the log still counts as missing after a restart. */
  async remember(name: string): Promise<void> {
    if (this.#names.has(name)) return
    this.#names.add(name)
    const unknown = { recoveryPoint: undefined, logStartOffset: undefined, cleanedOffset: undefined }
    await this.#checkpoints.put(name, { ...unknown, highWatermark: Offset(0) })
  }

  /**
   * Removes a log's entries, which would otherwise make its replacement look damaged. Resolves with the checkpointed end
   * offset, or with 0 if the log was not missing.
   */
  async forget(name: string): Promise<number> {
    if (!this.#names.delete(name)) return this.#forgetting.get(name) ?? 0
    const { recoveryPoint = 0, highWatermark = 0 } = this.#checkpoints.get(name) ?? {}
    await this.#checkpoints.forget(name)
    return Math.max(recoveryPoint, highWatermark)
  }

  /** Also creates the checkpoint of a new log dir. Failed writes are ignored, because they take the log dir offline. */
  forgetAllExcept(hosted: ReadonlySet<string>): void {
    if (!this.#hadCheckpoint) this.#checkpoints.saveHighWatermarks().catch(() => undefined)
    for (const name of this.#names) {
      if (hosted.has(name)) continue
      const removal = this.forget(name).catch(() => 0)
      this.#forgetting.set(name, removal)
    }
  }
}
