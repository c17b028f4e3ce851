/** 'running' occurs only in a dry run, because a real migration never reads the files while Kafka is running. */
export type KafkaState = 'stopped' | 'killed' | 'running'

export interface FoundLog {
  /** `topic-partition` */
  readonly name: string
  readonly topic: string
  readonly partition: number
  /** Undefined if Kafka has not written the id yet. Kafka writes the id before the first record. */
  readonly topicId: string | undefined
  /** Maps each file name to the file's size. The entries are sorted by name. */
  readonly files: ReadonlyMap<string, number>
  /** The last leader epoch in the log, or -1 if there is none. */
  readonly leaderEpoch: number
  /**
   * The log end offset or, if Kafka is running, the high watermark. If Kafka was killed, the last segment may be
   * incomplete, so the value is undefined.
   */
  readonly endOffset: number | undefined
  /** The oldest message format in any segment of the log. */
  readonly magic: number
  /** This value comes from the checkpoint files in the log directory. */
  readonly recoveryPoint: number
  readonly highWatermark: number
  readonly logStartOffset: number | undefined
  readonly cleanedOffset: number | undefined
}

/** An entry of `log.dirs`, or `metadata.log.dir`. */
export interface FoundDir {
  readonly path: string
  readonly logs: readonly FoundLog[]
  /** Stray directories, the target directories of replica moves, and any directories that Kafka was about to delete. */
  readonly leftovers: readonly string[]
}
