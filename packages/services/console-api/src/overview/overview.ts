import { type Check, conditions, evaluate, type Facts, needsAttention } from '@gregor/admin/health'
import { type HttpRequest, type Part, permissions } from '@gregor/http'
import { isInternal } from '../topics/internal.ts'
import type { LocalNode } from '../vitals/vitals.ts'
import type { ClusterFinding, OverviewResponse } from './responses.ts'
import { trendsOf } from './charts.ts'
import { factsFor } from './facts.ts'

/** A finding is dropped if no poll has reported it for this long, because it may have been resolved in the meantime. */
const FORGET_MS = 30_000
const order = Object.keys(conditions)

export type Sightings = Map<string, { readonly firstMs: number; readonly lastMs: number }>
const sightings: Part<Sightings> = { open: () => new Map() }

export async function overview(request: HttpRequest, local: LocalNode): Promise<OverviewResponse> {
  const { node, caller } = request
  const facts = await factsFor(request, local)
  const partitions = facts.partitions.value ?? []
  const topics = new Set(partitions.map(({ topic }) => topic).filter((topic) => !isInternal(topic)))
  return {
    ...healthView(facts, node.part(sightings)),
    counts: { brokers: facts.brokers.length, topics: topics.size, partitions: partitions.length },
    trends: caller.may(permissions.cluster.describe) ? trendsOf(node) : null
  }
}

/** Sorts the findings for the page. Also updates `seen` with the time when each finding first appeared. */
export function healthView(facts: Facts, seen: Sightings): Pick<OverviewResponse, 'problems' | 'remarks' | 'checks'> {
  const { nowMs } = facts
  for (const [id, { lastMs }] of seen) if (nowMs - lastMs > FORGET_MS) seen.delete(id)
  const firstSeenMs = (id: string): number => seen.get(id)?.firstMs ?? nowMs
  const checks = evaluate(facts, firstSeenMs)
  const findings = checks
    .flatMap((check) => check.findings.filter(({ condition }) => condition !== 'not-checked'))
    .map((finding): ClusterFinding => ({ ...finding, firstSeenMs: firstSeenMs(finding.id) }))
    .sort((a, b) => order.indexOf(a.condition) - order.indexOf(b.condition))
  for (const { id, firstSeenMs: firstMs } of findings) seen.set(id, { firstMs, lastMs: nowMs })
  const remarks = findings.filter((finding) => !needsAttention(finding))
  return { problems: findings.filter(needsAttention), remarks, checks: checks.flatMap(stateOf) }
}

function stateOf({ name, summary, findings }: Check): OverviewResponse['checks'] {
  const reason = findings.find(({ condition }) => condition === 'not-checked')?.detail
  if (reason !== undefined) return [{ name, state: 'unknown', text: reason }]
  return summary === null ? [] : [{ name, state: 'passed', text: summary }]
}
