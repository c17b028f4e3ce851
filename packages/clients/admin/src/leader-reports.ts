import { KafkaError } from '@gregor/client'
import { callAdminPort } from './admin-port.ts'
import type { Session } from './session.ts'

/** State that is known only to partition leaders and is not available through the Kafka protocol. */
export interface LeaderReports<Report> {
  readonly partitions: readonly Report[]
  /** The reasons why reports may be missing. */
  readonly missing: readonly string[]
}

/** Failures are listed in `missing` instead of being thrown, because callers can work without the reports. */
export async function queryLeaders<Reports extends LeaderReports<unknown>>(
  session: Session,
  url: string
): Promise<Reports | LeaderReports<never>> {
  try {
    const { body } = await callAdminPort<Reports>(session, { runsOn: 'leaders', url })
    if (Array.isArray(body.partitions)) return body
    return { partitions: [], missing: ['the response of the admin server contains no partitions'] }
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    return { partitions: [], missing: [error.message] }
  }
}
