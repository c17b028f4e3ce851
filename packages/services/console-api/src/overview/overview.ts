import {
  causesFirst,
  type Check,
  evaluate,
  type Facts,
  type HealthFinding,
  needsAttention,
  thresholdOf
} from '@gregor/admin/health'
import { type HttpRequest, type Part, permissions } from '@gregor/http'
import { isInternal } from '../topics/internal.ts'
import type { LocalNode } from '../vitals/vitals.ts'
import type { ClusterFinding, OverviewResponse } from './responses.ts'
import { trendsOf } from './charts.ts'
import { factsFor } from './facts.ts'

/** A finding is dropped if no poll has reported it for this long, because it may have been resolved in the meantime. */
const FORGET_MS = 30_000

export type Sightings = Map<string, { readonly firstMs: number; readonly lastMs: number }>
const sightings: Part<Sightings> = { open: () => new Map() }

export async function overview(request: HttpRequest, local: LocalNode): Promise<OverviewResponse> {
  const { node, caller } = request
  const facts = await factsFor(request, local)
  const partitions = facts.partitions.value ?? []
  const topics = new Set(partitions.map(({ topic }) => topic).filter((topic) => !isInternal(topic)))
  const view = healthView(facts, node.part(sightings))
  const trends = caller.may(permissions.cluster.describe) ? trendsOf(node) : null
  return {
    ...view,
    counts: { brokers: facts.brokers.length, topics: topics.size, partitions: partitions.length },
    trends: trends && { ...trends, lagSeconds: withCurrentLag(trends.lagSeconds, facts, view) }
  }
}

/**
 * Makes the newest point of the lag trend agree with the findings, because samples are up to 20 s old and omit the
 * groups that could not be measured. While any lag is unknown, a low value would wrongly suggest that all is well.
 */
export function withCurrentLag(
  samples: readonly (number | null)[],
  { groups }: Facts,
  { checks }: Pick<OverviewResponse, 'checks'>
): readonly (number | null)[] {
  if (samples.length === 0) return samples
  const highest = (groups.value?.items ?? []).reduce(
    (most, { lagSeconds }) => Math.max(most, lagSeconds ?? 0),
    samples.at(-1) ?? 0
  )
  const isComplete = !checks.some(({ name, state }) => name === 'groups' && state === 'unknown')
  return [...samples.slice(0, -1), isComplete || highest >= thresholdOf('group-behind') ? highest : null]
}

/** Sorts the findings for the page. Also updates `seen` with the time when each finding first appeared. */
export function healthView(facts: Facts, seen: Sightings): Pick<OverviewResponse, 'problems' | 'remarks' | 'checks'> {
  const { nowMs } = facts
  for (const [id, { lastMs }] of seen) if (nowMs - lastMs > FORGET_MS) seen.delete(id)
  const firstSeenMs = (id: string): number => seen.get(id)?.firstMs ?? nowMs
  const checks = evaluate(facts, firstSeenMs)
  const findings = causesFirst(checks)
    .filter((finding) => !isAboutWholeCheck(finding))
    .map((finding): ClusterFinding => ({ ...finding, firstSeenMs: firstSeenMs(finding.id) }))
  for (const { id, firstSeenMs: firstMs } of findings) seen.set(id, { firstMs, lastMs: nowMs })
  const remarks = findings.filter((finding) => !needsAttention(finding))
  return { problems: findings.filter(needsAttention), remarks, checks: checks.flatMap(stateOf) }
}

/**
 * A finding about a whole check is shown only as that check's state. A finding about one group is also listed as a
 * remark.
 */
const isAboutWholeCheck = ({ condition, subjects }: HealthFinding): boolean =>
  condition === 'not-checked' && subjects.length === 0

function stateOf({ name, summary, findings }: Check): OverviewResponse['checks'] {
  const reasons = findings
    .filter(({ condition }) => condition === 'not-checked')
    .map((finding) => (isAboutWholeCheck(finding) ? finding.detail : finding.title))
  if (reasons.length > 0) return [{ name, state: 'unknown', text: reasons.join('; ') }]
  return summary === null ? [] : [{ name, state: 'passed', text: summary }]
}
