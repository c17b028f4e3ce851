/** Finds the places where the choice of an inferred type shows in a query's result. */
import { type BoundCall, type BoundType, CAST } from '../../syntax/bound-calls.ts'
import { walk } from '../../syntax/walk.ts'
import { AMOUNT_PLACES_MAX, isWideDecimal } from './numbers.ts'

/** Of DECIMAL's 38 digits, a product should have at least 18 left before the point. */
const PRODUCT_PLACES_MAX = 20

/** For a DECIMAL, these functions round their result to the scale of their input. */
const interpolating = new Set(['median', 'quantile_cont', 'percentile_cont', 'mad', 'approx_quantile'])
const printing = /^(?:format|printf|concat|concat_ws|array_to_string)$/
/** These give another result for an equal value of another type. */
const typeRevealing = /^(?:\/\/|divide|hash|typeof|to_json|json_\w+|\w+_to_json|struct_keys|struct_values)$/

const scaleOf = ({ id, type_info }: BoundType): number => (id === 'DECIMAL' ? (type_info?.scale ?? 0) : 0)

const isWide = ({ id, type_info }: BoundType): boolean => isWideDecimal(`${id}(${type_info?.width}`)

function hasWide(type: BoundType): boolean {
  let found = false
  walk(type, (node) => void (found ||= isWide(node as BoundType)))
  return found
}

const prints = ({ name, result }: BoundCall): boolean =>
  name === CAST ? result.id === 'VARCHAR' && result.type_info?.alias !== 'JSON' : printing.test(name)

/**
 * Counts the calls that work better for a DOUBLE than for an inferred DECIMAL, because they would round it, print its
 * trailing zeros, or overflow. `select` is the text of the query.
 */
export function decimalDrawbacksOf(calls: readonly BoundCall[], select: string): number {
  // If the branches of a CASE or UNION need more than 38 digits together, DuckDB drops places without being asked to.
  const isAskedFor = (scale: number) => new RegExp(String.raw`\(\s*38\s*,\s*${scale}\s*\)`).test(select)
  const dropsPlaces = ({ operands: [source], result }: BoundCall): boolean =>
    result.type_info?.width === 38 && scaleOf(source!) > scaleOf(result) && !isAskedFor(scaleOf(result))
  return calls.filter(
    (call) =>
      call.operands.some(hasWide) &&
      (prints(call) ||
        interpolating.has(call.name) ||
        (call.name === CAST && dropsPlaces(call)) ||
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
