import type { Column } from '../../engine/database.ts'
import type { Id } from '../../syntax/analysis/relation.ts'
import type { WantedFields } from '../../syntax/wanted-fields.ts'
import type { TableDefinition } from '../../tables/table.ts'
import type { Aging } from './aging.ts'

/** A table with one row: `previous_watermark` and `watermark`. Both are TIMESTAMPs that start at `-infinity`. */
export const STEP_TIMES = 'step_times'

export const RANK_COLUMN = '_rank'

export interface PlanInput {
  readonly table: TableDefinition
  /** The task creates this table with `columns`, and fills it with the accepted records before each step. */
  readonly stepTable: string
  /** The value and metadata columns that the plan reads. They always include `_partition`, `_offset` and `_timestamp`. */
  readonly columns: readonly Column[]
  /** An input with the role `table` also gets tombstones, and is read to its end before any stream begins. */
  readonly role: 'stream' | 'table'
  /** Set if a `table` is needed with its earlier values too, as by an ASOF JOIN. */
  readonly readsVersions?: boolean
  /** A TIMESTAMP expression over `columns`. Only inputs that have one determine the watermark. */
  readonly eventTime?: string
  /** Set if a record without an event time still has a row in the result, as on the left of a LEFT JOIN in a view. */
  readonly acceptsNoTime?: boolean
  /** A condition over `columns` and the previous watermark, or a view's horizon. The task rejects the matching records as late. */
  readonly isLate?: string
  /** Likewise, but these records stay in the step table, because they still count for some results. */
  readonly isPartlyLate?: string
  /**
   * Selects, after a step, the partition and offset of each update whose row lacks large values, and the names of those
   * columns. The task reports these records, although the plan has used them.
   */
  readonly incomplete?: string
}

export interface StateTable {
  /** This name and the order of the columns are part of the format of the state topic. */
  readonly name: string
  /**
   * Optional columns come last. Earlier releases ignore them, and they are NULL in rows that were saved by those
   * releases. The label is the query's text for the column, which unlike its name does not depend on other columns.
   */
  readonly columns: readonly (Column & { readonly isOptional?: boolean; readonly label?: string | undefined })[]
  /** The names of the columns that identify a row. Their values may be NULL. */
  readonly key: readonly string[]
  /**
   * A table with the key columns and `__is_new`. A step adds the key of each row that it inserts, updates or deletes.
   * `__is_new` is true only if the key had no row before that change.
   */
  readonly changedKeys: string
  /** The sets of key columns by which steps find rows, beginning with the whole key. See `lookups.ts`. */
  readonly lookups?: readonly (readonly string[])[]
  /** The columns by which joins find rows. */
  readonly joinColumns?: readonly string[]
  /** Set if a step can take rows for this table from `QueryText.extraRows`. */
  readonly takesExtraRows?: boolean
  /** Set for the last table, if saved state may lack it. Earlier releases ignore its rows. */
  readonly isOptional?: boolean
  /** Set if old rows are kept on disk. The table `name` then has only the rows that are in memory. */
  readonly aging?: Aging
}

export interface PlanOutput {
  readonly columns: readonly Column[]
  /**
   * The names of the columns that make up the record key. Empty for a view with a single row, and for a stream that keeps
   * the keys of its input.
   */
  readonly key: readonly string[]
  /** Whether the last column is a row number that was added because it is not in the select list. */
  readonly addsRank: boolean
  /** Whether the first column is a `_key` that was added in the same way. */
  readonly addsKey?: boolean
  /** Set if several rows may agree in `key`. A number after it then tells them apart. Only a refreshed view needs this. */
  readonly isNumbered?: boolean
  /** Whether a view's rows can change. They then follow from its state, which `emitsAll` needs. */
  readonly isUpdating?: boolean
  /**
   * Selects the results of the step that has just run: `columns`, followed by `__deleted` (BOOLEAN), `__timestamp`
   * (TIMESTAMP), `__key` (VARCHAR) and `__partition` (INTEGER). The last three describe the source record, and are NULL
   * for a row that has none. In `__key`, each backslash starts a byte of the form `\xNN`. A view returns each key at most once.
   */
  readonly select: string
}

/** A place in the plan at which rows are set aside. */
export interface FailureSite {
  /** After a step, it has the failing rows: `columns`, `__old`, and the index of the expression as `__failure`. */
  readonly table: string
  readonly columns: readonly Column[]
  /** The columns that tell the user which group or window a row is. */
  readonly key: readonly Id[]
  readonly expressions: readonly string[]
  /** The columns that a row still has when it is taken back, and the SQL for the number of rows that it stands for. */
  readonly identity: readonly Id[]
  readonly weight: string
}

export interface Failures {
  /** These take the place of `Plan.step`. */
  readonly step: readonly string[]
  readonly sites: readonly FailureSite[]
  /** Whether a row that cannot be written is the fault of the record that it comes from. */
  readonly blamesRecords: boolean
  /** The text of the query. */
  readonly definition: string
  /** Replaces the ids in a text with what the user wrote. */
  readonly readable: (sql: string) => string
}

/** The SQL that keeps a continuous query current. It is derived from the query's text whenever a task starts. */
export interface Plan {
  /** A short description, such as `aggregate in tumbling windows`. */
  readonly shape: string
  /** The definitions that the plan was derived from, by topic. */
  readonly tables: ReadonlyMap<string, TableDefinition>
  readonly wanted: WantedFields
  readonly inputs: readonly PlanInput[]
  /** The task creates, saves and restores these tables. */
  readonly state: readonly StateTable[]
  /** The statements of one step, which create their own temporary tables. They also run without new records if the watermark has advanced. */
  readonly step: readonly string[]
  /**
   * The statements that only keep the last values of one input, each with the input's `stepTable`. After a step without
   * records of that input, they would do the same again.
   */
  readonly upkeep: ReadonlyMap<string, string>
  readonly output: PlanOutput
  /** Set if the query has rows for which no single record is to blame. */
  readonly failures?: Failures
  /** Whether the state has aging rows, and no result depends on them once their windows are no longer corrected. */
  readonly canForget: boolean
}

export interface QueryText {
  readonly kind: 'stream' | 'view'
  readonly select: string
  /** How long a join without a time bound keeps its rows, and a view the state of its past windows. */
  readonly retentionMs?: number
  /** Makes a step of a view select all of its rows, instead of the changed ones. */
  readonly emitsAll?: boolean
  /** By the name of a state table, another table whose rows a step adds to the new rows for that state. */
  readonly extraRows?: ReadonlyMap<string, string>
  readonly refreshMs?: number
  /** The option `key`. */
  readonly key?: string
}
