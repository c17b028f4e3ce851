import { createHash } from 'node:crypto'
import type { Relation } from '../pgoutput.ts'
import type { PublishedTable } from '../plan.ts'
import type { TableName } from '../settings.ts'
import type { LayoutColumn } from './layouts.ts'
import type { Table } from './table-list.ts'

const [TEXT_OID, VARCHAR_OID] = [25, 1043]

/**
 * What decides a table's rows, besides the changes in the stream. Each part is identified by a number that PostgreSQL
 * never gives again, so a part that is removed and put back differs too. Only names can return, and the stream shows
 * those with each change.
 */
export interface Contents {
  readonly membership: string
  readonly key: readonly string[]
  readonly keyGuards: readonly number[]
  /** The highest column number and the newest enum label. Both only grow, so later ones are additions. */
  readonly lastColumn: number
  readonly lastLabel: number
  /** A digest of the captured columns. */
  readonly columns: string
  /** The file of the table, and the file and the attachment of each partition, by OID. */
  readonly parts: Readonly<Record<number, readonly [file: number, attachment?: string]>>
  /** The TOAST table of each part that holds rows, or its file if it has none, by OID. */
  readonly stores?: Readonly<Record<number, number>>
}

/** What is remembered about a table. It is stored in the connector's offsets. */
export interface Fingerprint extends TableName {
  readonly topic: string
  readonly publication?: { readonly name: string; readonly oid: number } | undefined
  /** The names of the masked and excluded columns, by number. */
  readonly hidden?: Readonly<Record<number, string>> | undefined
  /** The operations that the config has left out of the table's topic. */
  readonly skipped?: readonly string[] | undefined
  readonly contents: Contents
}

/** A new length limit changes no text: a change that cuts values rewrites the table. */
const typeText = ({ typeOid, typeModifier }: Pick<LayoutColumn, 'typeOid' | 'typeModifier'>): string =>
  typeOid === TEXT_OID || typeOid === VARCHAR_OID ? 'text' : `${typeOid}/${typeModifier}`

function digestOf(columns: readonly LayoutColumn[], lastColumn: number, lastLabel: number): string {
  const described = columns
    .filter(({ isCaptured, number }) => isCaptured && number <= lastColumn)
    .map((column) => [
      column.number,
      column.name,
      typeText(column),
      column.generation?.tree,
      // `Labels` checks how new labels are used, but not inside arrays or other types.
      column.typeParts.filter(({ oid }) => oid <= lastLabel || !column.isEnum).map(({ version }) => version)
    ])
  return createHash('sha256').update(JSON.stringify(described)).digest('hex').slice(0, 16)
}

export function contentsOf({ oid, layout, lastColumn, tree, membership }: PublishedTable): Contents {
  const { columns, key, keyGuards } = layout
  const lastLabel = columns.reduce((last, { typeParts }) => Math.max(last, typeParts.at(-1)?.oid ?? 0), 0)
  const parts = tree.map((part) => [part.oid, part.oid === oid ? [part.file] : [part.file, part.parentVersion]])
  return {
    membership: membership ?? '',
    key,
    keyGuards,
    lastColumn,
    lastLabel,
    columns: digestOf(columns, lastColumn, lastLabel),
    parts: Object.fromEntries(parts) as Contents['parts'],
    stores: Object.fromEntries(
      tree.flatMap((part) => (part.isPartitioned ? [] : [[part.oid, part.toast || part.file]]))
    )
  }
}

/** The catalog keeps no trace of an unlogged time, except that SET LOGGED replaces both the file and the TOAST table. */
export const mayHaveBeenUnlogged = (tree: readonly Table[], before?: Contents): boolean =>
  tree.some(({ oid, file, toast, isPartitioned }) => {
    const store = before?.stores?.[oid] ?? before?.parts[oid]?.[0] ?? oid
    return !isPartitioned && store !== file && store !== toast
  })

export type Difference =
  /** The rows have changed, or may have. */
  | { readonly kind: 'rows'; readonly reason: string }
  /** The table has a new file. A TRUNCATE that is still to come in the stream may explain that. */
  | { readonly kind: 'file'; readonly reason: string }
  /** New columns are NULL in every row that the stream has not brought since. */
  | { readonly kind: 'columns' }

/** Returns the partitions that are new, and that may have brought rows along. */
export function attachedSince({ parts }: Contents, { tree }: PublishedTable): Table[] {
  const suspects = new Set<number | null>()
  for (const part of tree)
    if (!(part.oid in parts) && (!part.wasCreatedAsPartition || suspects.has(part.parent))) suspects.add(part.oid)
  return tree.filter(({ oid, isPartitioned }) => suspects.has(oid) && !isPartitioned)
}

/** Returns what has happened to a table that the stream does not tell. `empty` has partitions that have no rows. */
export function differenceOf(
  before: Fingerprint,
  table: PublishedTable,
  empty: ReadonlySet<number>
): Difference | undefined {
  const [old, now] = [before.contents, contentsOf(table)]
  const rows = (reason: string): Difference => ({ kind: 'rows', reason })
  const { columns } = table.layout
  if (before.schema !== table.schema || before.name !== table.name) return rows('It was renamed.')
  if (old.membership !== now.membership) return rows('Its entry in the publication, or the publication, has changed.')
  if (JSON.stringify(old.key) !== JSON.stringify(now.key)) return rows('Its key has changed.')
  if (now.key.length > 0 && !now.keyGuards.some((oid) => old.keyGuards.includes(oid)))
    return rows('Its key was dropped and added again.')
  if (columns.filter(({ number }) => number > old.lastColumn).length < now.lastColumn - old.lastColumn)
    return rows('A column was added and dropped again.')
  if (old.columns !== digestOf(columns, old.lastColumn, old.lastLabel))
    return rows('A column was dropped, renamed or given another type, or its type has changed.')
  const added = columns.filter(({ number, isCaptured }) => isCaptured && number > old.lastColumn)
  // Some sinks give the old rows the default in a new field's schema, whether the source did or not.
  const filled = added.find(
    ({ name, hasDefault, generation }) =>
      hasDefault || generation !== null || table.tree.some(({ filledColumns }) => filledColumns.includes(name))
  )
  if (filled) return rows(`The column ${filled.name} was added.`)
  if (Object.entries(old.parts).some(([oid, [, link]]) => !(oid in now.parts) || now.parts[Number(oid)]![1] !== link))
    return rows('A partition was detached or dropped.')
  const attached = attachedSince(old, table).find(({ oid }) => !empty.has(oid))
  if (attached) return rows(`The partition ${attached.name} was attached.`)
  const rewritten = table.tree.find(
    ({ oid, file, isPartitioned }) => !isPartitioned && file !== (old.parts[oid]?.[0] ?? oid)
  )
  if (rewritten) {
    const subject = rewritten.oid === table.oid ? 'It' : `The partition ${rewritten.name}`
    return { kind: 'file', reason: `${subject} was truncated or rewritten.` }
  }
  return added.length > 0 ? { kind: 'columns' } : undefined
}

/** Accepts the files that a TRUNCATE in the stream has made, unless they were rewritten afterwards. */
export function afterTruncate(contents: Contents, { tree }: PublishedTable, txId: number): Contents {
  const parts = { ...contents.parts }
  for (const { oid, file, emptiedBy } of tree) {
    const [, ...attachment] = parts[oid] ?? []
    if (emptiedBy === txId && oid in parts) parts[oid] = [file, ...attachment]
  }
  return { ...contents, parts }
}

/**
 * Compares the table as it was at a change with the table as it is now. This reveals a migration that has been undone
 * since. The result is `narrower` if the change only lacks the last columns.
 */
export function likenessOf(relation: Relation, table: PublishedTable): 'same' | 'narrower' | 'different' {
  const { columns, key } = table.layout
  if (relation.schema !== table.schema || relation.name !== table.name) return 'different'
  const sent = new Set(relation.columns.map(({ name }) => name))
  const expected = columns.filter(({ isCaptured, generation, name }) => isCaptured && (!generation || sent.has(name)))
  const ignored = new Set(columns.filter(({ isCaptured }) => !isCaptured).map(({ name }) => name))
  const actual = relation.columns.filter(({ name }) => !ignored.has(name))
  const isPrefix = actual.every(
    (column, index) => column.name === expected[index]?.name && typeText(column) === typeText(expected[index])
  )
  const identity = relation.columns.filter(({ isIdentity }) => isIdentity).map(({ name }) => name)
  const hasKey = relation.hasFullIdentity || identity.length === 0 || key.every((name) => identity.includes(name))
  if (!isPrefix || !hasKey) return 'different'
  return actual.length === expected.length ? 'same' : 'narrower'
}
