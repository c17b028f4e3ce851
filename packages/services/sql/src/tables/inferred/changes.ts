import { isWanted, type WantedFields } from '../../syntax/wanted-fields.ts'
import type { TableDefinition } from '../table.ts'

/**
 * Describes how a query would read a table differently with its second definition, or returns undefined if there is no
 * difference. `read` names the columns of the first definition that the query uses.
 */
export function changeOf(
  before: TableDefinition,
  after: TableDefinition,
  read: ReadonlySet<string>,
  wanted: WantedFields
): string | undefined {
  const mappingsOf = ({ fields = [] }: TableDefinition, column: string): string =>
    JSON.stringify(fields.filter(({ path }) => path[0] === column))
  const types = new Map(before.columns.map(({ name, type }) => [name, type]))
  for (const { name, type } of after.columns) {
    const earlier = types.get(name)
    if (earlier === undefined && isWanted(wanted, name)) return `has the new field ${name}`
    if (earlier === undefined || !read.has(name)) continue
    if (earlier !== type) return `needs the type ${type} instead of ${earlier} for ${name}`
    if (mappingsOf(before, name) !== mappingsOf(after, name)) return `has a new kind of value in ${name}`
  }
  return wanted.isAll && after.inferred?.lacksFields && !before.inferred?.lacksFields
    ? 'has more fields than a table can have columns'
    : undefined
}

/** Returns a warning for everything that the query reads and that the inferred columns cannot hold. */
export function lossesOf(
  { topic, inferred, fields = [] }: TableDefinition,
  read: ReadonlySet<string>,
  wanted: WantedFields
): string[] {
  const times = fields.filter(({ path, guess }) => guess === 'drops-nanos' && read.has(path[0]!))
  const reason = inferred?.dropsNanos
    ? 'the query uses it in a way that TIMESTAMP_NS does not support'
    : 'it also has years that TIMESTAMP_NS cannot hold'
  const losses = times.map(
    ({ path }) =>
      `The field ${path.join('.')} of topic ${topic} is read without its nanoseconds, because ${reason}. _value has all digits.`
  )
  if (wanted.isAll && inferred?.lacksFields)
    losses.push(
      `Topic ${topic} has more fields than a table can have columns, so * leaves out the rarest. _value has all fields.`
    )
  return losses
}
