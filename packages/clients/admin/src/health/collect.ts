import { failedLeaderLogs, KafkaError } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { adminPort, callAdminPort } from '../admin-port.ts'
import type { KnownBroker } from '../brokers/known.ts'
import { quorumState } from '../brokers/quorum-state.ts'
import type { Session } from '../session.ts'
import { type TierReports, tierReports } from '../tier/tier-reports.ts'
import { tierTroubles } from '../tier/troubles.ts'
import type { BrokerFacts, BrokerStatus, Facts, InternalFacts, TierFacts } from './facts.ts'
import { sum } from './history.ts'
import { attempt, probeBroker, readMoves, readPartitions, readQueues } from './read-facts.ts'

export const internalFactsPath = '/console/api/health-facts'

/** An HTTP date is truncated to whole seconds, so it is half a second old on average. */
const DATE_ERROR_MS = 500

/** The Kafka requests are sent one at a time, because a slow response delays all others on the same connection. */
export async function collectFacts(session: Session, registered: readonly KnownBroker[]): Promise<Facts> {
  const [brokers, internal] = await Promise.all([
    Promise.all(registered.map((broker) => readBroker(session, broker))),
    attempt(callAdminPort<InternalFacts>(session, { runsOn: 'any broker', url: internalFactsPath }).catch(explain404))
  ])
  const partitions = await attempt(readPartitions(session))
  return {
    brokers,
    partitions,
    failedLogs: await attempt(failedLeaderLogs(session.cluster, partitions.value ?? [])),
    quorum: await attempt(quorumState(session.cluster)),
    moves: await attempt(readMoves(session)),
    queues: await attempt(readQueues(session)),
    tier: brokers.some(({ probe }) => probe.value?.isTiered) ? tierFacts(await tierReports(session, {})) : undefined,
    ...(internal.failure === undefined
      ? internal.value.body
      : { vitals: internal, groups: internal, transactions: internal }),
    nowMs: session.clock.wallMs()
  }
}

function explain404(error: unknown): never {
  if (!(error instanceof KafkaError) || error.code !== ErrorCode.RESOURCE_NOT_FOUND) throw error
  throw new KafkaError('the broker does not report this; it probably runs an older version', { cause: error })
}

/** Also queries the admin routes that exist in every version and do not require authentication. */
async function readBroker(session: Session, broker: KnownBroker): Promise<BrokerFacts> {
  const { clock, http } = session
  const probe = await attempt(probeBroker(session, broker))
  const port = probe.value && (await adminPort(session.cluster, broker.id))
  if (port === undefined) return { ...broker, probe }
  // Brokers on one host may share an admin server, so `node` selects the broker.
  const get = (path: string, timeoutMs?: number) =>
    http({ ...broker, port }, { url: `${path}?node=${broker.id}`, timeoutMs }).catch(() => undefined)
  const startMs = clock.wallMs()
  const dateMs = Date.parse((await get('/healthz', 2000))?.date ?? '')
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
