import { addressText } from '@gregor/base'
import type { SharePartitionReport } from '@gregor/share'
import type { Address } from '../../client/address.ts'
import { CommandError } from '../../faults.ts'
import type { Session } from '../../session.ts'
import { type AdminServer, adminServers } from '../admin-port.ts'

/** What the leader of a partition says about a share group. */
export interface LeaderReport extends SharePartitionReport {
  readonly topic: string
  readonly leader: number
  /** The leader's time, by which the other times count. */
  readonly atMs: number
}

export interface GroupReports {
  /** A leader knows a partition only while members fetch from it. */
  readonly partitions: readonly LeaderReport[]
  /** Why some may be missing. */
  readonly missing: readonly string[]
}

/** Each part narrows the one before. */
export interface ReportQuestion {
  readonly group: string
  readonly topic?: string | undefined
  readonly partition?: number | undefined
  readonly offset?: number | undefined
}

export const reportsPath = '/groups/deliveries'

export function reportsUrl({ group, topic, partition, offset }: ReportQuestion): string {
  const given = Object.entries({ group, topic, partition, offset }).filter(([, value]) => value !== undefined)
  return `${reportsPath}?${new URLSearchParams(given.map(([name, value]): [string, string] => [name, String(value)])).toString()}`
}

/** Any admin server asks all leaders. Most listen on their own host only, so this takes the first that answers. */
export async function leaderReports(
  session: Session,
  question: ReportQuestion,
  admin?: Address
): Promise<GroupReports> {
  const failures: string[] = []
  for await (const server of admin === undefined ? adminServers(session) : [{ ...admin, id: -1 }]) {
    try {
      return await ask(session, server, reportsUrl(question))
    } catch (error) {
      if (!(error instanceof CommandError)) throw error
      failures.push(error.message)
    }
  }
  return { partitions: [], missing: [failures[0] ?? 'no broker tells its admin.port; --admin names an admin server'] }
}

async function ask({ httpGet, httpGetAsUser }: Session, server: AdminServer, url: string): Promise<GroupReports> {
  const { status, text } = await (httpGetAsUser?.(server, url) ?? httpGet(server.host, server.port, url, server.id))
  const answer = parsed(text)
  if (status === 200 && Array.isArray(answer.partitions)) return answer as GroupReports
  throw new CommandError(
    `the admin server at ${addressText(server)} answers: ${answer.message ?? `HTTP status ${status}`}`
  )
}

function parsed(text: string): Partial<GroupReports> & { readonly message?: string } {
  try {
    return (JSON.parse(text) as object | null) ?? {}
  } catch {
    return {}
  }
}
