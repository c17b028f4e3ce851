import type { Message, Relation, RowChange, Tuple } from '../pgoutput.ts'

/** A change from which PostgreSQL left out large (TOASTed) values, because they stayed the same. */
export interface Gap {
  /** The change's position in its batch. */
  readonly at: number
  readonly change: RowChange
  readonly relation: Relation
  readonly txId: number
  /** The values of the replica identity after the change. */
  readonly key: Tuple
  /** The positions of the missing columns. */
  readonly columns: readonly number[]
}

export interface CompletedChange extends RowChange {
  /** The columns of the new row whose values could not be found, and those whose values may be of a later change. */
  readonly unavailable?: readonly string[]
  readonly newer?: readonly string[]
  /** Set to the reason if values are missing that no later change will bring, so that the table must be read again. */
  readonly readReason?: string
}

export const withDoubts = (change: CompletedChange, unavailable: readonly string[], newer: readonly string[]) =>
  unavailable.length + newer.length === 0
    ? change
    : {
        ...change,
        unavailable: [...(change.unavailable ?? []), ...unavailable],
        newer: [...(change.newer ?? []), ...newer]
      }

export const identityOf = ({ columns }: Relation, row: Tuple): Tuple =>
  row.filter((_, index) => columns[index]!.isIdentity)

/** The old row has the large values that are part of the replica identity. */
export const rowAfter = ({ before, after }: RowChange): Tuple =>
  after!.map((text, index) => (text === undefined ? (before?.[index] ?? undefined) : text))

const rowId = (oid: number, key: Tuple): string => `${oid}${JSON.stringify(key)}`

/**
 * Returns a test of whether a later message replaces or removes the value that a gap lacks. `messages` begins with the
 * batch of the gaps.
 */
export function replacementsIn(
  messages: readonly Message[],
  gaps: readonly Gap[]
): (gap: Gap, column: number) => boolean {
  const gapsAt = new Map(gaps.map((gap) => [gap.at, gap]))
  /** The tables that have had a gap. */
  const current = new Map<number, Relation>()
  const rows = new Map(
    gaps.map(({ change, key }) => [rowId(change.oid, key), { removedAt: -1, setAt: new Map<string, number>() }])
  )
  const truncatedAt = new Map<number, number>()
  for (const [at, message] of messages.entries()) {
    const relationOfGap = gapsAt.get(at)?.relation
    if (relationOfGap) current.set(relationOfGap.oid, relationOfGap)
    if (message.tag === 'relation' && current.has(message.oid)) current.set(message.oid, message)
    else if (message.tag === 'TRUNCATE') for (const oid of message.oids) truncatedAt.set(oid, at)
    else if ('after' in message && current.has(message.oid)) {
      const relation = current.get(message.oid)!
      const find = (row: Tuple) => rows.get(rowId(message.oid, identityOf(relation, row)))
      const [old, row] = [message.before && find(message.before), message.after && find(rowAfter(message))]
      if (old && old !== row) old.removedAt = at
      if (!row) continue
      for (const [index, text] of message.after!.entries())
        if (text !== undefined) row.setAt.set(relation.columns[index]!.name, at)
    }
  }
  return ({ at, change: { oid }, relation, key }, column) => {
    const { removedAt, setAt } = rows.get(rowId(oid, key))!
    return Math.max(removedAt, truncatedAt.get(oid) ?? -1, setAt.get(relation.columns[column]!.name) ?? -1) > at
  }
}
