import type { Finding } from './language.ts'

/** Longer lists of findings are not useful, and they cost memory because each pair of types has its own list. */
export const FINDINGS_MAX = 20

/** Compares each pair of types once. To end recursion, a pair is assumed compatible while it is being compared. */
export class ComparisonCache {
  readonly #ids = new Map<object, number>()
  readonly #findings = new Map<string, readonly Finding[]>()
  /** The pairs that are currently assumed to be compatible, in the order in which their comparisons started. */
  readonly #assumed: string[] = []

  compare(types: readonly object[], compare: () => readonly Finding[]): readonly Finding[] {
    const key = types.map((type) => this.#idOf(type)).join()
    const known = this.#findings.get(key)
    if (known !== undefined) return known

    const start = this.#assumed.push(key) - 1
    this.#findings.set(key, [])
    const findings = [...new Set(compare())].slice(0, FINDINGS_MAX)
    if (findings.length > 0) {
      // This pair is incompatible, so discard the "compatible" results that were cached while it was being compared.
      // They may rely on the assumption that this pair is compatible.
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
