import type { AclEntry } from '@gregor/admin/acls'

export type AclRow = AclEntry
export type AclResourceKind = AclEntry['resource']

export interface UserRow {
  readonly name: string
  readonly mechanisms: readonly string[]
}

export interface AccessAnswer {
  /** Without one, everybody may do everything. */
  readonly hasAuthorizer: boolean
  readonly users: readonly UserRow[]
  readonly acls: readonly AclRow[]
  /** Empty for a caller who may not read the configs of brokers. */
  readonly superUsers: readonly string[]
  readonly denied: { readonly change?: string | undefined }
}

export interface AccessVerdict {
  readonly allowed: boolean
  /** As in `User:alice may Write on topic orders.` */
  readonly sentence: string
  /** The rule that decides. */
  readonly reason: string
  /** Addresses from which the answer is the opposite. */
  readonly exceptFrom: readonly string[]
}

export interface AccessLoss {
  readonly principal: string
  readonly host: string
  /** As in `Write on topic orders`. */
  readonly right: string
  readonly usedAtMs: number
}

export interface AccessLossesAnswer {
  /** The most recently used, newest first. */
  readonly losses: readonly AccessLoss[]
  readonly hasMore: boolean
  /** Callers are known from then on. Null without an authorizer, which is what notes them. */
  readonly sinceMs: number | null
  /** Brokers that did not tell their callers. */
  readonly missing: readonly number[]
  /** The caller could not change ACLs afterwards, and so could not undo this. */
  readonly locksOut: boolean
}

/** The ACLs that were really added or removed. */
export interface AclsChangedAnswer {
  readonly acls: readonly AclRow[]
}

export interface PasswordAnswer extends UserRow {
  readonly password: string
}
