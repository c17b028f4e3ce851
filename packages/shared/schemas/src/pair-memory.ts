import type { Finding } from './language.ts'

/** More findings would help nobody, and each pair of types keeps a list of its own. */
export const FINDINGS_MAX = 20

/** Compares each pair of types once. A pair in progress counts as compatible, which ends the walk of recursive types. */
export class PairMemory {
  readonly #ids = new Map<object, number>()
  readonly #findings = new Map<string, readonly Finding[]>()
  /** The pairs that count as compatible, in the order in which they were begun. */
  readonly #assumed: string[] = []

  compare(types: readonly object[], compare: () => readonly Finding[]): readonly Finding[] {
    const key = types.map((type) => this.#idOf(type)).join()
    const known = this.#findings.get(key)
    if (known !== undefined) return known

    const start = this.#assumed.push(key) - 1
    this.#findings.set(key, [])
    const findings = [...new Set(compare())].slice(0, FINDINGS_MAX)
    if (findings.length > 0) {
      // What passed in the meantime may have relied on this pair.
      for (const assumed of this.#assumed.splice(start)) this.#findings.delete(assumed)
      this.#findings.set(key, findings)
    }
    return findings
  }

  #idOf(type: object): number {
    if (!this.#ids.has(type)) this.#ids.set(type, this.#ids.size)
    return this.#ids.get(type)!
  }
}
