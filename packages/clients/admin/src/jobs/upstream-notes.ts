interface Query {
  readonly state: string
  readonly details?: Readonly<Record<string, unknown>>
  readonly config: { readonly tables?: readonly { readonly topic: string }[] }
}

/** The states in which a query writes nothing until something is done about it. */
export const standstills: Readonly<Record<string, string>> = {
  failed: 'has failed',
  paused: 'is paused',
  stopping: 'is stopping',
  stopped: 'is stopped',
  unknown: 'is not responding'
}

/** The output of a query that is only a copy is kept up to date by its link. */
export const standstillOf = (query: Query | undefined): string | undefined =>
  query?.details?.['copiedBy'] === undefined ? standstills[query?.state ?? ''] : undefined

/** Returns `name`, and then the topics whose records reach that query directly or through others. */
export function withUpstream(name: string, queries: ReadonlyMap<string, Pick<Query, 'config'>>): Set<string> {
  const reached = new Set([name])
  // The loop also visits the names that it adds.
  for (const reader of reached) for (const { topic } of queries.get(reader)?.config.tables ?? []) reached.add(topic)
  return reached
}

/**
 * Returns a note for each query that stands still, and whose output reaches the query `name` directly or through others.
 * The reader's own state and lag do not show this. Only the queries in `visible` are named.
 */
export function upstreamNotes(
  name: string,
  queries: ReadonlyMap<string, Query>,
  visible: ReadonlySet<string>
): string[] {
  const notes = [...withUpstream(name, queries)].slice(1).flatMap((topic) => {
    const standstill = standstillOf(queries.get(topic))
    const subject = visible.has(topic) ? `query ${topic}` : 'a query of another user'
    return standstill === undefined
      ? []
      : `${name} may be out of date, because it depends on ${subject}, which ${standstill}`
  })
  return [...new Set(notes)]
}
