import type { ClusterProblem } from './answers.ts'
import { conditions, type Finding } from './conditions.ts'

const SUBJECTS_MAX = 4
/** What nobody has seen for so long may have ended meanwhile. */
const FORGET_MS = 30_000
const order = Object.keys(conditions)

/** Makes problems of findings. For those that do not know their beginning, it remembers when they were first seen. */
export class ProblemList {
  readonly #seen = new Map<string, { readonly firstMs: number; readonly lastMs: number }>()

  of(findings: readonly Finding[], nowMs: number): ClusterProblem[] {
    for (const [id, { lastMs }] of this.#seen) if (nowMs - lastMs > FORGET_MS) this.#seen.delete(id)
    return findings
      .toSorted((a, b) => order.indexOf(a.condition) - order.indexOf(b.condition))
      .flatMap((finding) => this.#problemOf(finding, nowMs) ?? [])
  }

  #problemOf(
    { condition, of, title, detail, subjects, ...finding }: Finding,
    nowMs: number
  ): ClusterProblem | undefined {
    const { severity, nextStep, runbook = condition, forMs = -Infinity } = conditions[condition]
    const id = of === undefined ? condition : `${condition} ${of}`
    const firstMs = this.#seen.get(id)?.firstMs ?? nowMs
    this.#seen.set(id, { firstMs, lastMs: nowMs })
    const sinceMs = finding.sinceMs ?? firstMs
    if (nowMs - sinceMs < forMs) return undefined
    return {
      id,
      severity,
      title,
      detail,
      sinceMs,
      isSinceKnown: finding.sinceMs !== undefined,
      subjects: subjects.slice(0, SUBJECTS_MAX),
      moreSubjects: Math.max(0, subjects.length - SUBJECTS_MAX),
      nextStep,
      runbook
    }
  }
}
