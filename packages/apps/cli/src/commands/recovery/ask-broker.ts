import { callAdminPort, type Session } from '@gregor/admin'

export interface RecoveryFlags {
  readonly dryRun?: true
  readonly acceptLoss?: true
  readonly admin?: string
}

/** The broker may list millions of objects. */
const WORK_MS = 3_600_000

export function queryOf({ dryRun, acceptLoss }: RecoveryFlags, topics: readonly string[]): URLSearchParams {
  const query = new URLSearchParams(topics.map((name): [string, string] => ['topic', name]))
  if (dryRun) query.set('dry-run', 'true')
  if (acceptLoss) query.set('accept-loss', 'true')
  return query
}

/** A broker does the work, so the command needs no credentials for the bucket. This takes the first admin server that answers. */
export async function askBroker<Answer>(
  session: Session,
  _flags: RecoveryFlags,
  { method, path, query }: { readonly method: 'GET' | 'POST'; readonly path: string; readonly query: URLSearchParams }
): Promise<Answer> {
  // Another cluster on the same host may have the port.
  query.set('cluster', (await session.cluster.metadata([])).clusterId ?? '')
  const url = `${path}?${query.toString()}`
  const timeoutMs = method === 'GET' ? undefined : WORK_MS
  return (await callAdminPort<Answer>(session, { runsOn: 'any broker', method, url, timeoutMs })).body
}
