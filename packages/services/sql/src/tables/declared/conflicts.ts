import { readsFieldOf } from '../../syntax/reads-field.ts'
import { parseType, type SqlType, typeText } from '../../engine/types.ts'
import { latestOf } from '../latest.ts'
import type { TableDefinition } from '../table.ts'
import type { Declaration } from './declaration.ts'
import { declaredTable } from './declared-table.ts'

/**
 * Says what a declaration would take from a query that was created with the table `stored`. Another size of the same
 * kind of value takes nothing.
 */
export function conflictOf(declaration: Declaration, stored: TableDefinition, select: string): string | undefined {
  const reads = readsFieldOf(select)
  const declared: TableDefinition = { topic: stored.topic, isCompacted: false, ...declaredTable(declaration) }
  const mentions = (name: string): boolean => new RegExp(`\\b${name}\\b`, 'i').test(select)
  if (declared.isChangeLog !== stored.isChangeLog && !mentions('latest') && !mentions('history'))
    return 'it changes the envelope'
  if (declared.keyType !== stored.keyType && mentions('_key')) return 'it changes the type of _key'
  if (declared.eventTime !== stored.eventTime && mentions('_timestamp')) return 'it changes the event time, _timestamp'
  const unwraps = mentions('latest') || (declared.isChangeLog === true && !mentions('history'))
  const [before, after] = [stored, declared].map((table) => rowOf(unwraps ? latestOf(table) : table))

  function compare(used: SqlType, type: SqlType | undefined, path: readonly string[]): string | undefined {
    if (path.length > 0 && !reads(path)) return undefined
    if (type === undefined) return `it has no column ${path.join('.')}`
    if (used.kind === 'list' && type.kind === 'list') return compare(used.element, type.element, path)
    if (used.kind === 'map' && type.kind === 'map') return compare(used.value, type.value, path)
    if (used.kind === 'struct' && type.kind === 'struct')
      return used.members
        .map(({ name, type: own }) =>
          compare(own, type.members.find((one) => one.name === name)?.type, [...path, name])
        )
        .find((conflict) => conflict !== undefined)
    const [from, to] = [typeText(used), typeText(type)]
    const losesFractions = /^(?:FLOAT|DOUBLE|DECIMAL)(?!.*,0\))/.test(from) && /INT/.test(to)
    if (kindOfType(from) === kindOfType(to) && !losesFractions) return undefined
    return `it changes the type of ${path.join('.')} from ${from} to ${to}`
  }
  return compare(before!, after, [])
}

const rowOf = ({ columns }: TableDefinition): SqlType => ({
  kind: 'struct',
  members: columns.map(({ name, type }) => ({ name, type: parseType(type) }))
})

/** Types of one kind differ only in their range or their precision. */
export const kindOfType = (type: string): string =>
  /^(?:INTEGER|U?BIGINT|HUGEINT|FLOAT|DOUBLE|DECIMAL\(.*\))$/.test(type) ? 'number' : type.replace(/_NS$/, '')
