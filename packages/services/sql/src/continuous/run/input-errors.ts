import { countText } from '@gregor/base/format'
import { type FetchPosition, partitionText, type TopicPartition } from '@gregor/client'
import { SqlError } from '../../sql-error.ts'
import type { TableDefinition } from '../../tables/table.ts'

export interface RebuildRequest {
  /** A sentence that the job's status shows during the build. */
  readonly reason: string
  /** New definitions for some of the inputs. */
  readonly tables?: readonly TableDefinition[] | undefined
  /** Set if the state is wrong. Otherwise it is kept if it means the same with the new tables. */
  readonly fromLog?: boolean | undefined
  /** Set if a view's topic may lack rows. */
  readonly rewritesRows?: boolean | undefined
  readonly acceptsLoss?: boolean | undefined
}

/** Makes a task ask for its query to be rebuilt. If that is refused, the query stops with this message and the remedy. */
export class RebuildNeeded extends SqlError {
  readonly request: Omit<RebuildRequest, 'reason'>

  constructor(reason: string, request: RebuildNeeded['request'] = {}) {
    super('invalid', reason)
    this.request = request
  }
}

/** An input no longer has the records that the query needs next, or that its state was computed from. */
export class InputLostError extends RebuildNeeded {
  constructor(message: string) {
    super(message, { fromLog: true })
  }
}

/** A compacted table has lost records that the query has read. */
export class TableTrimmed extends InputLostError {}

export const replacedText = (topic: string): string =>
  `Topic ${topic} was deleted or recreated, and its records are gone.`

export const truncatedText = (place: TopicPartition, cut: number): string =>
  `${partitionText(place)} was truncated at offset ${countText(cut)}, and has lost records that the query had read.`

export const offsetsText = (place: TopicPartition, from: number, end: number): string =>
  `The offsets ${countText(from)} to ${countText(end - 1)} of ${partitionText(place)}`

export const unreadText = (position: FetchPosition, logStart: number): string =>
  `${offsetsText(position, position.offset, logStart)} were deleted before the query read them.`

export const topicReplaced = (topic: string): InputLostError => new InputLostError(replacedText(topic))

export const outOfRange = (position: FetchPosition, log: { start: number; end: number }): InputLostError =>
  new InputLostError(position.offset < log.start ? unreadText(position, log.start) : truncatedText(position, log.end))
