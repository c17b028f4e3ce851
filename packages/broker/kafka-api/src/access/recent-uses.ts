import type { Permission } from './permissions.ts'

export interface PermissionUse {
  readonly principal: string
  readonly host: string
  readonly permission: Permission
  readonly name: string
  readonly atMs: number
}

const KEPT_MS = 3_600_000
/** The limit applies to the total length of the resource names, because clients can choose arbitrarily long names. */
const CHARACTERS_MAX = 1 << 20

/** The permissions that were used in the last hour. They show which clients depend on an ACL or a user. */
export class RecentUses {
  /** Ordered from least to most recently used. */
  readonly #uses = new Map<string, PermissionUse>()
  #characters = 0
  #completeSinceMs: number

  constructor(nowMs: number) {
    this.#completeSinceMs = nowMs
  }

  note(use: PermissionUse): void {
    const key = JSON.stringify([use.principal, use.host, use.permission.resource, use.permission.name, use.name])
    if (!this.#uses.delete(key)) this.#characters += key.length
    this.#uses.set(key, use)
    if (this.#characters > CHARACTERS_MAX) this.#forgetOlderHalf()
  }

  /** The history starts at `sinceMs`. It covers less than an hour if the broker started recently or dropped entries. */
  list(nowMs: number): { readonly sinceMs: number; readonly uses: readonly PermissionUse[] } {
    const sinceMs = Math.max(this.#completeSinceMs, nowMs - KEPT_MS)
    return { sinceMs, uses: [...this.#uses.values()].filter(({ atMs }) => atMs >= sinceMs) }
  }

  #forgetOlderHalf(): void {
    for (const [key, { atMs }] of this.#uses) {
      if (this.#characters <= CHARACTERS_MAX / 2) return
      this.#uses.delete(key)
      this.#characters -= key.length
      this.#completeSinceMs = atMs
    }
  }
}
