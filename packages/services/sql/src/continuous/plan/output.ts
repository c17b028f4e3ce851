import { quoteName } from '../../engine/quote.ts'
import { SqlError } from '../../sql-error.ts'
import type { Id, NamedColumn } from '../../syntax/analysis/relation.ts'
import type { PlanBuilder } from './builder.ts'
import { notMatching } from './fragments.ts'
import type { PlanOutput } from './plan.ts'
import { type Stage, union, within, without } from './stage.ts'

const NO_ORIGIN = 'NULL::TIMESTAMP AS __timestamp, NULL::VARCHAR AS __key, NULL::INTEGER AS __partition'

export function streamOutput(plan: PlanBuilder, stage: Stage, columns: readonly NamedColumn[]): PlanOutput {
  if (stage.isUpdating)
    throw new SqlError(
      'invalid',
      'The rows of this query change after they are written, and a stream can only append. Use CREATE MATERIALIZED VIEW. For a stream, group by the window_start of tumble(…), read a compacted topic with history(topic), or remove duplicates with SELECT DISTINCT ON (key) and no ORDER BY.'
    )
  const { origin } = stage
  // A step may close many windows. They are written in order, so that a query that reads them finds none late.
  const selected = union(columns.map(({ id }) => id))
  const bounds = within(
    selected,
    stage.windows.map(({ id }) => id)
  )
  const times = [...bounds, ...without(selected, bounds).filter((id) => plan.types.of(id).startsWith('TIMESTAMP'))]
  const order = !origin ? times : origin.isInOrder ? [] : [origin.partition, origin.offset]
  const { rows } = stage.emit(union(selected, origin ? [origin.timestamp, origin.key, origin.partition] : [], order))
  const source = origin
    ? `${origin.timestamp} AS __timestamp, ${origin.key} AS __key, ${origin.partition} AS __partition`
    : NO_ORIGIN
  const sorted = order.length > 0 ? `(FROM ${rows} ORDER BY ${order.join(', ')})` : rows
  return {
    ...described(plan, columns),
    key: [],
    select: `SELECT ${named(plan, columns)}, false AS __deleted, ${source} FROM ${sorted}`
  }
}

export function viewOutput(
  plan: PlanBuilder,
  stage: Stage,
  selected: readonly NamedColumn[],
  labelOf: (id: Id) => string
): PlanOutput {
  const { columns, key } = withKey(stage, selected, labelOf)
  const ids = union(columns.map(({ id }) => id))
  const { rows } = stage.emit(ids)
  const output = {
    ...described(plan, columns),
    key: columns
      .filter(({ id }, index) => key.includes(id) && columns.findIndex((column) => column.id === id) === index)
      .map(({ name }) => name)
  }
  const select = (from: string): string =>
    `SELECT ${named(plan, columns)}, __old AS __deleted, ${NO_ORIGIN} FROM ${from}`
  if (!stage.isUpdating) return { ...output, select: select(`(SELECT *, false AS __old FROM ${rows})`) }
  const all = plan.table(`SELECT ${ids.join(', ')}, __old FROM ${rows}`)
  const [before, after] = [`(FROM ${all} WHERE __old)`, `(FROM ${all} WHERE NOT __old)`]
  return {
    ...output,
    select: select(`(FROM ${notMatching(after, before, ids)} UNION ALL FROM ${notMatching(before, after, key)})`)
  }
}

function withKey(
  { keys }: Stage,
  columns: readonly NamedColumn[],
  labelOf: (id: Id) => string
): { columns: readonly NamedColumn[]; key: readonly Id[] } {
  const missingFrom = (key: readonly Id[]): Id[] => key.filter((id) => !columns.some((column) => column.id === id))
  const [key] = keys.toSorted((a, b) => missingFrom(a).length - missingFrom(b).length)
  if (!key)
    throw new SqlError(
      'invalid',
      'A view keeps one row for each key, but this query only appends rows. Use CREATE STREAM. For a view, add GROUP BY, or QUALIFY row_number() OVER (PARTITION BY key ORDER BY _timestamp DESC) = 1.'
    )
  const [missing, ...others] = missingFrom(key)
  if (missing === undefined) return { columns, key }
  // `SELECT *` leaves out the key of a table's records, which is the only thing that identifies its rows.
  if (others.length === 0 && labelOf(missing) === '_key' && !columns.some(({ name }) => name.toLowerCase() === '_key'))
    return { columns: [{ name: '_key', id: missing }, ...columns], key }
  const labels = [missing, ...others].map(labelOf).join(', ')
  throw new SqlError(
    'invalid',
    `The select list of a view must have the columns that identify a row, unchanged. Add ${labels}.`
  )
}

function described(plan: PlanBuilder, columns: readonly NamedColumn[]): Pick<PlanOutput, 'columns'> {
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
  return { columns: columns.map(({ name, id }) => ({ name, type: plan.types.of(id) })) }
}

const named = (plan: PlanBuilder, columns: readonly NamedColumn[]): string =>
  columns.map(({ name, id }) => `CAST(${id} AS ${plan.types.of(id)}) AS ${quoteName(name)}`).join(', ')
