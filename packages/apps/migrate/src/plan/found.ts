/** Only a dry run reads the files of a Kafka that is running. */
export type KafkaState = 'stopped' | 'killed' | 'running'

/** A partition's folder in a log dir of Kafka. */
export interface FoundLog {
  /** `topic-partition` */
  readonly name: string
  readonly topic: string
  readonly partition: number
  /** Undefined: Kafka has not written it yet, which it does before the first record. */
  readonly topicId: string | undefined
  /** Sizes by name, in the order of the names. */
  readonly files: ReadonlyMap<string, number>
  /** The last leader epoch that it has seen; -1 = none. */
  readonly leaderEpoch: number
  /** Undefined: Kafka was killed, and the last segment may be torn. While Kafka runs, the high watermark. */
  readonly endOffset: number | undefined
  /** The oldest message format among its segments. */
  readonly magic: number
  /** From the checkpoints of the log dir. */
  readonly recoveryPoint: number
  readonly highWatermark: number
  readonly logStartOffset: number | undefined
  readonly cleanedOffset: number | undefined
}

/** A folder of `log.dirs`, or `metadata.log.dir`. */
export interface FoundDir {
  readonly path: string
  readonly logs: readonly FoundLog[]
  /** Folders that Kafka was about to delete, had set aside, or was filling for a move between log dirs. */
  readonly leftovers: readonly string[]
}
