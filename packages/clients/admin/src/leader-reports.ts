import { addressText } from '@gregor/base'
import { type Address, KafkaError } from '@gregor/client'
import type { Session } from './session.ts'
import { type AdminServer, adminServers } from './admin-port.ts'

/** What the leaders of partitions know, and no Kafka request tells. */
export interface LeaderReports<Report> {
  readonly partitions: readonly Report[]
  /** Why some may be missing. */
  readonly missing: readonly string[]
}

export function urlWith(path: string, query: Readonly<Record<string, string | number | undefined>>): string {
  const given = Object.entries(query).filter(([, value]) => value !== undefined)
  return `${path}?${new URLSearchParams(given.map(([name, value]): [string, string] => [name, String(value)])).toString()}`
}

/** Any admin server asks all leaders. Most listen on their own host only, so this takes the first that answers. */
export async function askLeaders<Answer extends LeaderReports<unknown>>(
  session: Session,
  url: string,
  admin?: Address
): Promise<Answer | LeaderReports<never>> {
  const failures: string[] = []
  for await (const server of admin === undefined ? adminServers(session) : [{ ...admin, id: -1 }]) {
    try {
      return await ask<Answer>(session, server, url)
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      failures.push(error.message)
    }
  }
  return { partitions: [], missing: [failures[0] ?? 'no broker tells its admin.port; --admin names an admin server'] }
}

async function ask<Answer>({ httpGet, httpGetAsUser }: Session, server: AdminServer, url: string): Promise<Answer> {
  const { status, text } = await (httpGetAsUser?.(server, url) ?? httpGet(server.host, server.port, url, server.id))
  const answer = parsed(text)
  if (status === 200 && Array.isArray(answer.partitions)) return answer as Answer
  throw new KafkaError(
    `the admin server at ${addressText(server)} answers: ${answer.message ?? `HTTP status ${status}`}`
  )
}

function parsed(text: string): { readonly partitions?: unknown; readonly message?: string } {
  try {
    return (JSON.parse(text) as object | null) ?? {}
  } catch {
    return {}
  }
}
