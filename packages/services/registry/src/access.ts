import { type Caller, permissions } from '@gregor/http'
import { type Placed, targetOf } from './core/references.ts'
import type { RegistryState } from './core/state.ts'
import { isSubject, topicOf } from './core/subject.ts'
import type { VersionKey } from './core/version-index.ts'

/** The registry has no ACLs of its own. A subject uses its topic's ACLs, so clients need no extra permissions. */
const topicPermissions = {
  read: permissions.topic.describe,
  register: permissions.topic.write,
  delete: permissions.topic.delete,
  configure: permissions.topic.alterConfigs
}

export type Action = keyof typeof topicPermissions

export const missingPermission = (caller: Caller, action: Action, subject: string): string | undefined =>
  caller.lacks(topicPermissions[action], topicOf(subject))

export const mayRead = (caller: Caller, subject: string): boolean => caller.may(topicPermissions.read, topicOf(subject))

/** Context and global settings are governed by cluster ACLs. Any caller may read them. */
export function requirePermission(caller: Caller, action: Action, scope: string): void {
  if (isSubject(scope)) caller.require(topicPermissions[action], topicOf(scope))
  else if (action !== 'read') caller.require(permissions.cluster.alterConfigs)
}

/** A caller who may read a schema may also read its references, because the schema would otherwise be unusable. */
export function mayReadVersion(caller: Caller, state: RegistryState, place: VersionKey): boolean {
  const reached = new Set([place])
  for (const version of reached) {
    if (mayRead(caller, version.subject)) return true
    for (const referrer of state.referrersOf(version)) reached.add(referrer)
  }
  return false
}

export function requireVersion(caller: Caller, state: RegistryState, place: VersionKey): void {
  if (!mayReadVersion(caller, state, place)) requirePermission(caller, 'read', place.subject)
}

/** Without this check, a caller could read any subject by registering a reference to it. */
export function requireReferences(caller: Caller, state: RegistryState, { subject, references }: Placed): void {
  for (const reference of references) requireVersion(caller, state, targetOf(state, subject, reference))
}
