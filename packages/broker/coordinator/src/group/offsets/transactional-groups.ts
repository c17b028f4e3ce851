const REMEMBERED_MS = 60_000
const GROUPS_MAX = 500

/** The groups that have most recently committed offsets in a transaction. */
export class TransactionalGroups {
  /** Oldest first. */
  readonly #seenMs = new Map<string, number>()

  note(group: string, nowMs: number): void {
    this.#seenMs.delete(group)
    this.#seenMs.set(group, nowMs)
    if (this.#seenMs.size > GROUPS_MAX) this.#seenMs.delete(this.#seenMs.keys().next().value!)
  }

  list(nowMs: number): string[] {
    for (const [group, seenMs] of this.#seenMs) if (nowMs - seenMs > REMEMBERED_MS) this.#seenMs.delete(group)
    return [...this.#seenMs.keys()]
  }
}
