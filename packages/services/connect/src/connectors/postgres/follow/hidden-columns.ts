// Masks, column filters and transforms go by name, so a new name can reveal a column that its old name hid.
import type { Config } from '../../../kit/index.ts'
import { hiddenFields } from '../../../transforms/effects.ts'
import { masksMatching } from '../column-masks.ts'
import type { Relation } from '../pgoutput.ts'
import type { PublishedTable } from '../plan.ts'
import { filterOf, fullName, type TableName } from '../settings.ts'
import type { Fingerprint } from './fingerprint.ts'
import { plainTopicOf } from './topics.ts'

function hiddenTest(config: Config, table: TableName & { readonly topic?: string }): (column: string) => boolean {
  const hasColumn = filterOf(config, 'column')
  const fields = hiddenFields(config, table.topic ?? plainTopicOf(config.string('topic.prefix'), table))
  return (column) => {
    const path = `${fullName(table)}.${column}`
    return fields.has(column) || !hasColumn(path) || masksMatching(config, path).length > 0
  }
}

/** Returns the names of the hidden columns by number, or undefined if there are none. */
export function hiddenColumnsOf(config: Config, table: PublishedTable): Fingerprint['hidden'] {
  const isHidden = hiddenTest(config, table)
  const hidden = table.layout.columns.filter(({ name }) => isHidden(name))
  return hidden.length > 0 ? Object.fromEntries(hidden.map(({ number, name }) => [number, name])) : undefined
}

/** Returns why the table must stop, if the config hides a column only under its previous name. */
export function exposureOf(config: Config, known: Fingerprint, table: PublishedTable): string | undefined {
  const { hidden } = known
  if (!hidden) return undefined
  const [wasHidden, isHidden] = [hiddenTest(config, known), hiddenTest(config, table)]
  const exposed = table.layout.columns.find(
    ({ number, name }) => number in hidden && wasHidden(hidden[number]!) && !isHidden(name)
  )
  return (
    exposed &&
    `${fullName(known)}.${hidden[exposed.number]} is now ${fullName(table)}.${exposed.name}, but is masked or excluded only under its old name. Hide it under the new name too, or exclude the table.`
  )
}

/** Whether changes from a time when the table or a column had another name could show a column that is hidden now. */
export function mayExpose(config: Config, relation: Relation, table: PublishedTable): boolean {
  const wasHidden = hiddenTest(config, relation)
  const hasOthers = relation.columns.some(
    ({ name }) => !wasHidden(name) && !table.layout.columns.some((column) => column.name === name)
  )
  return Object.values(hiddenColumnsOf(config, table) ?? {}).some((name) =>
    relation.columns.some((column) => column.name === name) ? !wasHidden(name) : hasOthers
  )
}
