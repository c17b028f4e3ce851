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
  if (errorCode === ErrorCode.GROUP_ID_NOT_FOUND)
    return { status: 404, body: { error: `group ${group} does not exist` } }
  const { name, message } = errorInfo(errorCode)
  return { status: 503, body: { error: `${name}: ${message}` } }
}
