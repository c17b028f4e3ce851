import { groupBy } from '@gregor/base'
import { type ConditionId, conditions } from './conditions.ts'
import type { Check, HealthFinding } from './result.ts'

interface Effects {
  /** Conditions that the cause explains if both findings are about the same node. */
  readonly onNode?: readonly ConditionId[]
  /** Conditions that the cause explains if both findings are about the same link to another cluster. */
  readonly onLink?: readonly ConditionId[]
  /** Conditions that the cause explains, regardless of which node or link they affect. */
  readonly anywhere?: readonly ConditionId[]
}

const ofReplicas = [
  'offline-partitions',
  'under-min-isr',
  'under-replicated',
  'one-site-in-sync',
  'replica-lag'
] as const
const ofLogs = [...ofReplicas, 'leader-log-failed', 'produce-fails', 'fetch-fails'] as const
const ofVoter = [
  'no-active-controller',
  'quorum-at-risk',
  'voter-silent',
  'voter-missing',
  'quorum-member-lags'
] as const
const ofNode = [...ofReplicas, ...ofVoter, 'move-blocked', 'drain-stuck'] as const

/** The conditions that each cause can lead to. This graph has no cycles. */
const effects: Partial<Record<ConditionId, Effects>> = {
  'bucket-settings-wrong': { onNode: ['broker-down', 'broker-fenced', 'bucket-fails'] },
  'bucket-settings-differ': { onNode: ['bucket-fails'] },
  // A broker reports a partition as leaderless if it cannot reach the leader, even if no replica is missing.
  'link-down': {
    onNode: [...ofNode, 'broker-fenced', 'broker-unreachable'],
    anywhere: ['brokers-disagree', 'no-active-controller', 'offline-partitions']
  },
  'site-down': { onNode: ['broker-down', 'broker-fenced', 'broker-unreachable'] },
  'broker-down': { onNode: ofNode, anywhere: ['brokers-disagree'] },
  'broker-fenced': { onNode: ofNode, anywhere: ['brokers-disagree'] },
  'broker-unreachable': { onNode: ofNode },
  'no-active-controller': { anywhere: [...ofReplicas, 'brokers-disagree', 'not-checked'] },
  'log-dir-offline': { onNode: [...ofLogs, 'log-failed'] },
  'disk-short': { onNode: [...ofLogs, 'broker-not-ready'] },
  'broker-not-ready': { onNode: ofLogs },
  'log-damaged': { onNode: ['log-failed', 'leader-log-failed'] },
  'log-failed': { onNode: ofLogs },
  'records-missing': { onNode: ['fetch-fails'] },
  'offline-partitions': { anywhere: ['produce-fails', 'queue-stalled'] },
  'under-min-isr': { anywhere: ['produce-fails'] },
  'bucket-fails': { anywhere: ['uploads-behind'] },
  'link-fails': { onLink: ['link-behind'] },
  'link-waits': { onLink: ['link-behind'] },
  'dead-letters-misconfigured': { anywhere: ['dead-letters-dropped'] },
  'migration-failed': { anywhere: ['offsets-beyond-end'] },
  'unclean-election': { anywhere: ['offsets-beyond-end'] }
}

export type Unlinked = Omit<HealthFinding, 'causedBy' | 'incident'> & { readonly nodes: readonly number[] }

const order = Object.keys(conditions)

export const needsAttention = ({ severity, isPending }: Pick<HealthFinding, 'severity' | 'isPending'>): boolean =>
  severity !== 'info' && !isPending

/** Problems come before warnings, and warnings come before advice. Lower numbers are more urgent. */
function rankOf(finding: Pick<HealthFinding, 'level' | 'severity' | 'isPending' | 'condition'>): number {
  const group = (finding.level === 'problem' ? 0 : 2) + (needsAttention(finding) ? 0 : 1)
  return group * order.length + order.indexOf(finding.condition)
}

const byRank = (a: Parameters<typeof rankOf>[0], b: typeof a): number => rankOf(a) - rankOf(b)

const linkOf = ({ subjects: [first] }: Unlinked): string | undefined =>
  first?.type === 'link' ? first.link : undefined

function explains(cause: Unlinked, finding: Unlinked): boolean {
  const { onNode = [], onLink = [], anywhere = [] } = effects[cause.condition as ConditionId] ?? {}
  const condition = finding.condition as ConditionId
  // Incomplete checks are listed separately, unless they count as a problem.
  if (condition === 'not-checked' && finding.level !== 'problem') return false
  if (onLink.includes(condition)) return linkOf(cause) === linkOf(finding)
  return (
    anywhere.includes(condition) || (onNode.includes(condition) && finding.nodes.some((id) => cause.nodes.includes(id)))
  )
}

/** One failure of the bucket stops uploads, deletions and reads. Each of these is reported with the same remedy. */
const sharesRemedy = (one: Unlinked, other: Unlinked): boolean =>
  one.condition === 'bucket-fails' && other.condition === one.condition && other.todo === one.todo

/** Returns a function that adds the root causes and the incident to a finding. Causes that share a consequence form one incident. */
export function linkCauses(all: readonly Unlinked[]): (finding: Unlinked) => HealthFinding {
  const causes = all.filter(({ condition }) => condition in effects).sort(byRank)
  const rootsOf = (finding: Unlinked): Unlinked[] => {
    const direct = causes.filter((cause) => explains(cause, finding))
    const first = causes.find((cause) => sharesRemedy(cause, finding)) ?? finding
    if (direct.length === 0) return first === finding ? [finding] : rootsOf(first)
    return [...new Set(direct.flatMap(rootsOf))]
  }
  const roots = new Map(all.map((finding) => [finding, rootsOf(finding)]))
  const incidents = new Map<Unlinked, Unlinked[]>()
  for (const own of roots.values()) {
    const merged = [...new Set(own.flatMap((root) => incidents.get(root) ?? root))]
    merged.sort((a, b) => causes.indexOf(a) - causes.indexOf(b))
    for (const root of merged) incidents.set(root, merged)
  }
  return (finding) => {
    const { nodes: _nodes, ...fields } = finding
    const own = roots.get(finding)!
    const causedBy = own.filter((root) => root !== finding).map(({ id }) => id)
    // A finding that has already caused other findings is no longer pending, even if it has not lasted for its minimum
    // duration.
    const isPending =
      finding.isPending && !all.some((other) => needsAttention(other) && roots.get(other)!.includes(finding))
    return { ...fields, isPending, causedBy, incident: incidents.get(own[0]!)![0]!.id }
  }
}

/** Lists the findings by incident, starting with the most urgent one. In each incident, causes precede consequences. */
export function causesFirst(checks: readonly Check[]): HealthFinding[] {
  // If a consequence (such as a broker exit) in turn explains other findings, it is listed before them.
  const depthOf = ({ causedBy, condition }: HealthFinding): number =>
    causedBy.length === 0 ? 0 : effects[condition as ConditionId]?.onNode ? 1 : 2
  const ranked = checks.flatMap(({ findings }) => findings).sort(byRank)
  return Array.from(groupBy(ranked, ({ incident }) => incident).values()).flatMap((incident) =>
    incident.toSorted((a, b) => depthOf(a) - depthOf(b))
  )
}
