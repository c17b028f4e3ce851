import { familyOf, flinkName, intervalLiteral, untranslatable } from '../../flink/dialect.ts'
import type { Source } from '../../flink/source.ts'
import { SqlError } from '../../sql-error.ts'
import type { Expression, Join } from '../tree.ts'
import { conjunctsOf, expressionsIn } from '../walk.ts'
import { type Scope, translate } from './expression.ts'
import { afterWatermark, closedWindow, markEventTime } from './from.ts'
import { type Context, isNamed, type Relation, type Value } from './relation.ts'
import { refuseForView } from './view-refusal.ts'

/** A condition that compares the two sides of a join, read as `left operator right`. */
interface Link {
  readonly left: Value
  readonly operator: string
  readonly right: Value
}

interface Sides {
  readonly context: Context
  readonly keyword: string
  readonly left: Relation
  readonly right: Relation
  readonly links: readonly Link[]
  readonly conditions: readonly string[]
}

type Joined = Pick<Relation, 'sql' | 'carried' | 'window'>

const operators: Readonly<Record<string, readonly [string, mirrored: string]>> = {
  COMPARE_EQUAL: ['=', '='],
  COMPARE_LESSTHAN: ['<', '>'],
  COMPARE_LESSTHANOREQUALTO: ['<=', '>='],
  COMPARE_GREATERTHAN: ['>', '<'],
  COMPARE_GREATERTHANOREQUALTO: ['>=', '<=']
}

/** `filters` are the conditions of the WHERE clause, which an inner join may use as join conditions. */
export async function joinRelation(
  context: Context,
  join: Join,
  [first, second]: [Relation, Relation],
  filters: readonly Expression[]
): Promise<Relation> {
  const { join_type: type, ref_type: refType, using_columns: using } = join
  if (!['INNER', 'LEFT'].includes(type) || !['REGULAR', 'CROSS', 'ASOF'].includes(refType))
    throw untranslatable(`a ${refType === 'REGULAR' ? type : refType} JOIN`, join.query_location)
  const isShared = (name: string): boolean => using.some((column) => isNamed(column, name))
  const fields = [
    ...first.fields,
    ...second.fields.map((field) => (isShared(field.name) ? { ...field, isHidden: true } : field))
  ]
  const [left, right] =
    first.isTable && !second.isTable && type === 'INNER' && refType !== 'ASOF' ? [second, first] : [first, second]
  const scope: Scope = { context, from: { ...left, fields }, items: [] }
  const sideOf = (node: Expression) => sideWith(node, left, right)
  const nodes = [
    ...conjunctsOf(join.condition),
    ...(type === 'INNER' ? filters.filter((node) => sideOf(node) === 'both') : [])
  ]
  const links: Link[] = using.map((column, index) => ({
    left: left.fields.find(({ name }) => isNamed(name, column))!.value(),
    operator: refType === 'ASOF' && index === using.length - 1 ? '>=' : '=',
    right: right.fields.find(({ name }) => isNamed(name, column))!.value()
  }))
  const conditions = links.map(linkText)
  for (const node of nodes.flatMap(splitBetween)) {
    const pair = node.class === 'COMPARISON' && `${sideOf(node.left)} ${sideOf(node.right)}`
    const operator = operators[node.type]
    if (node.class !== 'COMPARISON' || operator === undefined || (pair !== 'left right' && pair !== 'right left')) {
      conditions.push((await translate(scope, node)).sql)
      continue
    }
    const [a, b] = [await translate(scope, node.left), await translate(scope, node.right)]
    links.push(
      pair === 'left right'
        ? { left: a, operator: operator[0], right: b }
        : { left: b, operator: operator[1], right: a }
    )
    conditions.push(linkText(links.at(-1)!))
  }
  const sides = { context, keyword: type === 'LEFT' ? 'LEFT JOIN' : 'JOIN', left, right, links, conditions }
  const translateJoin = refType === 'ASOF' ? asOfJoin : right.isTable && !left.isTable ? lookupJoin : symmetricJoin
  return { ...translateJoin(sides), fields, isTable: left.isTable && right.isTable, stream: left.stream }
}

const linkText = ({ left, operator, right }: Link): string => `${left.sql} ${operator} ${right.sql}`

function splitBetween(node: Expression): Expression[] {
  if (node.class !== 'BETWEEN') return [node]
  const comparison = { class: 'COMPARISON', alias: '', left: node.input } as const
  return [
    { ...comparison, type: 'COMPARE_GREATERTHANOREQUALTO', right: node.lower },
    { ...comparison, type: 'COMPARE_LESSTHANOREQUALTO', right: node.upper }
  ]
}

function sideWith(node: Expression, left: Relation, right: Relation): 'left' | 'right' | 'both' | 'other' {
  const sides = new Set<'left' | 'right' | 'other'>()
  for (const column of expressionsIn(node)) {
    if (column.class !== 'COLUMN_REF') continue
    const [first, second = ''] = column.column_names as [string, string?]
    const qualifies = ({ fields }: Relation) =>
      fields.some(({ table, name }) => isNamed(table, first) && isNamed(name, second))
    const has = ({ fields }: Relation) => fields.some(({ name }) => isNamed(name, first))
    const side = [left, right].find(qualifies) ?? [left, right].find(has)
    sides.add(side === left ? 'left' : side === right ? 'right' : 'other')
  }
  if (sides.has('other')) return 'other'
  return sides.size === 2 ? 'both' : ([...sides][0] ?? 'other')
}

function temporalJoin(
  { keyword, left, right }: Sides,
  source: Source,
  time: string,
  conditions: readonly string[]
): string {
  const versions = `${flinkName(source.name)} FOR SYSTEM_TIME AS OF ${time} AS ${right.alias}`
  return `${left.sql}\n${keyword} ${versions} ON ${conditions.join(' AND ')}`
}

function recordTime({ stream, carried }: Relation): Value | undefined {
  if (stream === undefined || carried.timestamp === undefined) return undefined
  const origin = { source: stream, name: '_timestamp', column: stream.useMetadata('_timestamp'), shiftMs: 0 }
  return { sql: carried.timestamp, type: 'TIMESTAMP', origin }
}

/** The option `retention` is a bound on the difference between the timestamps of two records. */
function retentionLinks({ retentionMs }: Context, leftSide: Relation, rightSide: Relation): Link[] {
  const [left, right] = [recordTime(leftSide), recordTime(rightSide)]
  if (retentionMs === undefined || left === undefined || right === undefined) return []
  const shifted = (sign: '+' | '-'): Value => ({
    ...left,
    sql: `${left.sql} ${sign} ${intervalLiteral(retentionMs)}`,
    origin: { ...left.origin!, shiftMs: sign === '+' ? retentionMs : -retentionMs }
  })
  return [
    { left: shifted('-'), operator: '<=', right },
    { left: shifted('+'), operator: '>=', right }
  ]
}

function lookupJoin(sides: Sides): Joined {
  const { context, left, right, links, conditions } = sides
  refuseForView(context, 'a join of a stream and a table', 'a later change to the table applies to earlier records')
  const table = right.source
  const time = recordTime(left)
  if (table === undefined || time === undefined) throw untranslatable('a lookup in a subquery, or from windows')
  const keyNames = ['_key', ...(context.keyColumns.get(table.table.topic) ?? [])]
  const link = links.find(({ operator, right }) => operator === '=' && keyNames.includes(right.origin?.name ?? ''))
  if (link === undefined) {
    const advice = `Join on its column _key, or on a column that has the same text as the key.`
    throw new SqlError(
      'unsupported',
      `Flink can look up a row of ${table.table.topic} only by its record key. ${advice}`
    )
  }
  table.isInLookup = true
  const byKey = `CAST(${link.left.sql} AS ${table.keyType}) = ${right.alias}.${table.useMetadata('_key')}`
  markEventTime(time, 'a lookup')
  return { sql: temporalJoin(sides, table, time.sql, [byKey, ...conditions]), carried: left.carried }
}

function asOfJoin(sides: Sides): Joined {
  const { context, left, right, links, conditions } = sides
  refuseForView(context, 'an ASOF JOIN', 'a late version corrects the rows of its time')
  const source = right.source
  const time = links.find(({ operator }) => operator !== '=')
  const keys = links.filter((link) => link !== time)
  const isPlain = links.every((link) => link.right.origin?.shiftMs === 0) && time?.left.origin?.shiftMs === 0
  if (
    source === undefined ||
    time?.operator !== '>=' ||
    keys.length === 0 ||
    !isPlain ||
    links.length < conditions.length
  )
    throw untranslatable('an ASOF JOIN whose condition does not use = and >= to compare topic columns')
  source.role = 'versions'
  source.versionKey = keys.map((link) => link.right.origin!.column)
  markEventTime(time.left, 'an ASOF JOIN')
  markEventTime(time.right, 'an ASOF JOIN')
  context.findings.reachesMs.push(0)
  // Gregor buffers a record until the watermark passes it, because an earlier version of the right row may still
  // arrive.
  const isNew = left.carried.is_new && {
    is_new: `(${left.carried.is_new} OR ${afterWatermark(context, time.left.sql, '>=')})`
  }
  return { sql: temporalJoin(sides, source, time.left.sql, keys.map(linkText)), carried: { ...left.carried, ...isNew } }
}

/** A join that keeps the rows of both sides in its state: for one window, for a time interval, or indefinitely. */
function symmetricJoin({ context, keyword, left, right, links, conditions }: Sides): Joined {
  const join = (all: readonly string[]): string =>
    `${left.sql}\n${keyword} ${right.sql} ON ${all.join(' AND ') || 'TRUE'}`
  const [a, b] = [left.carried, right.carried]
  const windowLinks = links.filter(
    (link) => link.operator === '=' && link.left.windowBound && link.left.windowBound === link.right.windowBound
  )
  if (
    windowLinks.length > 0 &&
    left.window &&
    left.window.text === right.window?.text &&
    a.window_end &&
    b.window_end
  ) {
    context.findings.reachesMs.push(left.window.spanMs)
    const others = conditions.filter((text) => !windowLinks.map(linkText).includes(text))
    const sql = join([`${a.window_start} = ${b.window_start}`, `${a.window_end} = ${b.window_end}`, ...others])
    return { sql, carried: closedWindow(context, left), window: left.window }
  }
  const written = timeBound(links)
  const added = written ? [] : retentionLinks(context, left, right)
  const bound = written ?? timeBound(added)
  if (bound !== undefined) refuseForView(context, 'a join with a time bound', 'a late record finds its matches')
  const sql = join([...conditions, ...added.map(linkText)])
  context.findings.reachesMs.push(
    bound === undefined ? Infinity : Math.max(Math.abs(bound.fromMs), Math.abs(bound.toMs))
  )
  const { key, timestamp } = a
  const carried = { ...(key && { key }), ...(timestamp && { timestamp }) }
  if (a.is_new === undefined || b.is_new === undefined) return { sql, carried }
  // Gregor writes a matched pair when its second record arrives, and an unmatched row when its interval has passed.
  const end = bound && `${bound.time} + ${intervalLiteral(bound.toMs)}`
  const isPartnerNew =
    keyword === 'JOIN' || end === undefined ? b.is_new : `COALESCE(${b.is_new}, ${afterWatermark(context, end, '>=')})`
  context.findings.isDelayed = true
  return { sql, carried: { ...carried, is_new: `(${a.is_new} OR ${isPartnerNew})` } }
}

/** Finds the bounds on the right side's timestamp relative to the left side's, and marks both columns as event time. */
function timeBound(links: readonly Link[]): { time: string; fromMs: number; toMs: number } | undefined {
  const timed = links.filter(({ left, right }) =>
    [left, right].every(({ origin, type }) => origin?.source.role === 'stream' && familyOf(type) === 'timestamp')
  )
  const gapMs = ({ left, right }: Link): number => left.origin!.shiftMs - right.origin!.shiftMs
  for (const lower of timed.filter(({ operator }) => !operator.startsWith('>'))) {
    const hasSameTimes = (link: Link): boolean =>
      link.left.origin!.column === lower.left.origin!.column && link.right.origin!.column === lower.right.origin!.column
    const upper = timed.find((link) => !link.operator.startsWith('<') && hasSameTimes(link))
    if (upper === undefined) continue
    markEventTime(lower.left, 'a join')
    markEventTime(lower.right, 'a join')
    const time = `${lower.left.sql} - ${intervalLiteral(lower.left.origin!.shiftMs)}`
    return { time, fromMs: gapMs(lower), toMs: gapMs(upper) }
  }
  return undefined
}
