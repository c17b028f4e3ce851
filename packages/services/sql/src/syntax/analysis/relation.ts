import { SqlError } from '../../sql-error.ts'
import type { TableDefinition } from '../../tables/table.ts'
import type { WindowSpec } from '../window-sql.ts'

// Represents a query as relational operators, with every name resolved. Expressions are SQL text that refers to columns
// by id. Code that uses them therefore needs no syntax trees, and user-chosen names cannot collide with generated ones.

/** A column name that is unique within a query, such as `__c12`. */
export type Id = string

export interface NamedColumn {
  readonly name: string
  readonly id: Id
}

/** `time + offset`, with the offset in microseconds. */
export interface ShiftedTime {
  readonly time: string
  readonly offset: number
}

/** One of the conditions that are joined by AND. */
export interface Condition {
  readonly sql: string
  readonly comparison?: {
    readonly operator: '=' | '<' | '<=' | '>' | '>='
    readonly left: string
    readonly right: string
    readonly types: readonly [string, string]
    /** Set if both sides are timestamps. */
    readonly times?: readonly [ShiftedTime, ShiftedTime]
  }
}

export interface Scan {
  readonly kind: 'scan'
  readonly table: TableDefinition
  /** True if the scan returns only the latest value of each key, rather than all records. */
  readonly isLatest: boolean
  readonly columns: readonly NamedColumn[]
}

interface Filter {
  readonly kind: 'filter'
  readonly input: Relation
  readonly condition: Condition
}

export interface Computed {
  /** Only `unnest` of a struct yields several columns. */
  readonly ids: readonly Id[]
  readonly sql: string
  readonly unnests?: boolean
}

/** Adds columns to its input, keeping the existing ones. */
interface Extend {
  readonly kind: 'extend'
  readonly input: Relation
  readonly items: readonly Computed[]
}

export interface Windows {
  readonly kind: 'windows'
  readonly input: Relation
  readonly spec: WindowSpec
  readonly time: Id
  readonly keys: readonly Id[]
  readonly start: Id
  readonly end: Id
}

export interface AggregateCall {
  readonly id: Id
  readonly sql: string
  readonly name: string
  readonly operands: readonly { readonly sql: string; readonly type: string }[]
  readonly filter: string | undefined
  readonly isDistinct: boolean
  readonly isOrdered: boolean
  readonly position: number | undefined
}

export interface Aggregate {
  readonly kind: 'aggregate'
  readonly input: Relation
  readonly groups: readonly Id[]
  readonly calls: readonly AggregateCall[]
}

/** Adds the column of one window function, such as `row_number() OVER (…)`. */
export interface Over {
  readonly kind: 'over'
  readonly input: Relation
  readonly id: Id
  readonly sql: string
  readonly name: string
  readonly partition: readonly Id[]
  /** `sql` is the `value` with its direction, such as `__c1 DESC NULLS LAST`. */
  readonly orders: readonly { readonly value: string; readonly sql: string; readonly isDescending: boolean }[]
  /** The highest value of the column that a later filter lets through. */
  readonly limit?: number
  readonly position: number | undefined
}

export interface JoinOf {
  readonly kind: 'join'
  /** A RIGHT JOIN is a LEFT JOIN with its sides swapped. */
  readonly type: 'INNER' | 'LEFT' | 'FULL' | 'SEMI' | 'ANTI'
  readonly isAsOf: boolean
  readonly left: Relation
  readonly right: Relation
  readonly conditions: readonly Condition[]
}

export interface Union {
  readonly kind: 'union'
  readonly ids: readonly Id[]
  /** Each branch has one expression for each of `ids`. */
  readonly branches: readonly { readonly input: Relation; readonly values: readonly string[] }[]
}

/** Only the planner makes this. It adds the partial results of a later aggregate, and may merge rows that are equal otherwise. */
export interface Partials {
  readonly kind: 'partials'
  readonly input: Relation
  readonly parts: readonly { readonly id: Id; readonly partial: string; readonly merge: string }[]
  /** The part that counts the records. */
  readonly weight: Id
}

export type Relation = Scan | Filter | Extend | Windows | Aggregate | Over | JoinOf | Union | Partials

/** A relation, and the columns that the query selects from it. */
export interface Selection {
  readonly relation: Relation
  readonly columns: readonly NamedColumn[]
}

export function idsOf(relation: Relation): Id[] {
  switch (relation.kind) {
    case 'scan':
      return relation.columns.map(({ id }) => id)
    case 'filter':
      return idsOf(relation.input)
    case 'extend':
      return [...idsOf(relation.input), ...relation.items.flatMap(({ ids }) => ids)]
    case 'windows':
      return [...idsOf(relation.input), relation.start, relation.end]
    case 'aggregate':
      return [...relation.groups, ...relation.calls.map(({ id }) => id)]
    case 'partials':
      return [...idsOf(relation.input), ...relation.parts.map(({ id }) => id)]
    case 'over':
      return [...idsOf(relation.input), relation.id]
    case 'join':
      return [...idsOf(relation.left), ...idsOf(relation.right)]
    case 'union':
      return [...relation.ids]
  }
}

export const REFRESH_ADVICE =
  "A materialized view WITH (refresh = '10s') can have this SELECT, because it computes the whole result at that interval."

/** The error for a valid SELECT whose result Gregor cannot update record by record. */
export const unsupported = (reason: string, position?: number): SqlError =>
  new SqlError('unsupported', `${reason} ${REFRESH_ADVICE}`, position)
