import type { GroupCoordinator } from '@gregor/coordinator'
import { ErrorCode, errorInfo } from '@gregor/protocol'

export interface HistoryResponse {
  readonly status: number
  readonly body: unknown
}

/** Returns the recent events of a group, if this broker coordinates it. */
export async function historyOf(groups: GroupCoordinator, group: string): Promise<HistoryResponse> {
  const { errorCode, sinceMs, events, members } = await groups.history(group)
  if (errorCode === ErrorCode.NONE) return { status: 200, body: { group, sinceMs, events, members } }
  return failure(group, errorCode)
}

/**
 * Returns the offsets at which members started consuming partitions that had no committed offset. Omits groups that
 * other brokers coordinate.
 */
export async function startsOf(coordinator: GroupCoordinator, ids: readonly string[]): Promise<HistoryResponse> {
  const all = await Promise.all(ids.map(async (group) => ({ group, ...(await coordinator.starts(group)) })))
  const groups = all.flatMap(({ errorCode, ...found }) => (errorCode === ErrorCode.NONE ? found : []))
  return groups.length > 0 ? { status: 200, body: { groups } } : failure(all[0]!.group, all[0]!.errorCode)
}

function failure(group: string, errorCode: number): HistoryResponse {
  if (errorCode === ErrorCode.GROUP_ID_NOT_FOUND)
    return { status: 404, body: { error: `group ${group} does not exist` } }
  const { name, message } = errorInfo(errorCode)
  return { status: 503, body: { error: `${name}: ${message}` } }
}
