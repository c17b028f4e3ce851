import type { ConfigRecord } from './config-record.ts'
import { kinds } from './kinds/table.ts'
import type { ConsoleSession } from './kinds/values.ts'
import type { MetadataImage } from './types.ts'

/** A further login ends the user's oldest session. */
export const SESSIONS_OF_USER_MAX = 1000

/** Opens a session, or ends it if `session` is undefined. Repeating a change has no further effect. */
export interface SessionChange {
  readonly user: string
  readonly id: string
  readonly session?: ConsoleSession | undefined
}

export function sessionRecords(image: MetadataImage, { user, id, session }: SessionChange): ConfigRecord[] {
  const isOpen = image.consoleSessions.get(user, id) !== undefined
  if (isOpen === (session !== undefined)) return []
  const record = kinds.consoleSessions.record(user, id, session)
  const open = isOpen ? [] : image.consoleSessions.entries(user)
  if (open.length < SESSIONS_OF_USER_MAX) return [record]
  const [, oldest] = open.reduce((one, next) => (next[2].endMs < one[2].endMs ? next : one))
  return [kinds.consoleSessions.record(user, oldest, undefined), record]
}

export function expiredSessionRecords(image: MetadataImage, wallMs: number): ConfigRecord[] {
  const expired = image.consoleSessions.entries().filter(([, , { endMs }]) => endMs <= wallMs)
  return expired.map(([user, id]) => kinds.consoleSessions.record(user, id, undefined))
}
