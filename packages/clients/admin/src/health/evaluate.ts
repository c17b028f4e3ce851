import { partitionText } from '@gregor/client'
import { linkCauses, type Unlinked } from './causes.ts'
import type { CheckResult, Observation } from './check.ts'
import * as brokers from './check-brokers.ts'
import { checkBucketSettings } from './check-bucket-settings.ts'
import { checkGroups, checkTransactions } from './check-clients.ts'
import { checkDisks } from './check-disks.ts'
import { checkJobs } from './check-jobs.ts'
import { checkLinks } from './check-links.ts'
import { checkMigration, checkOffsets } from './check-lost-data.ts'
import { checkMetrics } from './check-metrics.ts'
import { checkMoves } from './check-moves.ts'
import { checkNetwork } from './check-network.ts'
import { checkPartitions, checkTopicAccess, missingCoordinators } from './check-partitions.ts'
import { checkQueues } from './check-queues.ts'
import { checkQuorum } from './check-quorum.ts'
import { checkSites } from './check-sites.ts'
import { checkStrayLogs } from './check-stray-logs.ts'
import { checkStreams } from './check-streams.ts'
import { checkTier } from './check-tier.ts'
import { conditions, runbookOf } from './conditions.ts'
import type { Facts } from './facts.ts'
import { some } from './finding.ts'
import type { Check } from './result.ts'

const SUBJECTS_MAX = 4

/** The names are part of the `--json` output. A check returns undefined if it does not apply to the cluster. */
const checks: Readonly<Record<string, (facts: Facts) => CheckResult | undefined>> = {
  brokers: brokers.checkReach,
  network: checkNetwork,
  agreement: brokers.checkAgreement,
  clocks: brokers.checkClocks,
  quorum: checkQuorum,
  partitions: checkPartitions,
  topics: checkTopicAccess,
  sites: checkSites,
  moves: checkMoves,
  disks: checkDisks,
  readiness: brokers.checkReadiness,
  queues: checkQueues,
  settings: checkBucketSettings,
  bucket: checkTier,
  links: checkLinks,
  jobs: checkJobs,
  certificates: brokers.checkCertificates,
  security: brokers.checkSecurity,
  metrics: checkMetrics,
  groups: checkGroups,
  streams: checkStreams,
  offsets: checkOffsets,
  records: checkStrayLogs,
  transactions: checkTransactions,
  migration: checkMigration
}

/**
 * The cluster is not `healthy` if any of these checks is incomplete, because scripts treat that field as permission to
 * stop the next broker.
 */
const requiredChecks = new Set(['brokers', 'quorum', 'partitions'])

const todo =
  'run the check again as a user with the Describe permission on the cluster, from a host that can reach an admin port'
const notChecked: Observation = { condition: 'not-checked', title: 'not checked', todo, subjects: [] }

/** A caller that polls can pass `firstSeenMs` to supply a start time for findings that do not have one. */
export function evaluate(facts: Facts, firstSeenMs = (_id: string): number => facts.nowMs): Check[] {
  const toFinding = (observation: Observation): Unlinked => {
    const { condition, key, title, detail, todo, subjects, sinceMs } = observation
    const { level, severity, forMinutes } = conditions[condition]
    const id = key === undefined ? condition : `${condition} ${key}`
    const names = subjects.flatMap((subject) => (subject.type === 'partition' ? partitionText(subject) : []))
    const what = `${title}${names.length > 0 ? ` (${some(names)})` : ''}${detail === undefined ? '' : `: ${detail}`}`
    const isPending = forMinutes > 0 && facts.nowMs - (sinceMs ?? firstSeenMs(id)) < forMinutes * 60_000
    const [first, moreSubjects] = [subjects.slice(0, SUBJECTS_MAX), Math.max(0, subjects.length - SUBJECTS_MAX)]
    const texts = { what, todo, title, detail, runbook: runbookOf(condition) }
    const nodes = observation.nodes ?? subjects.flatMap((subject) => (subject.type === 'broker' ? subject.broker : []))
    return { level, ...texts, id, condition, severity, isPending, sinceMs, subjects: first, moreSubjects, nodes }
  }
  const results = Object.entries(checks).flatMap(([name, check]) => {
    const result = check(facts)
    if (result === undefined) return []
    const findings = result.observations.filter((found) => found !== false).map(toFinding)
    const reason = missingCoordinators(facts, name) ?? result.unknown
    if (reason !== undefined) {
      const unknown = toFinding({ ...notChecked, key: name, detail: reason })
      findings.push(requiredChecks.has(name) ? { ...unknown, level: 'problem' } : unknown)
    }
    return { name, summary: findings.every(isAdvice) ? result.summary : null, findings }
  })
  const link = linkCauses(results.flatMap(({ findings }) => findings))
  return results.map((check) => ({ ...check, findings: check.findings.map(link) }))
}

const isAdvice = ({ severity, condition }: Unlinked): boolean => severity === 'info' && condition !== 'not-checked'
