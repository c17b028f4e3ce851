/** Finds the places where the choice of an inferred type shows in a query's result. */
import { type BoundCall, type BoundType, CAST } from '../../syntax/bound-calls.ts'
import { interpolating, printing } from '../../syntax/number-casts.ts'
import { walk } from '../../syntax/walk.ts'
import { AMOUNT_PLACES_MAX, isWideDecimal } from './numbers.ts'

/** Of DECIMAL's 38 digits, a product should have at least 18 left before the point. */
const PRODUCT_PLACES_MAX = 20

/** These give another result for an equal value of another type. */
const typeRevealing = /^(?:\/\/|divide|hash|typeof|to_json|json_\w+|\w+_to_json|struct_keys|struct_values)$/

const scaleOf = ({ id, type_info }: BoundType): number => (id === 'DECIMAL' ? (type_info?.scale ?? 0) : 0)

const isWide = ({ id, type_info }: BoundType): boolean => isWideDecimal(`${id}(${type_info?.width}`)

function hasWide(type: BoundType): boolean {
  let found = false
  walk(type, (node) => void (found ||= isWide(node as BoundType)))
  return found
}

const isText = ({ id, type_info: info }: BoundType): boolean =>
  info?.child_type ? isText(info.child_type) : id === 'VARCHAR' && info?.alias !== 'JSON'

const prints = ({ name, result }: BoundCall): boolean => (name === CAST ? isText(result) : printing.test(name))

/** If the branches of a CASE or UNION need more than 38 digits together, DuckDB drops places without being asked to. */
const dropsPlaces = ({ name, operands: [source], result }: BoundCall): boolean =>
  name === CAST && source !== undefined && result.type_info?.width === 38 && scaleOf(source) > scaleOf(result)

/** Returns a type in which no branch would drop places, or undefined if none does. */
export function commonTypeOf(calls: readonly BoundCall[]): string | undefined {
  const scale = Math.max(0, ...calls.filter(dropsPlaces).map(({ operands }) => scaleOf(operands[0]!)))
  if (scale === 0) return undefined
  return scale <= PRODUCT_PLACES_MAX ? `DECIMAL(38,${scale})` : 'DOUBLE'
}

function shapeOf({ id, type_info: info }: BoundType): string {
  if (info?.child_type) return `list of ${shapeOf(info.child_type)}`
  return /INT$|INTEGER|DECIMAL|DOUBLE|FLOAT|NULL/.test(id) ? 'number' : id
}

/** Counts the casts that make a number of something else. DuckDB binds them all, and fails only when it has a value. */
export const unsafeCastsOf = (calls: readonly BoundCall[]): number =>
  calls.filter(
    ({ name, operands: [source], result }) =>
      name === CAST && source && shapeOf(result).endsWith('number') && shapeOf(source) !== shapeOf(result)
  ).length

/**
 * Counts the calls that work better for a DOUBLE than for an inferred DECIMAL, because they would round it, print its
 * trailing zeros, or overflow. `select` is the text of the query.
 */
export function decimalDrawbacksOf(calls: readonly BoundCall[], select: string): number {
  const isAskedFor = (scale: number) => new RegExp(String.raw`\(\s*38\s*,\s*${scale}\s*\)`).test(select)
  return calls.filter(
    (call) =>
      call.operands.some(hasWide) &&
      (prints(call) ||
        interpolating.has(call.name) ||
        (dropsPlaces(call) && !isAskedFor(scaleOf(call.result))) ||
        (/^(?:\*|multiply)$/.test(call.name) && scaleOf(call.result) > PRODUCT_PLACES_MAX))
  ).length
}

/** Whether a cast to DECIMAL would show the binary digits of a DOUBLE, instead of those that were written. */
export const exposesDoubles = (calls: readonly BoundCall[]): boolean =>
  calls.some(
    ({ name, operands, result }) => name === CAST && operands[0]?.id === 'DOUBLE' && scaleOf(result) > AMOUNT_PLACES_MAX
  )

/** Returns the name of a call whose result for the same values differs between two versions of a query. */
export function changedCallOf(before: readonly BoundCall[], after: readonly BoundCall[]): string | undefined {
  const isRevealing = (call: BoundCall): boolean =>
    prints(call) || typeRevealing.test(call.name) || (call.name === CAST && call.result.id === 'VARCHAR')
  // Larger integers and times are printed in the same way.
  const textOf = ({ name, operands }: BoundCall): string =>
    JSON.stringify([name, operands]).replaceAll(/HUGEINT|TIMESTAMP_NS/g, (type) =>
      name === 'hash' || name === 'typeof' ? type : type === 'HUGEINT' ? 'BIGINT' : 'TIMESTAMP'
    )
  const earlier = before.filter(isRevealing).map(textOf)
  const changed = after.filter(isRevealing).find((call) => {
    const index = earlier.indexOf(textOf(call))
    return index < 0 || !earlier.splice(index, 1)
  })
  return changed && (changed.name === CAST ? 'a conversion to text' : changed.name)
}
