import type { Column } from '../../engine/database.ts'
import type { QuerySummary } from '../../response-lines.ts'
import type { Done } from './create.ts'

export interface Listing {
  readonly columns: readonly Column[]
  readonly rows: readonly (readonly unknown[])[]
}

/** A statement responds with rows, with fields of the last line, or with both. */
export type Answer = Partial<Listing & Done & Pick<QuerySummary, 'differences' | 'verdict' | 'rejectedRecords'>>
