import type { Database } from '../../engine/database.ts'
import type { Operand } from '../../flink/functions.ts'
import type { Source } from '../../flink/source.ts'
import type { TableDefinition } from '../../tables/table.ts'
import type { CommonTable } from '../tree.ts'

/** A translated expression. */
export interface Value extends Operand {
  readonly isAggregate?: boolean
  readonly isRank?: boolean
  /** Set if the value is a column of a topic, to which a constant interval may have been added. */
  readonly origin?: {
    readonly source: Source
    readonly name: string
    readonly column: string
    readonly shiftMs: number
  }
  readonly windowBound?: 'start' | 'end'
  /** Flink's UNNEST turns each member of a struct into a column. */
  readonly members?: ReadonlyMap<string, Value>
}

export interface Field {
  readonly table: string
  readonly name: string
  /** `*` leaves out metadata columns, and the right side's copy of a column in USING. */
  readonly isHidden?: boolean
  /** Declares the column in its source, so call it only for columns that the query uses. */
  readonly value: () => Value
}

/** Expressions that are carried through every subquery, even though the query does not select them. */
export interface Carried {
  readonly key?: string
  readonly timestamp?: string
  /** False for a row that Gregor has already written. */
  readonly is_new?: string
  readonly window_start?: string
  readonly window_end?: string
}

/** A translated FROM clause. */
export interface Relation {
  readonly sql: string
  readonly fields: readonly Field[]
  readonly carried: Carried
  /** Whether all rows come from compacted topics. */
  readonly isTable: boolean
  readonly alias?: string
  /** Set if the relation is a topic and nothing else. */
  readonly source?: Source
  /** The topic whose records provide the carried key and timestamp. */
  readonly stream?: Source | undefined
  /** Relations with the same text have the same windows. `spanMs` is the longest time that a window can cover. */
  readonly window?: { readonly text: string; readonly spanMs: number }
}

/** The progress of the query on Gregor. */
export interface Progress {
  /** The next offset of each partition, by topic. */
  readonly offsets: ReadonlyMap<string, readonly number[]>
  readonly watermarkMs: number | null
}

interface Findings {
  readonly sources: Source[]
  /** For each stateful operator, how far back from the watermark its input must be read. Infinity means all input. */
  readonly reachesMs: number[]
  /** The number of aliases that were generated. */
  aliases: number
  /** Set after a join of streams, whose results lag behind the watermark. */
  isDelayed: boolean
}

export interface Context {
  readonly db: Database
  readonly tables: ReadonlyMap<string, TableDefinition>
  /** The columns of each compacted topic whose text equals the record key. */
  readonly keyColumns: ReadonlyMap<string, readonly string[]>
  readonly kind: 'stream' | 'view'
  /** Set if the job takes over a view of Gregor, which follows late records and both sides of a join. */
  readonly replacesView?: boolean | undefined
  readonly retentionMs: number | undefined
  /** If this is undefined, `is_new` is not carried. */
  readonly progress: Progress | undefined
  readonly commonTables: readonly CommonTable[]
  readonly findings: Findings
}

export const isNamed = (a: string, b: string): boolean => a.toLowerCase() === b.toLowerCase()
