import { quoteName, quoteText } from '../../../engine/quote.ts'
import type { Id, Scan } from '../../../syntax/analysis/relation.ts'
import { canBeLeftOut, changeColumns, hasKeySql, isLeftOutSql } from '../../../tables/change-events.ts'
import { isUnknown, type KeyedRecords, lastOfPartitions, newestOfKeys } from '../../../tables/last-values.ts'
import { keyColumnOf } from '../../../tables/table.ts'
import type { PlanBuilder } from '../builder.ts'
import type { Input } from '../inputs.ts'
import { derived, mapFlow, type Stage, union } from '../stage.ts'
import { State } from '../state.ts'
import { idOf, select } from './scan.ts'

const DELETED_AT = '_deleted\tat'

/** A column of the state, with its SQL over the step table. The tab in its name sets it apart from the topic's columns. */
interface Computed {
  readonly id: Id
  readonly name: string
  readonly sql: string
}

/**
 * The last value of each key. The state has one row for each key, with the newest of its records. That row also lists
 * the key's last records in other partitions, because one of them wins if the next record has an older timestamp. The
 * last truncations are stored in the same way, under the key NULL.
 */
export function lastValuesOf(plan: PlanBuilder, scan: Scan): Stage {
  const input = plan.inputs.of(scan.table, 'table')
  const [timestamp, key, partition] = [
    idOf(scan, '_timestamp'),
    idOf(scan, keyColumnOf(scan.table)),
    idOf(scan, '_partition')
  ]
  return {
    ...derived,
    isUpdating: true,
    isTable: true,
    keys: [[key]],
    emit: (needed) => {
      const firstStatement = plan.step.length
      const stored = union(needed, [timestamp, key, partition])
      const deletedAt = plan.types.add('TIMESTAMP')
      const events = scan.table.envelope && eventColumns(plan, scan, input, stored)
      const computed: Computed[] = [
        { id: deletedAt, name: DELETED_AT, sql: 'CASE WHEN _value IS NULL THEN now()::TIMESTAMP END' },
        ...(events?.computed ?? [])
      ]
      const members = [...scan.columns.filter(({ id }) => id !== key && stored.includes(id)), ...computed]
      // The list is kept as text, because DuckDB updates a row that has a list much more slowly. Its members have names
      // instead of ids, because ids change when the topic gains a column.
      const others = plan.types.addOptional('VARCHAR')
      const otherRows = `${others}::STRUCT(${members.map(({ id, name }) => `${quoteName(name)} ${plan.types.of(id)}`).join(', ')})[]`
      const state = new State(plan, 'table', [key], [...stored, ...computed.map(({ id }) => id), others])
      const records = `(SELECT ${select(scan, input, stored)}, ${computed.map(({ id, sql }) => `${sql} AS ${id}`).join(', ')},
        _offset AS __offset FROM ${input.stepTable} WHERE ${hasKeySql(scan.table)})`
      // The state is scanned only if the step has a truncation.
      const touched = events
        ? `(SELECT ${key} FROM ${records} UNION ALL SELECT NULL
          UNION ALL SELECT ${key} FROM ${state.inMemory}, (SELECT 1 FROM ${records} WHERE ${key} IS NULL LIMIT 1))`
        : records
      const before = state.read(touched, [key])
      const isDeleted = `${deletedAt} IS NOT NULL`
      const names: KeyedRecords = { key, partition, timestamp, offset: '__offset', isDeleted, changes: events }
      const all = `(FROM ${records} UNION ALL BY NAME SELECT * EXCLUDE (${others}), -1 AS __offset FROM ${before}
        UNION ALL BY NAME SELECT ${key}, ${members.map(({ id, name }) => `other.${quoteName(name)} AS ${id}`).join(', ')}, -1 AS __offset
        FROM (SELECT ${key}, unnest(${otherRows}) AS other FROM ${before} WHERE ${others} IS NOT NULL))`
      const lasts = plan.table(lastOfPartitions(all, names))
      const newest = plan.table(newestOfKeys(lasts, names))
      if (events && events.large.length > 0) {
        const unknown = events.large.map(
          (column) => `CASE WHEN ${isUnknown(column)} THEN ${quoteText(column.name)} END`
        )
        input.incomplete.push(`SELECT ${partition}, __offset, concat_ws(', ', ${unknown.join(', ')}) AS names
          FROM ${newest} WHERE __offset >= 0 AND names <> ''`)
      }
      const flow = state.replace(
        before,
        `FROM ${newest} n LEFT JOIN (
          SELECT l.${key} AS __key, list(struct_pack(${members.map(({ id, name }) => `${quoteName(name)} := l.${id}`).join(', ')}) ORDER BY l.${partition})::VARCHAR AS ${others}
          FROM ${lasts} l JOIN ${newest} n ON l.${key} IS NOT DISTINCT FROM n.${key} AND l.${partition} <> n.${partition} GROUP BY ALL
        ) ON ${key} IS NOT DISTINCT FROM __key`
      )
      // A tombstone is kept for a day, because an older value may still be read from another partition.
      const hidesValue = `len(list_filter(${otherRows}, lambda other: other.${quoteName(DELETED_AT)} IS NULL)) > 0`
      state.delete(
        `${deletedAt} < now()::TIMESTAMP - INTERVAL 1 DAY AND ${key} IS NOT NULL AND (${hidesValue}) IS NOT TRUE`
      )
      for (const sql of plan.step.slice(firstStatement)) plan.upkeep.set(sql, input.stepTable)
      // A condition on one column would become a part of the scan, and a join could then not use an index.
      return mapFlow(flow, (from) => `FROM ${from} WHERE if(${deletedAt} IS NULL, true, ${key} <> ${key})`)
    }
  }
}

/** Adds the state columns that change events need. */
function eventColumns(plan: PlanBuilder, scan: Scan, input: Input, stored: readonly Id[]) {
  for (const { name } of Object.values(changeColumns)) input.used.add(name)
  const order = plan.types.addOptional(changeColumns.order.type)
  const large = scan.table.columns
    .filter((column) => canBeLeftOut(column) && stored.includes(idOf(scan, column.name)))
    .map(({ name }) => ({ name, value: idOf(scan, name), isLeftOut: plan.types.addOptional('BOOLEAN') }))
  const computed: Computed[] = [
    { id: order, name: changeColumns.order.name, sql: quoteName(changeColumns.order.name) },
    ...large.map(({ name, isLeftOut }) => ({ id: isLeftOut, name: `${name}\tis left out`, sql: isLeftOutSql(name) }))
  ]
  return { order, large, computed }
}
