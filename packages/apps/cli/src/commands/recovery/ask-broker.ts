import { addressText } from '@gregor/base'
import { adminIn, adminServers, type Session } from '@gregor/admin'
import { KafkaError } from '@gregor/client'

export interface RecoveryFlags {
  readonly dryRun?: true
  readonly acceptLoss?: true
  readonly admin?: string
}

/** The broker may list millions of objects. */
const WORK_MS = 3_600_000
const MISDIRECTED = 421

export function queryOf({ dryRun, acceptLoss }: RecoveryFlags, topics: readonly string[]): URLSearchParams {
  const query = new URLSearchParams(topics.map((name): [string, string] => ['topic', name]))
  if (dryRun) query.set('dry-run', 'true')
  if (acceptLoss) query.set('accept-loss', 'true')
  return query
}

/** A broker does the work, so the command needs no credentials for the bucket. This takes the first admin server that answers. */
export async function askBroker<Answer>(
  session: Session,
  flags: RecoveryFlags,
  { method, path, query }: { readonly method: 'GET' | 'POST'; readonly path: string; readonly query: URLSearchParams }
): Promise<Answer> {
  const admin = adminIn(flags)
  // Another cluster on the same host may have the port.
  query.set('cluster', (await session.cluster.metadata([])).clusterId ?? '')
  const url = `${path}?${query.toString()}`
  let failure = 'no broker tells its admin.port'
  for await (const server of admin === undefined ? adminServers(session) : [admin]) {
    const asked = method === 'GET' ? session.httpGetAsUser!(server, url) : session.httpPostAsUser!(server, url, WORK_MS)
    const answer = await asked.catch((error: unknown) => {
      if (!(error instanceof KafkaError)) throw error
      failure = error.message
    })
    if (answer === undefined) continue
    const body = parsed(answer.text)
    if (answer.status === 200 && body !== undefined) return body as Answer
    if (body?.message !== undefined && answer.status !== MISDIRECTED) throw new KafkaError(body.message)
    failure = `${addressText(server)} answers: ${body?.message?.replace(/\.$/, '') ?? `HTTP status ${answer.status}`}`
  }
  throw new KafkaError(`${failure}. Run this on the host of a broker, or name an admin server with --admin`)
}

function parsed(text: string): { readonly message?: string } | undefined {
  try {
    return (JSON.parse(text) as object | null) ?? undefined
  } catch {
    return undefined
  }
}
