import { isDeepStrictEqual } from 'node:util'
import { parseType, type SqlType, typeText } from '../../engine/types.ts'
import { kindOfType } from '../../tables/declared/conflicts.ts'
import type { Plan, PlanInput } from '../plan/plan.ts'
import { readingOf } from '../rebuild/meaning.ts'

/**
 * Whether two plans of one SELECT read the same fields, and the second reads them at least as precisely. A smaller range
 * does not count, because the conversion of the state checks every saved value.
 */
export function hasWiderInputs(before: Plan, after: Plan): boolean {
  const readsOf = ({ inputs }: Plan) => inputs.map(({ table, role, columns }) => [role, readingOf(table, columns)])
  const rowOf = ({ columns }: PlanInput): SqlType => ({
    kind: 'struct',
    members: columns.map(({ name, type }) => ({ name, type: parseType(type) }))
  })
  return (
    isDeepStrictEqual(readsOf(before), readsOf(after)) &&
    before.inputs.every((input, index) => keepsDigits(rowOf(input), rowOf(after.inputs[index]!)))
  )
}

function keepsDigits(from: SqlType, to: SqlType): boolean {
  if (from.kind === 'list' && to.kind === 'list') return keepsDigits(from.element, to.element)
  if (from.kind === 'map' && to.kind === 'map')
    return keepsDigits(from.key, to.key) && keepsDigits(from.value, to.value)
  if (from.kind === 'struct' && to.kind === 'struct') {
    const types = new Map(to.members.map(({ name, type }) => [name, type]))
    return (
      from.members.length === types.size &&
      from.members.every(({ name, type }) => types.has(name) && keepsDigits(type, types.get(name)!))
    )
  }
  const [before, after] = [typeText(from), typeText(to)]
  return kindOfType(before) === kindOfType(after) && placesOf(before) <= placesOf(after)
}

/** Ranks the types of one kind by their digits after the point. */
function placesOf(type: string): number {
  if (type === 'DOUBLE' || type.endsWith('_NS')) return Infinity
  return type === 'FLOAT' ? Number.MAX_VALUE : Number(/^DECIMAL\(\d+, ?(\d+)\)$/.exec(type)?.[1] ?? 0)
}
