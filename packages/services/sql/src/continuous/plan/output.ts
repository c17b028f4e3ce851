import { quoteName } from '../../engine/quote.ts'
import { SqlError } from '../../sql-error.ts'
import type { Id, NamedColumn } from '../../syntax/analysis/relation.ts'
import type { PlanBuilder } from './builder.ts'
import { notMatching } from './fragments.ts'
import { chosenKey, requireUnique } from './key-option.ts'
import { type PlanOutput, RANK_COLUMN } from './plan.ts'
import { type Stage, union, within, without } from './stage.ts'

const NO_ORIGIN = 'NULL::TIMESTAMP AS __timestamp, NULL::VARCHAR AS __key, NULL::INTEGER AS __partition'

/**
 * Escapes the backslashes in a plain-text key, so that they cannot be confused with the byte escapes in a binary key.
 */
const escaped = (key: Id, isEscaped: Id): string =>
  String.raw`CASE WHEN ${isEscaped} THEN ${key} ELSE replace(${key}, '\', '\x5C') END`

export function streamOutput(plan: PlanBuilder, stage: Stage, columns: readonly NamedColumn[]): PlanOutput {
  if (stage.isUpdating)
    throw new SqlError(
      'invalid',
      'The rows of this query change after they are written, and a stream can only append. Use CREATE MATERIALIZED VIEW. For a stream, group by the window_start of tumble(…), read a compacted topic with history(topic), or remove duplicates with SELECT DISTINCT ON (key) and no ORDER BY.'
    )
  const { origin } = stage
  // A step may close many windows. They are written in order, so that a downstream query does not treat any of them as
  // late.
  const selected = union(columns.map(({ id }) => id))
  const bounds = within(
    selected,
    stage.windows.map(({ id }) => id)
  )
  const times = [...bounds, ...without(selected, bounds).filter((id) => plan.types.of(id).startsWith('TIMESTAMP'))]
  const order = !origin ? times : origin.isInOrder ? [] : [origin.partition, origin.offset]
  const { rows } = stage.emit(
    union(selected, origin ? [origin.timestamp, origin.key, origin.isKeyEscaped, origin.partition] : [], order)
  )
  const source = origin
    ? `${origin.timestamp} AS __timestamp, ${escaped(origin.key, origin.isKeyEscaped)} AS __key, ${origin.partition} AS __partition`
    : NO_ORIGIN
  const sorted = order.length > 0 ? `(FROM ${rows} ORDER BY ${order.join(', ')})` : rows
  return {
    ...described(plan, columns),
    key: plan.query.key === undefined ? [] : chosenKey(plan.query.key, columns).map(({ name }) => name),
    addsRank: false,
    select: `SELECT ${named(plan, columns)}, false AS __deleted, ${source} FROM ${sorted}`
  }
}

export function viewOutput(
  plan: PlanBuilder,
  stage: Stage,
  selected: readonly NamedColumn[],
  labelOf: (id: Id) => string
): PlanOutput {
  const keys = stage.keys.filter((ids) => within(ids, plan.rowIds).length === 0)
  if (keys.length === 0)
    throw new SqlError(
      'invalid',
      'A view keeps one row for each key, but this query only appends rows. Use CREATE STREAM. To create a view instead, add either GROUP BY or QUALIFY row_number() OVER (PARTITION BY key ORDER BY _timestamp DESC) = 1.'
    )
  const { columns, keyColumns, addsRank } =
    plan.query.key === undefined
      ? withKey(plan, keys, selected, labelOf)
      : { columns: selected, keyColumns: chosenKey(plan.query.key, selected), addsRank: false }
  const [ids, key] = [union(columns.map(({ id }) => id)), union(keyColumns.map(({ id }) => id))]
  const { rows, snapshot } = stage.emit(ids)
  const { isUpdating } = stage
  const addsKey = columns[0] !== selected[0]
  const output = { ...described(plan, columns), addsRank, addsKey, isUpdating, key: keyColumns.map(({ name }) => name) }
  const select = (from: string): string =>
    `SELECT ${named(plan, columns)}, __old AS __deleted, ${NO_ORIGIN} FROM ${from}`
  const isUnique = stage.keys.some((unique) => without(unique, key).length === 0)
  const changes = stage.isUpdating ? rows : `(SELECT *, false AS __old FROM ${rows})`
  if (!stage.isUpdating && isUnique) return { ...output, select: select(changes) }
  const all = plan.table(`SELECT ${ids.join(', ')}, __old FROM ${changes}`)
  if (!isUnique) requireUnique(plan, all, key, output.key)
  if (plan.query.emitsAll)
    return { ...output, select: select(`(SELECT ${ids.join(', ')}, false AS __old FROM ${snapshot()})`) }
  const [before, after] = [`(FROM ${all} WHERE __old)`, `(FROM ${all} WHERE NOT __old)`]
  return {
    ...output,
    select: select(`(FROM ${notMatching(after, before, ids)} UNION ALL FROM ${notMatching(before, after, key)})`)
  }
}

/**
 * Adds the key columns that a select list usually leaves out: `_key` (which `*` does not include) and the row number of
 * a top-N query.
 */
function withKey(
  plan: PlanBuilder,
  keys: Stage['keys'],
  columns: readonly NamedColumn[],
  labelOf: (id: Id) => string
): { columns: readonly NamedColumn[]; keyColumns: readonly NamedColumn[]; addsRank: boolean } {
  const missingFrom = (key: readonly Id[]): Id[] => key.filter((id) => !columns.some((column) => column.id === id))
  const key = keys.toSorted((a, b) => missingFrom(a).length - missingFrom(b).length)[0]!
  const missing = missingFrom(key)
  const addable = (name: string, ids: readonly Id[]): NamedColumn[] =>
    ids.length === 1 && columns.every((column) => column.name.toLowerCase() !== name) ? [{ name, id: ids[0]! }] : []
  const first = addable(
    '_key',
    missing.filter((id) => labelOf(id) === '_key')
  )
  const last = addable(RANK_COLUMN, within(missing, plan.rowNumbers))
  const needed = without(
    missing,
    [...first, ...last].map(({ id }) => id)
  )
  const all = [...first, ...columns, ...last]
  const keyColumns = all.filter(
    (column) => key.includes(column.id) && all.find(({ id }) => id === column.id) === column
  )
  if (needed.length === 0) return { columns: all, keyColumns, addsRank: last.length > 0 }
  throw new SqlError(
    'invalid',
    `The select list of a view must include the unmodified columns that identify a row. Add ${needed.map(labelOf).join(', ')}. If other columns identify a row, name them in WITH (key = '…').`
  )
}

function described(plan: PlanBuilder, columns: readonly NamedColumn[]): Pick<PlanOutput, 'columns'> {
  checkColumnNames(columns)
  return { columns: columns.map(({ name, id }) => ({ name, type: plan.types.of(id) })) }
}

export function checkColumnNames(columns: readonly { readonly name: string }[]): void {
  if (columns.length === 0)
    throw new SqlError('invalid', 'The query selects no columns. Name at least one, such as _value.')
  const seen = new Set<string>()
  for (const { name } of columns) {
    if (/^__(?:deleted|timestamp|key|partition|old|c\d+)$/i.test(name))
      throw new SqlError(
        'invalid',
        `The column name ${name} is reserved. Rename the column with AS, or leave it out with EXCLUDE.`
      )
    if (seen.has(name.toLowerCase()))
      throw new SqlError('invalid', `The result has two columns named ${name}. Rename one with AS.`)
    seen.add(name.toLowerCase())
  }
}

const named = (plan: PlanBuilder, columns: readonly NamedColumn[]): string =>
  columns.map(({ name, id }) => `CAST(${id} AS ${plan.types.of(id)}) AS ${quoteName(name)}`).join(', ')
