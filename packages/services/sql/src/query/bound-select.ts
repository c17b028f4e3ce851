import { asError } from '@gregor/base'
import type { Database } from '../engine/database.ts'
import { asTyped } from '../engine/quote.ts'
import { engineFailureOf, explainFailure } from '../syntax/engine-errors.ts'
import { checkSelect } from '../syntax/check-select.ts'
import { withNumberCasts } from '../syntax/number-casts.ts'
import { parseSelect, sqlOf } from '../syntax/parse.ts'
import { inRecordOrder } from '../syntax/record-order.ts'
import { POSITION_COLUMNS } from '../syntax/record-position.ts'
import { replaceTopics, type TopicRef } from '../syntax/topic-refs.ts'
import type { TopicUse } from '../syntax/topics.ts'
import type { Query } from '../syntax/tree.ts'
import { expandWindows } from '../syntax/windows.ts'
import { metadataColumns, type TableDefinition } from '../tables/table.ts'
import { limitErrors, type QueryLimits } from './limits.ts'
import { createViews, mentionedMetadata, type TopicView, viewsOf } from './topic-views.ts'

/** A query whose topics have been replaced by views. They are empty until `connectScans`. */
export interface BoundSelect {
  readonly original: Query
  readonly refs: readonly TopicRef[]
  readonly views: readonly TopicView[]
  /** The text that DuckDB runs. */
  readonly select: string
}

/** Creates the views. To remove them again, call this in a transaction. */
export async function bindSelect(
  db: Database,
  text: string,
  tables: ReadonlyMap<string, TableDefinition>,
  { isReversed = false, isForTypes = false } = {}
): Promise<BoundSelect> {
  const original = await parseSelect(db, text)
  checkSelect(original)
  const isTable = ({ topic, mode }: TopicUse): boolean =>
    mode ? mode === 'latest' : tables.get(topic)?.isCompacted === true
  const typed = await withNumberCasts(db, original, tables, { isForTypes })
  const ordered = await inRecordOrder(db, typed, isTable)
  const metadata = mentionedMetadata(ordered === typed ? text : [text, ...POSITION_COLUMNS].join(' '))
  const { query, refs } = replaceTopics(ordered, metadata)
  const views = viewsOf(refs, tables).map((view) => ({ ...view, isReversed }))
  await createViews(db, views, metadata)
  return { original, refs, views, select: await sqlOf(db, await expandWindows(db, query)) }
}

/** Rewords the errors of DuckDB while `work` runs the SQL `rewritten`. */
export async function explained<Value>(
  { original, views, limits }: Pick<BoundSelect, 'original' | 'views'> & { readonly limits?: QueryLimits },
  rewritten: string,
  work: () => Promise<Value>
): Promise<Value> {
  try {
    return await work()
  } catch (error) {
    const failure = engineFailureOf(asError(error))
    if (failure === undefined) throw error
    const exceeded = limits && exceededLimit(error, limits)
    if (exceeded !== undefined) throw exceeded
    const columns = [...views.flatMap(({ table }) => table.columns), ...metadataColumns].map(({ name }) => name)
    throw explainFailure(failure, { original, rewritten, columns, columnAdvice: columnAdviceFor(views) })
  }
}

/** Returns the error for the user if DuckDB has run out of memory or of temporary files. */
export function exceededLimit(error: unknown, limits: QueryLimits): Error | undefined {
  const failure = engineFailureOf(asError(error))
  if (failure?.exception_message.includes('max_temp_directory_size')) return limitErrors.spill(limits)
  return failure?.exception_type === 'Out of Memory' ? limitErrors.memory(limits) : undefined
}

function columnAdviceFor(views: readonly TopicView[]): string {
  const plain = views.find(({ table }) => table.wholeValue === 'text')
  if (plain !== undefined) return `Topic ${plain.topic} has no schema and no JSON records, so its only column is value.`
  return views.length === 0 ? '' : `DESCRIBE ${asTyped(views[0]!.topic)} lists the columns.`
}
