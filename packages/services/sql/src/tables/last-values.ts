/**
 * The rule for the last value of a key, as SQL. One-time queries apply it to all records. A view applies it to the new
 * records together with the last record that it has kept from each partition.
 */

/** The SQL names of the columns that the rule reads. */
export interface KeyedRecords {
  readonly key: string
  readonly partition: string
  readonly offset: string
  readonly timestamp: string
  /** A condition that is true for a tombstone or a delete event. */
  readonly isDeleted: string
  /** Only for change events. A record without a key is then a truncation. */
  readonly changes?: ChangeEvents | undefined
}

interface ChangeEvents {
  /** See `changeColumns.order`. */
  readonly order: string
  readonly large: readonly LargeColumn[]
}

/** A column whose value an update may leave out. */
export interface LargeColumn {
  readonly value: string
  /** The BOOLEAN column that says whether the value was left out. */
  readonly isLeftOut: string
}

/** A condition over the result of `newestOfKeys`: the value was left out, and no earlier record has it. */
export const isUnknown = (column: LargeColumn): string => `(${column.isLeftOut} AND ${hasNoEarlier(column)})`

const earlierOf = ({ isLeftOut }: LargeColumn): string => `${isLeftOut}_earlier`
const hasNoEarlier = (column: LargeColumn): string => `coalesce(len(${earlierOf(column)}), 0) = 0`

/**
 * Selects the last record of each key in each partition, unless a truncation has removed it. Deletions and truncations
 * are included, because they may hide a value in another partition.
 */
export function lastOfPartitions(records: string, names: KeyedRecords): string {
  const { key, partition, offset, isDeleted, changes } = names
  const last = `QUALIFY row_number() OVER (PARTITION BY ${key}, ${partition} ORDER BY ${offset} DESC) = 1`
  if (changes === undefined) return `FROM ${records} ${last}`
  const { large } = changes
  const filled = withEarlierValues(withTruncations(records, names, changes), large, {
    window: `PARTITION BY ${key}, ${partition} ORDER BY ${offset}`,
    isGone: `${isDeleted} OR __is_truncated`
  })
  const stillOut = replacing(large.map((column) => `${isUnknown(column)} AS ${column.isLeftOut}`))
  return `SELECT * EXCLUDE (${['__is_truncated', ...large.map(earlierOf)].join(', ')}) ${stillOut}
    FROM (FROM ${filled} ${last}) WHERE NOT __is_truncated`
}

/**
 * Selects one row for each key from the result of `lastOfPartitions`. A key is in several partitions if partitions were
 * added, or if producers use different partitioners. Offsets cannot be compared across partitions, but timestamps can.
 * Lookups by key choose the same record.
 */
export function newestOfKeys(lasts: string, { key, partition, timestamp, isDeleted, changes }: KeyedRecords): string {
  const filled = withEarlierValues(lasts, changes?.large ?? [], {
    window: `PARTITION BY ${key} ORDER BY ${timestamp} NULLS FIRST, ${partition}`,
    isGone: isDeleted
  })
  return `FROM ${filled} QUALIFY row_number() OVER (PARTITION BY ${key} ORDER BY ${timestamp} DESC, ${partition} DESC) = 1`
}

/**
 * Adds `__is_truncated`. A truncation is written to only one partition. There the offsets show which records precede
 * it, and in the other partitions the order of the events does.
 */
function withTruncations(records: string, names: KeyedRecords, { order }: ChangeEvents): string {
  const { key, partition, offset, timestamp } = names
  const time = `coalesce(epoch_ms(${timestamp}), 0)`
  const place = `[coalesce(${order}, ${time} * ${2n ** 64n}), ${time}]`
  const precedes = `CASE WHEN t.part = ${partition} THEN ${offset} < t.position ELSE ${place} < t.place END`
  return `(WITH __records AS MATERIALIZED (FROM ${records})
    SELECT * EXCLUDE (__truncations),
      ${key} IS NOT NULL AND coalesce(len(list_filter(__truncations, lambda t: ${precedes})), 0) > 0 AS __is_truncated
    FROM __records, (
      SELECT list(t) AS __truncations FROM (
        SELECT arg_max({part: ${partition}, position: ${offset}, place: ${place}}, ${offset}) AS t
        FROM __records WHERE ${key} IS NULL GROUP BY ${partition})))`
}

/** Replaces each value that was left out with the one before it. A value does not survive the deletion of its row. */
function withEarlierValues(
  records: string,
  large: readonly LargeColumn[],
  { window, isGone }: { readonly window: string; readonly isGone: string }
): string {
  if (large.length === 0) return records
  // The list tells a value that is NULL from no value.
  const earlier = large.map(
    (column) => `last_value(CASE WHEN ${isGone} THEN [] WHEN ${column.isLeftOut} IS NOT TRUE THEN [${column.value}] END
      IGNORE NULLS) OVER (${window} ROWS UNBOUNDED PRECEDING) AS ${earlierOf(column)}`
  )
  return `(SELECT * ${replacing(large.map((column) => `${earlierOf(column)}[1] AS ${column.value}`))}
    FROM (SELECT *, ${earlier.join(', ')} FROM ${records}))`
}

const replacing = (items: readonly string[]): string => (items.length > 0 ? `REPLACE (${items.join(', ')})` : '')
