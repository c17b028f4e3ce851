import type { LocalCluster } from '@gregor/server'
import type { QueryFailure, QueryProgress, QuerySummary } from '@gregor/sql'
import { http, urlOf } from '../../support/clients/http.ts'

export interface SqlOptions {
  readonly broker?: number
  /** Basic credentials in the form `name:password`. */
  readonly user?: string
  /** The query string of the request, such as `pushdown=false`. */
  readonly query?: string
}

export interface SqlResponse {
  readonly status: number
  readonly text: string
  readonly columns: readonly { readonly name: string; readonly type: string }[]
  readonly rows: unknown[][]
  readonly progress: readonly QueryProgress[]
  readonly end: QuerySummary | undefined
  readonly error: QueryFailure | undefined
}

type Cluster = Pick<LocalCluster, 'layout'>

/** Sends a statement to `POST /v1/sql`, and reads the whole response. */
export async function trySql(cluster: Cluster, statement: string, options: SqlOptions = {}): Promise<SqlResponse> {
  const { broker, query = '', ...rest } = options
  const { status, text } = await http(`${urlOf(cluster, broker)}/v1/sql?${query}`, { ...rest, body: statement })
  return responseOf(status, text)
}

export function responseOf(status: number, text: string): SqlResponse {
  const lines = text
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Record<string, unknown>)
  const all = <Value>(name: string): Value[] => lines.filter((line) => name in line).map((line) => line[name] as Value)
  return {
    status,
    text,
    columns: all<SqlResponse['columns']>('columns')[0] ?? [],
    rows: all<unknown[]>('row'),
    progress: all<QueryProgress>('progress'),
    end: all<QuerySummary>('end')[0],
    error: all<QueryFailure>('error')[0]
  }
}

/** Like `trySql`, but throws unless the statement succeeds. */
export async function sql(
  cluster: Cluster,
  statement: string,
  options?: SqlOptions
): Promise<SqlResponse & { readonly end: QuerySummary }> {
  const { end, ...response } = await trySql(cluster, statement, options)
  if (end === undefined)
    throw new Error(`${statement} failed with status ${response.status}: ${response.text.slice(-1000)}`)
  return { ...response, end }
}
