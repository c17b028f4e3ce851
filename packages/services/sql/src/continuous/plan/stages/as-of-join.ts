import { idsIn } from '../../../syntax/analysis/ids.ts'
import { unsupported } from '../../../syntax/analysis/relation.ts'
import type { PlanBuilder } from '../builder.ts'
import { isForgotten, matching, partitionBy, PREVIOUS_WATERMARK, watermark } from '../fragments.ts'
import { appended, type Stage, union } from '../stage.ts'
import { State } from '../state.ts'
import { type AsOf, columnsOf, type Sides } from './join-sides.ts'
import { storeRows } from './retained.ts'
import { viewAsOfJoin } from './view-as-of-join.ts'
import { trackTime } from './windows.ts'

export function asOfJoin(plan: PlanBuilder, sides: Sides, conditionCount: number): Stage {
  const { type, left, right, comparisons } = sides
  if (right.stage.isUpdating && right.stage.isTable)
    throw unsupported(
      'ASOF JOIN needs all versions of a row, but only the latest value of each key is read from a compacted topic. Use history(topic).'
    )
  const equalities = comparisons.filter(({ operator }) => operator === '=')
  const time = comparisons.find(({ operator }) => operator.startsWith('>'))
  const [leftTime, rightTime] = time?.times ?? []
  const isPlain = equalities.length === conditionCount - 1 && leftTime?.offset === 0 && rightTime?.offset === 0
  if (!time || !isPlain || (type !== 'INNER' && type !== 'LEFT'))
    throw unsupported(
      'ASOF JOIN must be an inner or left join on equal keys and one condition between timestamps, such as orders.time >= rates.time.'
    )
  const asOf = { equalities, time, leftTime: leftTime.time, rightTime: rightTime.time }
  const isUpdating = plan.query.kind === 'view' || left.stage.isUpdating || right.stage.isUpdating
  return (isUpdating ? viewAsOfJoin : streamAsOfJoin)(plan, sides, asOf)
}

/**
 * Buffers each left row until the watermark passes it. By then, the version of the right row that was valid at the left
 * row's time has arrived.
 */
function streamAsOfJoin(plan: PlanBuilder, sides: Sides, { equalities, leftTime, rightTime }: AsOf): Stage {
  const { type, left, right, on } = sides
  // A compacted topic changes rarely and is read to its end first, so it does not hold back the watermark.
  const rightDelay = right.stage.isTable
    ? (right.stage.trackTime(rightTime, isForgotten(plan)) ?? 0)
    : trackTime(right.stage, rightTime, isForgotten(plan))
  const delay = Math.max(trackTime(left.stage, leftTime, isForgotten(plan)), rightDelay)
  return {
    isUpdating: false,
    isTable: false,
    keys: left.stage.keys,
    windows: [],
    origin: left.stage.origin && { ...left.stage.origin, isInOrder: false },
    trackTime: (time) => (time === leftTime ? delay : undefined),
    emit: (needed, later = []) => {
      const arrival = right.stage.origin ? [right.stage.origin.offset] : []
      const rightColumns = columnsOf(right, sides, needed, arrival)
      const leftColumns = columnsOf(left, sides, needed)
      const keyColumns = union(idsIn(...equalities.map((equality) => equality.right)))
      const versionKey = union(keyColumns, idsIn(rightTime))
      const { rows } = right.stage.emit(rightColumns)
      const versions = new State(plan, 'versions', versionKey, rightColumns)
      // If two versions have the same time, the later record wins.
      const order = arrival.length > 0 ? ` ORDER BY ${arrival.join()} DESC` : ''
      const added = plan.table(
        `FROM ${rows} WHERE ${rightTime} IS NOT NULL QUALIFY row_number() OVER (${partitionBy(versionKey)}${order}) = 1`
      )
      plan.check(added, rightColumns, [...equalities.map((equality) => equality.right), ...later])
      versions.write(added)

      const waiting = storeRows(plan, 'waiting_rows', left.stage.emit(leftColumns).rows, leftColumns, [
        ...equalities.map((equality) => equality.left),
        ...later
      ])
      const due = waiting.take(`${leftTime} < ${watermark(delay)}`)
      const sameKey = equalities.map((equality) => `${equality.left} = ${equality.right}`).join(' AND ') || 'true'
      const candidates = `(SELECT r.* FROM ${versions.inMemory} r SEMI JOIN ${due} l ON ${sameKey})`
      const joined = plan.table(`FROM ${due} l ASOF ${type} JOIN ${candidates} r ON ${on}`)

      // Among the row versions that are older than the watermark, only the latest one for each key can still match.
      const isPast = `${rightTime} < ${watermark(delay)}`
      const justPassed = `${isPast} AND ${rightTime} + to_microseconds(${delay}) >= ${PREVIOUS_WATERMARK}`
      const touched = `(FROM ${versions.inMemory} WHERE ${justPassed} UNION ALL BY NAME FROM ${added})`
      // The event time has only the microseconds of a TIMESTAMP_NS.
      const newestFirst = [rightTime, ...idsIn(rightTime)].map((time) => `${time} DESC`)
      const superseded = plan.table(
        `FROM ${matching(versions.inMemory, touched, keyColumns)} WHERE ${isPast}
        QUALIFY row_number() OVER (${partitionBy(keyColumns)} ORDER BY ${newestFirst.join(', ')}) > 1`
      )
      versions.remove(superseded)
      plan.shapes.add('as-of join')
      return appended(joined)
    }
  }
}
