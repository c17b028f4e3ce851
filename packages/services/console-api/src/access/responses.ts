import type { AclEntry } from '@gregor/admin/acls'

export type AclResourceKind = AclEntry['resource']

export interface UserRow {
  readonly name: string
  readonly mechanisms: readonly string[]
}

export interface AccessResponse {
  /** Without an authorizer, everything is allowed. */
  readonly hasAuthorizer: boolean
  readonly users: readonly UserRow[]
  readonly acls: readonly AclEntry[]
  /** Empty if the caller is not allowed to read broker configs. */
  readonly superUsers: readonly string[]
  readonly denied: { readonly change?: string | undefined }
}

export interface AccessVerdict {
  readonly allowed: boolean
  /** For example `User:alice has the permission Write on topic orders.` */
  readonly sentence: string
  readonly reason: string
  /** The client addresses that get the opposite authorization result. */
  readonly exceptFrom: readonly string[]
}

export interface AccessLoss {
  readonly principal: string
  readonly host: string
  /** For example `Write on topic orders`. */
  readonly permission: string
  readonly usedAtMs: number
}

export interface AccessLossesResponse {
  /** The permissions that would be lost. Only the most recently used ones are listed, starting with the most recent. */
  readonly losses: readonly AccessLoss[]
  readonly hasMore: boolean
  /** The time when the authorizer started tracking which permissions clients use. Null if there is no authorizer. */
  readonly sinceMs: number | null
  /** The brokers that did not report which permissions their clients use. */
  readonly missing: readonly number[]
  /** True if the change would remove the caller's permission to alter ACLs, which is needed to undo the change. */
  readonly locksOut: boolean
}

export interface PasswordResponse extends UserRow {
  readonly password: string
}
