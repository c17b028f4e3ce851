import { count } from '@gregor/base/format'
import { type Cluster, failedLeaderLogs, KafkaError, partitionText } from '@gregor/client'
import type { Report } from '../report.ts'
import type { Session } from '../session.ts'
import { type DrainStatus, drainStatus, reasonsOfController } from '../brokers/drain-status.ts'
import { isDraining } from '../brokers/draining.ts'
import { type KnownBroker, knownBrokers } from '../brokers/known.ts'
import { configsOf } from '../configs/resources.ts'
import { progressOf } from '../moves/copies.ts'
import { metadataWithMoves, requiredReplicas } from '../moves/moves.ts'
import { movingPartitions } from '../moves/moving-partitions.ts'
import { quorumState } from '../brokers/quorum-state.ts'
import { factsOf } from './broker-facts.ts'
import { checkAgreement, checkClocks, checkDisks, checkReach, checkReadiness } from './check-brokers.ts'
import { checkCertificates } from './check-certificates.ts'
import { checkMoves } from './check-moves.ts'
import { checkPartitions, type ExaminedPartition } from './check-partitions.ts'
import { examineQueues } from './check-queues.ts'
import { checkQuorum, type QuorumCheck, recoveryHint } from './check-quorum.ts'
import { checkSecurity } from './check-security.ts'
import { examineTier } from './check-tier.ts'
import { type Check, remark } from './finding.ts'

/** `gregor doctor`. */
export async function examine(session: Session): Promise<Report> {
  const { cluster } = session
  const { clusterId, brokers } = await knownBrokers(cluster).catch(explainSilence)
  const facts = await Promise.all(brokers.map((broker) => factsOf(session, broker)))
  const quorum = await examineQuorum(cluster)
  const checks = [
    // The quorum's finding explains why these brokers do not respond.
    checkReach(facts.filter(({ broker }) => quorum.lostVoters?.includes(broker.id) !== true)),
    checkAgreement(facts),
    checkClocks(facts),
    quorum,
    unlessOutdated(checkPartitions(await examinedPartitions(cluster)), quorum),
    await examineMoves(session, brokers),
    checkDisks(facts),
    checkReadiness(facts),
    ...(await examineQueues(session)),
    ...(await examineTier(session, facts)),
    ...checkCertificates(facts),
    ...checkSecurity(facts)
  ]
  const findings = checks.flatMap((check) => check.findings)
  const problems = findings.filter(({ level }) => level === 'problem').length
  return {
    json: {
      clusterId,
      healthy: problems === 0,
      checks: checks.map(({ name, findings: found }) => ({ name, findings: found })),
      brokers: facts.map(({ broker, failure, clock }) => ({
        ...broker,
        reachable: failure === undefined,
        clockAheadMs: clock?.aheadMs ?? null,
        clockUncertainMs: clock?.uncertainMs ?? null
      }))
    },
    text: `cluster ${clusterId}\n${checks.map(checkText).join('\n')}\n${conclusion(problems, findings.length - problems)}`,
    healthy: problems === 0
  }
}

/** Without a leader of the quorum, the metadata still lists brokers as in sync that have failed since. */
function unlessOutdated(check: Check, { isLeaderless }: QuorumCheck): Check {
  if (isLeaderless !== true || check.findings.length > 0) return check
  return {
    ...check,
    findings: [remark('their state is unknown while the quorum has no leader', 'repair the quorum first')]
  }
}

/** Brokers open their ports for clients only after they have registered, which takes a quorum. */
function explainSilence(error: unknown): never {
  if (!(error instanceof KafkaError) || !error.message.includes('nothing listens')) throw error
  const hint = `A broker that runs but waits for the quorum says so in its log and at /readyz. ${recoveryHint}`
  throw new KafkaError(`${error.message}. ${hint}`, { cause: error })
}

async function examineQuorum(cluster: Cluster): Promise<QuorumCheck> {
  try {
    return checkQuorum(await quorumState(cluster))
  } catch (error) {
    if (error instanceof KafkaError) return checkQuorum(undefined, error.message)
    throw error
  }
}

async function examinedPartitions(cluster: Cluster): Promise<ExaminedPartition[]> {
  const { topics, moves } = await metadataWithMoves(cluster)
  const names = topics.flatMap(({ name }) => name ?? [])
  const configs = await configsOf(
    cluster,
    names.map((name) => ({ kind: 'topic', name })),
    ['min.insync.replicas']
  )
  const examined = topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex, leaderId, replicaNodes, isrNodes }) => ({
      topic: name ?? '',
      partition: partitionIndex,
      leader: leaderId,
      replicas: requiredReplicas(
        replicaNodes,
        moves.get(partitionText({ topic: name ?? '', partition: partitionIndex }))
      ),
      inSync: isrNodes.length,
      minInsyncReplicas: Number(configs.get(`topic ${name}`)?.[0]?.value ?? 1)
    }))
  )
  const failed = await failedLeaderLogs(cluster, examined)
  return examined.map((each) => ({ ...each, logFailed: failed.has(partitionText(each)) }))
}

/** How long to watch whether brokers copy anything. */
const WATCH_MS = 3000

async function examineMoves(session: Session, brokers: readonly KnownBroker[]): Promise<Check> {
  const { cluster } = session
  const moves = await progressOf(session, await movingPartitions(cluster), WATCH_MS)
  const drains = await Promise.all(brokers.map((broker) => drainOf(session, broker)))
  return checkMoves(
    moves,
    drains.filter((drain) => drain !== undefined)
  )
}

/** Undefined when the broker is not drained, or cannot be asked. */
async function drainOf(session: Session, broker: KnownBroker): Promise<DrainStatus | undefined> {
  try {
    if (!(await isDraining(session.cluster, broker))) return undefined
    return await drainStatus(session, broker.id, () => reasonsOfController(session, broker.id))
  } catch (error) {
    if (error instanceof KafkaError) return undefined
    throw error
  }
}

function checkText({ name, summary, findings }: Check): string {
  if (findings.length === 0) return `ok       ${name}: ${summary}`
  return findings
    .map(
      ({ level, what, todo }) => `${level === 'problem' ? 'PROBLEM' : 'remark '}  ${name}: ${what}\n         ${todo}`
    )
    .join('\n')
}

function conclusion(problems: number, remarks: number): string {
  const said = remarks === 0 ? '' : `, ${count(remarks, 'remark')}`
  return problems === 0 ? `Nothing is wrong${said}.` : `${count(problems, 'problem')}${said}.`
}
