import type { Config } from '../../../kit/index.ts'
import type { Publication, Server } from '../publication.ts'
import { fullName } from '../settings.ts'
import { inputsOf, type Layout } from './layouts.ts'
import type { Table } from './table-list.ts'

/** From this version, a publication can have stored generated columns, and must have those of a replica identity. */
export const GENERATED_COLUMNS_VERSION = 180_000

/** Returns why PostgreSQL rejects the application's updates and deletes while these tables are published. */
export function harmOf(
  table: Table,
  leaves: readonly Table[],
  { version, publishesStored }: Server
): string | undefined {
  const leaf = leaves.find(({ hasIdentity }) => !hasIdentity)
  if (leaf) {
    // A partition does not inherit REPLICA IDENTITY FULL.
    const where = leaf.oid === table.oid ? '' : ` on the partition ${fullName(leaf)}`
    return `has no replica identity${where}, so publishing it would make its updates fail: add a primary key or set REPLICA IDENTITY FULL${where}`
  }
  if (version < GENERATED_COLUMNS_VERSION) return undefined
  const kinds = leaves.flatMap(({ generatedInIdentity }) => generatedInIdentity)
  if (kinds.includes('v'))
    return 'has a virtual generated column and REPLICA IDENTITY FULL, so publishing it would make its updates fail: use a primary key as its replica identity, or make the column STORED'
  if (kinds.length > 0 && !publishesStored)
    return 'has a generated column in its replica identity, so publishing it would make its updates fail: set publish_generated_columns = stored on the publication'
  return undefined
}

export function unloggedOf(table: Table, leaves: readonly Table[]): string | undefined {
  const leaf = leaves.find(({ isLogged }) => !isLogged)
  if (leaf === table)
    return 'is unlogged or foreign, so PostgreSQL does not publish its changes: run ALTER TABLE with SET LOGGED'
  return (
    leaf &&
    `has the unlogged or foreign partition ${fullName(leaf)}, whose changes PostgreSQL does not publish: make it logged or detach it`
  )
}

/** Returns why the values of a generated column that PostgreSQL does not publish cannot be found for a change. */
export function unknowableOf(table: Table, layout: Layout, { publishesStored }: Server): string | undefined {
  const missing = layout.columns.filter(
    ({ generation, isCaptured }) => isCaptured && generation && !(generation.isStored && publishesStored)
  )
  const inKey = missing.find(({ name }) => layout.key.includes(name))
  if (inKey && !table.hasFullIdentity)
    return `has the generated column ${inKey.name} in its key, and PostgreSQL does not publish it: set REPLICA IDENTITY FULL, or choose another key`
  const opaque = missing.find((column) => !inputsOf(column, layout))
  if (opaque && (inKey || layout.key.length === 0))
    return `has the generated column ${opaque.name}, which PostgreSQL does not publish and which can only be looked up by key: add a primary key of ordinary columns, or exclude the column`
  return undefined
}

/** Returns a sentence if the publication omits changes that the config does not skip. */
export function omissionOf(config: Config, { name, omitted }: Publication): string | undefined {
  const skipped = config.list('skipped.operations')
  const letters = { insert: 'c', update: 'u', delete: 'd' }
  const missing = omitted.filter((operation) => !skipped.includes(letters[operation]))
  if (missing.length === 0) return undefined
  return `The publication ${name} does not publish ${missing.join(' and ')}. Add that to its publish option, or add ${missing.map((operation) => letters[operation]).join(',')} to skipped.operations.`
}
