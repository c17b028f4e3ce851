import { idsIn } from '../../../syntax/analysis/ids.ts'
import type { Id } from '../../../syntax/analysis/relation.ts'
import { plus } from '../../../syntax/window-sql.ts'
import { type Aging, agingAfter, diskTableOf } from '../aging.ts'
import type { PlanBuilder } from '../builder.ts'
import { isForgotten, lateBefore, partitionBy, PREVIOUS_WATERMARK } from '../fragments.ts'
import { rowsInMemory } from '../lookups.ts'
import type { Flow, Stage } from '../stage.ts'
import { keepUnmatched, withTimeColumn } from './join-kinds.ts'
import type { AsOf, Sides } from './join-sides.ts'
import { type Changes, rejoined, type Rows } from './updating-join.ts'
import { viewJoin } from './view-join.ts'

interface Versions extends AsOf {
  /** The expressions by which the versions of one row are recognized. */
  readonly keys: readonly string[]
  /** The columns that tell which of two versions with the same time came later. */
  readonly arrival: readonly Id[]
}

/** Joins each row with the version of its time at once, and again if a version for that time arrives later. */
export function viewAsOfJoin(plan: PlanBuilder, written: Sides, asOf: AsOf): Stage {
  keepUnmatched(plan, written)
  const leftDelay = written.left.stage.trackTime(asOf.leftTime, isForgotten(plan))
  const rightDelay = written.right.stage.trackTime(asOf.rightTime, isForgotten(plan))
  const [left, leftTime] = withTimeColumn(plan, written.left, asOf.leftTime)
  const [right, rightTime] = withTimeColumn(plan, written.right, asOf.rightTime)
  const isTimed = leftDelay !== undefined && (rightDelay !== undefined || right.stage.isTable)
  plan.needsAllRows ||= !isTimed || left.stage.isUpdating || right.stage.isUpdating
  const delay = Math.max(leftDelay ?? 0, rightDelay ?? 0)
  const { origin } = right.stage
  // Text that is compared with a number is cast, so '1' and '01' are the same key.
  const keys = asOf.equalities.map(({ right: key, types }) =>
    types[1] === 'VARCHAR' ? `CAST(${key} AS ${types[0]})` : key
  )
  const versions = { ...asOf, leftTime, rightTime, keys, arrival: origin ? [origin.offset] : [] }
  return viewJoin(plan, {
    shape: 'as-of join',
    sides: { ...written, left, right, bounds: [{ left: leftTime, right: rightTime, lower: -Infinity, upper: 0 }] },
    agings: [agingAfter(leftTime, delay), whenSuperseded(plan, versions, delay)],
    windows: [],
    trackTime: (time) => (isTimed && time === asOf.leftTime ? delay : undefined),
    choice: { columns: versions.arrival, flowOf: (sides, a, b) => flowOf(plan, sides, { ...versions, delay }, [a, b]) }
  })
}

/** A version is behind a limit once a later version of its row is. */
function whenSuperseded(plan: PlanBuilder, { keys, rightTime }: Versions, delay: number): Aging {
  const isBehind = (limit: string): string => {
    const table = plan.state.find(({ aging }) => aging?.isBehind === isBehind)!
    const own = [...keys.map((key, index) => `${key} AS __key${index}`), `${rightTime} AS __time`]
    const isEarlier = [...keys.map((key, index) => `__key${index} = ${key}`), `__time < ${plus(limit, -delay)}`]
    return `${rightTime} < (SELECT max(__time)
      FROM (SELECT ${own.join(', ')} FROM (FROM ${rowsInMemory(table)} UNION ALL FROM ${diskTableOf(table.name)})) WHERE ${isEarlier.join(' AND ')})`
  }
  return { times: [rightTime], versionKey: idsIn(...keys, rightTime), isBehind }
}

function flowOf(
  plan: PlanBuilder,
  sides: Sides,
  { equalities, time, leftTime, rightTime, keys, arrival, delay }: Versions & { readonly delay: number },
  [a, b]: readonly [Changes, Changes]
): Flow {
  // If two versions have the same time, the later record wins. The choice must be the same in every step, because a
  // row is taken back by joining it again.
  const newestFirst = [...arrival, ...b.columns].map((id) => `${id} DESC`).join(', ')
  const join = (left: string, versions: string): string =>
    `(FROM ${left} l ASOF ${sides.type} JOIN (FROM ${versions}
      QUALIFY row_number() OVER (${partitionBy([...keys, time.right])} ORDER BY ${newestFirst}) = 1) r ON ${sides.on})`

  // ASOF JOIN sorts the versions, so it gets only those that were valid in the period of the left rows.
  const joinFew = (left: string, versionsIn: Rows): string => {
    const older = `(FROM ${left} WHERE ${leftTime} < ${PREVIOUS_WATERMARK})`
    const onDisk = { column: rightTime, rows: older, lowest: "'-infinity'::TIMESTAMP", highest: leftTime }
    const versions = versionsIn(b.removed === undefined ? onDisk : undefined)
    const period = plan.constant(`SELECT [min(${leftTime}), max(${leftTime})] FROM ${left}`)
    const sameKey = equalities.map((equality) => `${equality.left} = ${equality.right}`).join(' AND ') || 'true'
    const own = (condition: string): string =>
      `(FROM (FROM ${versions} WHERE ${condition}) r SEMI JOIN ${left} l ON ${sameKey})`
    const earlier = own(`${rightTime} < ${period}[1]`)
    const found = [...keys.map((key, index) => `${key} AS __key${index}`), `max(${rightTime}) AS __time`]
    const isFound = [...keys.map((key, index) => `${key} = __key${index}`), `${rightTime} = __time`].join(' AND ')
    const first = `FROM ${earlier} e SEMI JOIN (SELECT ${found.join(', ')} FROM ${earlier} GROUP BY ALL) f ON ${isFound}`
    return join(left, `(${first} UNION ALL FROM ${own(`${rightTime} BETWEEN ${period}[1] AND ${period}[2]`)})`)
  }
  // The versions of forgotten times are gone, so the rows of those times stay as they are.
  const unchanged: Rows = (span) => `(FROM ${a.unchanged(span)} WHERE ${leftTime} >= ${plus(lateBefore(plan), -delay)})`
  // The earliest changed version of a row matches all the left rows that a later one does.
  const rows = `(FROM ${b.rows} QUALIFY row_number() OVER (${partitionBy(keys)} ORDER BY ${time.right}) = 1)`
  return {
    rows: plan.table(
      `FROM ${rejoined(
        plan,
        sides,
        [
          { ...a, unchanged },
          { ...b, rows }
        ],
        joinFew
      )}`
    ),
    snapshot: () => join(a.after(), b.after())
  }
}
