import { quoteName } from '../../engine/quote.ts'
import { parseType, typeText } from '../../engine/types.ts'
import {
  familyOf,
  flinkName,
  flinkType,
  intervalLiteral,
  timestampLiteral,
  untranslatable
} from '../../flink/dialect.ts'
import { Source, windowTimestamp } from '../../flink/source.ts'
import { SqlError } from '../../sql-error.ts'
import { latestOf } from '../../tables/latest.ts'
import { visibleMetadataOf } from '../../tables/table.ts'
import { sqlOfExpression } from '../parse.ts'
import type { Expression, FunctionCall } from '../tree.ts'
import { timestampOfText } from '../window-sql.ts'
import { translate, translateAll } from './expression.ts'
import type { Carried, Context, Field, Relation, Value } from './relation.ts'
import { refuseForView } from './view-refusal.ts'

export const newAlias = ({ findings }: Context): string => flinkName(`t${++findings.aliases}`)

export type Reading = 'default' | 'latest' | 'history'

/** `label` is the name by which the query refers to the topic. */
export function topicRelation(context: Context, topic: string, label: string, reading: Reading): Relation {
  const described =
    context.tables.get(topic) ??
    [...context.tables.values()].find((table) => table.topic.toLowerCase() === topic.toLowerCase())
  if (described === undefined) throw new SqlError('not-found', `There is no topic ${topic}.`)
  const isTable =
    reading === 'latest' || (reading === 'default' && (described.isCompacted || described.isChangeLog === true))
  const table = isTable ? latestOf(described) : described
  const { sources } = context.findings
  const source = new Source(`${table.topic}_${sources.length + 1}`, table, isTable ? 'table' : 'stream')
  sources.push(source)
  const alias = newAlias(context)
  const own = table.columns.map((column) => ({ ...column, source: column.name }))
  const fields = [...own, ...visibleMetadataOf(table)].map(
    ({ name: visible, type, source: decoded }, index): Field => ({
      table: label,
      name: visible,
      isHidden: index >= table.columns.length,
      value: () => {
        const name = visible === '_timestamp' ? decoded : visible
        const column = source.use({ name, type })
        return { sql: `${alias}.${column}`, type, origin: { source, name, column, shiftMs: 0 } }
      }
    })
  )
  const carried = isTable ? {} : recordColumns(context, source, alias)
  return {
    sql: `${flinkName(source.name)} AS ${alias}`,
    fields,
    carried,
    isTable,
    alias,
    source,
    stream: isTable ? undefined : source
  }
}

function recordColumns({ kind, progress }: Context, source: Source, alias: string): Carried {
  const column = (name: string): string => `${alias}.${source.useMetadata(name)}`
  if (kind === 'view') return { timestamp: column('_timestamp') }
  if (source.keyType !== 'STRING') throw untranslatable(`a stream that copies the binary keys of ${source.table.topic}`)
  const offsets = progress?.offsets.get(source.table.topic)
  const isNew = offsets && { is_new: `(${column('_offset')} >= ${source.offsetIn(offsets, `${alias}.`)})` }
  return { key: column('_key'), timestamp: column('_timestamp'), ...isNew }
}

/** Returns a SQL condition that tests whether `time` is after Gregor's last watermark. */
export function afterWatermark({ progress, findings }: Context, time: string, comparison: '>' | '>='): string {
  if (findings.isDelayed)
    throw untranslatable('the progress of a window or an outer join that follows a join of streams')
  const watermarkMs = progress?.watermarkMs ?? null
  return watermarkMs === null ? 'TRUE' : `(${time} ${comparison} ${timestampLiteral(watermarkMs)})`
}

/** Makes Flink use this value as the event time of its topic, from which the watermark is derived. */
export function markEventTime({ origin, type }: Value, what: string): void {
  if (origin === undefined || familyOf(type) !== 'timestamp') throw untranslatable(`${what} on a computed time`)
  origin.source.setEventTime({ column: origin.column, expression: quoteName(origin.name) })
}

/** Translates `tumble`, `hop` or `session`. `input` is the translation of the first argument. */
export async function windowRelation(
  context: Context,
  call: FunctionCall,
  input: Relation,
  label: string
): Promise<Relation> {
  refuseForView(context, 'windows', 'a late record corrects its window')
  const name = call.function_name.toLowerCase()
  const [, timeNode, ...others] = call.arguments.map(({ expression }) => expression)
  const scope = { context, from: input, items: [] }
  const values = await translateAll(scope, others)
  const intervals = values.slice(0, name === 'hop' ? 2 : 1)
  if (timeNode === undefined || intervals.at(-1)?.type !== 'INTERVAL' || intervals[0]?.constant === undefined)
    throw untranslatable(`this call of ${name}`, call.query_location)
  const prefix = `${input.alias}.`
  const bare = (sql: string): string => sql.replaceAll(prefix, '')
  const keys = values.slice(intervals.length).map(({ sql }) => bare(sql))
  const time = await windowTime(context, input, timeNode, bare)
  const rows = input.source ? `TABLE ${flinkName(input.source.name)}` : `(SELECT * FROM ${input.sql})`
  const partition = keys.length === 0 ? '' : ` PARTITION BY (${keys.join(', ')})`
  const text = `${name} ${intervals.map(({ constant }) => constant).join(' ')}`
  const windows = `${name.toUpperCase()}(${rows}${partition}, DESCRIPTOR(${time}), ${intervals.map(({ sql }) => sql).join(', ')})`
  const bound = (windowBound: 'start' | 'end'): Field => ({
    table: label,
    name: `window_${windowBound}`,
    value: () => ({ sql: `${prefix}\`window_${windowBound}\``, type: 'TIMESTAMP', windowBound })
  })
  const [start, end] = [bound('start'), bound('end')]
  return {
    sql: `TABLE(${windows}) AS ${input.alias}`,
    fields: [...input.fields.map((field) => ({ ...field, table: label })), start, end],
    carried: { ...input.carried, window_start: start.value().sql, window_end: end.value().sql },
    isTable: false,
    window: { text, spanMs: name === 'session' ? Infinity : Number(intervals.at(-1)!.constant) }
  }
}

async function windowTime(
  context: Context,
  input: Relation,
  node: Expression,
  bare: (sql: string) => string
): Promise<string> {
  const time = await translate({ context, from: input, items: [] }, node)
  const isText = familyOf(time.type) === 'text'
  if (input.source === undefined || (time.origin?.shiftMs === 0 && !isText)) {
    markEventTime(time, 'a window over a subquery')
    return bare(time.sql)
  }
  const column = input.source.computeTime(isText ? windowTimestamp(bare(time.sql)) : bare(time.sql))
  const written = await sqlOfExpression(context.db, node)
  const expression = isText ? timestampOfText(written) : `CAST(${written} AS TIMESTAMP)`
  input.source.setEventTime({ column, expression })
  return column
}

/** Joins each row with the elements of one of its lists. */
export function unnested(
  context: Context,
  from: Relation,
  list: Value,
  field: Pick<Field, 'table' | 'name' | 'isHidden'>
): Relation {
  const type = parseType(list.type)
  if (type.kind !== 'list') throw untranslatable(`unnest(${list.type})`)
  const { element } = type
  const alias = newAlias(context)
  const parts = element.kind === 'struct' ? element.members : [{ name: 'element', type: element }]
  const members = new Map(
    parts.map(({ name, type }) => [name, { sql: `${alias}.${flinkName(name)}`, type: typeText(type) }])
  )
  const columns = [...members.values()].map(({ sql }) => sql).join(', ')
  const value: Value =
    element.kind === 'struct'
      ? { sql: `CAST(ROW(${columns}) AS ${flinkType(typeText(element))})`, type: typeText(element), members }
      : members.get('element')!
  const { carried, isTable, window, stream } = from
  return {
    sql: `${from.sql}\nCROSS JOIN UNNEST(${list.sql}) AS ${alias} (${[...members.keys()].map(flinkName).join(', ')})`,
    fields: [...from.fields, { ...field, value: () => value }],
    carried,
    isTable,
    stream,
    ...(window && { window })
  }
}

/** The carried columns of rows that are written when their window closes. */
export function closedWindow(context: Context, { carried }: Relation): Relation['carried'] {
  const [start, end] = [carried.window_start!, carried.window_end!]
  return {
    window_start: start,
    window_end: end,
    ...(context.kind === 'stream' && { timestamp: `${end} - ${intervalLiteral(1)}` }),
    ...(context.progress && { is_new: afterWatermark(context, end, '>') })
  }
}
