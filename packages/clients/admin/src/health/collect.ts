import { addressText } from '@gregor/base'
import { type Address, failedLeaderLogs, KafkaError } from '@gregor/client'
import { callAdminPort } from '../admin-port.ts'
import { type KnownBroker, knownBrokers } from '../brokers/known.ts'
import { quorumState } from '../brokers/quorum-state.ts'
import { nodeOperation } from '../node-operation.ts'
import * as s from '../schema.ts'
import type { Session } from '../session.ts'
import { type TierReports, tierReports } from '../tier/tier-reports.ts'
import { tierTroubles } from '../tier/troubles.ts'
import { isSilent, isUnresponsive, SUSPECT_SILENT_MS } from './absence.ts'
import type { BrokerFacts, BrokerStatus, Fact, Facts, InternalFacts, TierFacts } from './facts.ts'
import { sum } from './history.ts'
import type { Prober } from './prober.ts'
import {
  attempt,
  probeBroker,
  readJobs,
  readLinks,
  readMoves,
  readPartitions,
  readQueues,
  readStreams
} from './read-facts.ts'

/** The result holds only what the caller may see. */
export const describeInternalFacts = nodeOperation({
  name: 'console.health-facts',
  summary: 'Returns the broker metrics, group lags and open transactions that `gregor doctor` checks.',
  route: 'GET /private/health-facts',
  isNew: true,
  runsOn: 'any broker',
  permission: {},
  input: s.object({}),
  result: s.opaque<InternalFacts>()
})

/** An HTTP date is truncated to whole seconds, so it is half a second old on average. */
const DATE_ERROR_MS = 500

/** How long to wait for the remaining data once a broker has failed to respond. The data may depend on that broker. */
const GRACE_MS = 1500
/** The number of other brokers to ask for the quorum state if the first broker cannot reach the controller. */
const QUORUM_SOURCES_MAX = 4
const RETRY_MS = 800
const controllerLost = { failure: 'the controller has stopped responding' }
const unfinished = { failure: 'the data did not arrive in time, because a node does not respond', isUnknown: true }

/**
 * Reads the facts concurrently. The cluster-wide facts come from a broker that can reach the active controller, because
 * the metadata of an isolated broker is stale.
 */
export async function collectFacts(prober: Prober, entry: Address, registered: readonly KnownBroker[]): Promise<Facts> {
  const direct = prober.sessionAt([entry])
  const others = registered.filter((broker) => !broker.fenced && addressText(broker) !== addressText(entry))
  const readQuorum = (first: Address) =>
    attempt(prober.first([first, ...others.slice(0, QUORUM_SOURCES_MAX)], ({ cluster }) => quorumState(cluster)))
  let [brokers, quorum] = await Promise.all([
    Promise.all(registered.map((broker) => readBroker(direct, broker))),
    readQuorum(entry)
  ])
  // If most brokers do not respond, the quorum is probably lost, and requests that need the controller would hang.
  const isMostlyDown = brokers.filter(isUnresponsive).length * 2 > brokers.length
  // The first requests may have gone to a controller that has been replaced since. A new controller responds
  // immediately.
  if (quorum.failure !== undefined && !quorum.isUnknown)
    quorum = (await prober.within(RETRY_MS, readQuorum(entry))) ?? quorum
  // A broker that has just failed looks like a broker with a wrong address until the controller notices its absence.
  for (const delayMs of [0, SUSPECT_SILENT_MS + 200]) {
    const { address, value: state } = quorum.value ?? {}
    const isUnexplained = (broker: BrokerFacts): boolean => isUnresponsive(broker) && !isSilent(state!, broker.id, true)
    if (address === undefined || !brokers.some((broker) => !broker.fenced && isUnexplained(broker))) break
    await direct.pause(delayMs)
    const reading = readQuorum(address)
    quorum = isMostlyDown ? ((await prober.within(GRACE_MS, reading)) ?? controllerLost) : await reading
  }
  const session = prober.sessionAt([quorum.value?.address ?? entry])
  const current = (await attempt(knownBrokers(session.cluster))).value?.brokers
  brokers = brokers.map((broker) => ({ ...broker, ...current?.find(({ id }) => id === broker.id) }))
  const isImpaired = [quorum, ...brokers.map(({ probe }) => probe)].some((fact) => fact.failure && !fact.isUnknown)
  const bounded = async <Value>(reading: Promise<Value>): Promise<Fact<Value>> =>
    isImpaired ? ((await prober.within(GRACE_MS, attempt(reading))) ?? unfinished) : attempt(reading)
  const readLogs = async () => {
    const partitions = await attempt(readPartitions(session))
    return { partitions, failedLogs: await bounded(failedLeaderLogs(session.cluster, partitions.value ?? [])) }
  }
  const readInternal = readInternalFacts(session)
  const [logs, internal, moves, queues, streams, links, jobs, tier] = await Promise.all([
    readLogs(),
    isMostlyDown ? bounded(readInternal) : attempt(readInternal),
    bounded(readMoves(session)),
    bounded(readQueues(session)),
    bounded(readStreams(session)),
    bounded(readLinks(session)),
    bounded(readJobs(session)),
    brokers.some(({ probe }) => probe.value?.isTiered) ? tierReports(session, {}).then(tierFacts) : undefined
  ])
  // Read the quorum state again. If a network link has just broken, the controller should know by now which node is
  // unreachable.
  if (internal.value?.vitals.value?.some(({ silentPeers }) => silentPeers.length > 0)) {
    const latest = await prober.within(GRACE_MS, readQuorum(entry))
    if (latest?.value !== undefined) quorum = latest
  }
  return {
    ...logs,
    brokers,
    quorum: quorum.failure === undefined ? { value: quorum.value.value } : quorum,
    moves,
    queues,
    // Without the list of groups, there is no way to tell whether any streams groups exist. The other checks report the
    // failure.
    streams: streams.value && streams,
    tier,
    links,
    jobs,
    ...(internal.failure === undefined
      ? internal.value
      : { vitals: internal, groups: internal, transactions: internal }),
    checkedBy: session.nodeId,
    nowMs: session.clock.wallMs()
  }
}

/** A rolling upgrade waits for this check, so it must also work with brokers of 0.3.0. */
function readInternalFacts(session: Session): Promise<InternalFacts> {
  return describeInternalFacts.run(session, {}).catch(async (error: unknown) => {
    if (!(error instanceof KafkaError) || error.reason !== 'too-old') throw error
    return (await callAdminPort<InternalFacts>(session, { url: '/console/api/health-facts' })).body
  })
}

/** Also queries the admin routes that do not require authentication, because the caller may not get the vitals. */
async function readBroker(session: Session, broker: KnownBroker): Promise<BrokerFacts> {
  const { clock, http } = session
  const probe = await attempt(probeBroker(session, broker))
  const port = probe.value?.settings?.adminPort
  if (port === undefined) return { ...broker, probe }
  // Brokers on one host may share an admin server, so `node` selects the broker.
  const get = (path: string, timeoutMs?: number) =>
    http({ ...broker, port }, { url: `${path}?node=${broker.id}`, timeoutMs }).catch(() => undefined)
  const startMs = clock.wallMs()
  const alive = await get('/healthz', 2000)
  // A firewall may drop the packets. Each further request would then wait for its own timeout.
  if (alive === undefined) return { ...broker, probe }
  const dateMs = Date.parse(alive.date ?? '')
  const uncertainMs = Math.round(DATE_ERROR_MS + (clock.wallMs() - startMs) / 2)
  const aheadMs = Math.round(dateMs + DATE_ERROR_MS - (startMs + clock.wallMs()) / 2)
  const [ready, metrics] = await Promise.all([get('/readyz'), get('/metrics')])
  const days = metrics?.text.matchAll(/^gregor_certificate_days_left\{.*?listener="([^"]*)".*?\} (-?\d+)/gm) ?? []
  const status: Partial<BrokerStatus> = {
    ...(!Number.isNaN(dateMs) && { clock: { aheadMs, uncertainMs } }),
    ...(ready?.status === 200 && { shortages: [] }),
    ...(ready?.status === 503 && { shortages: ready.text.trim().split('\n') }),
    ...(metrics?.status === 200 && { certificateDays: Array.from(days, ([, name, left]) => [name!, Number(left)]) })
  }
  return { ...broker, probe, status }
}

export function tierFacts({ partitions, withoutBucket, missing }: TierReports): TierFacts {
  const troubles = tierTroubles(partitions).map((trouble) => ({ ...trouble, partitions: trouble.places.length }))
  const bytes = sum(partitions.map(({ remote }) => remote?.bytes ?? 0))
  return { troubles, withoutBucket, missing, size: { bytes, partitions: partitions.length } }
}
