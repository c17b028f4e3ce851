import type { ConfigurationsImage } from '@gregor/config'
import { type ConfigRecord, configRecord } from './records.ts'

/**
 * Open console sessions are stored as configs of a non-Kafka resource type, so that earlier versions preserve them.
 * There is one resource per user, with one key per session. A session that is not stored is not valid, so no clock
 * can bring back a session that has ended.
 */
export const SESSION_RESOURCE_TYPE = 1_031

/** A further login ends the user's oldest session. */
export const SESSIONS_OF_USER_MAX = 1000

export interface ConsoleSession {
  /** The wall-clock time at which the session expires. */
  readonly endMs: number
  /** A digest that only the holder of the session's cookie can reproduce. */
  readonly proof: string
}

/** Opens a session, or ends it if `session` is undefined. Repeating a change has no further effect. */
export interface SessionChange {
  readonly user: string
  readonly id: string
  readonly session?: ConsoleSession | undefined
}

type Configs = Pick<ConfigurationsImage, 'configOverrides' | 'configResources'>

const parse = (text: string): ConsoleSession => JSON.parse(text) as ConsoleSession
const endRecord = (user: string, id: string): ConfigRecord => configRecord(SESSION_RESOURCE_TYPE, user, id, undefined)

export function consoleSession(image: Configs, user: string, id: string): ConsoleSession | undefined {
  const text = image.configOverrides(SESSION_RESOURCE_TYPE, user).get(id)
  return text === undefined ? undefined : parse(text)
}

export function sessionRecords(image: Configs, { user, id, session }: SessionChange): ConfigRecord[] {
  const open = image.configOverrides(SESSION_RESOURCE_TYPE, user)
  if (session === undefined) return open.has(id) ? [endRecord(user, id)] : []
  if (open.has(id)) return []
  const record = configRecord(SESSION_RESOURCE_TYPE, user, id, JSON.stringify(session))
  if (open.size < SESSIONS_OF_USER_MAX) return [record]
  const ends = Array.from(open, ([other, text]) => ({ other, endMs: parse(text).endMs }))
  const oldest = ends.reduce((first, next) => (next.endMs < first.endMs ? next : first))
  return [endRecord(user, oldest.other), record]
}

export function expiredSessionRecords(image: Configs, wallMs: number): ConfigRecord[] {
  const records: ConfigRecord[] = []
  for (const { type, name, values } of image.configResources()) {
    if (type !== SESSION_RESOURCE_TYPE) continue
    for (const [id, text] of values) if (parse(text).endMs <= wallMs) records.push(endRecord(name, id))
  }
  return records
}
