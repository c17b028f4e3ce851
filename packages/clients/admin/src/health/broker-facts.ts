import { KafkaError } from '@gregor/client'
import { DescribeClusterApi } from '@gregor/protocol/messages/describe-cluster'
import type { Session } from '../session.ts'
import { adminPort } from '../admin-port.ts'
import type { KnownBroker } from '../brokers/known.ts'
import { brokerValues } from '../brokers/broker-values.ts'
import { type LogDir, logDirsOf } from '../brokers/log-dirs.ts'
import { believesEveryNode, securityKeys } from './believes-every-node.ts'

/** What a broker reports when it is asked at its advertised address. */
export interface BrokerFacts {
  readonly broker: KnownBroker
  /** Why it could not be asked. */
  readonly failure?: string
  readonly clusterId?: string
  /** The brokers that it considers alive. */
  readonly sees?: readonly number[]
  /** The APIs and versions that it supports, as text to compare. */
  readonly apis?: string
  readonly dirs?: readonly LogDir[]
  /** Why it is not ready for clients, as reported by itself. */
  readonly unready?: string
  /** Days until the certificate of each listener with TLS expires. */
  readonly certificates?: readonly { readonly listener: string; readonly daysLeft: number }[]
  /** Whether it limits what clients do, but not who is taken for a node. */
  readonly believesEveryNode?: boolean
  /** The difference between its clock and that of this machine, and the uncertainty. */
  readonly clock?: { readonly aheadMs: number; readonly uncertainMs: number }
}

/** An HTTP date has whole seconds, so it is half a second old on average. */
const DATE_STEP_MS = 1000

export async function factsOf(session: Session, broker: KnownBroker): Promise<BrokerFacts> {
  try {
    const connection = await session.cluster.at(broker)
    const seen = await connection.request(DescribeClusterApi, { includeClusterAuthorizedOperations: false })
    const port = await adminPort(session.cluster, broker.id)
    const clock = port === undefined ? undefined : await clockOf(session, broker, port)
    const unready = port === undefined ? undefined : await unreadyOf(session, broker, port)
    const certificates = port === undefined ? [] : await certificatesOf(session, broker, port)
    return {
      broker,
      clusterId: seen.clusterId,
      sees: seen.brokers.map(({ brokerId }) => brokerId).toSorted((a, b) => a - b),
      apis: JSON.stringify([...connection.served].toSorted(([a], [b]) => a - b)),
      dirs: await logDirsOf(connection, []),
      certificates,
      believesEveryNode: believesEveryNode(await brokerValues(session.cluster, broker.id, securityKeys)),
      ...(clock === undefined ? {} : { clock }),
      ...(unready === undefined ? {} : { unready })
    }
  } catch (error) {
    if (error instanceof KafkaError) return { broker, failure: error.message }
    throw error
  }
}

/** From the Date header of the broker's admin server, whose port is in the config admin.port. */
async function clockOf(
  { clock, http }: Session,
  { host, id }: KnownBroker,
  port: number
): Promise<BrokerFacts['clock']> {
  const startedMs = clock.monotonicMs()
  const response = await http({ host, port, id }, { url: '/healthz', timeoutMs: 2000 }).catch(() => undefined)
  const answer = { dateMs: Date.parse(response?.date ?? ''), tookMs: clock.monotonicMs() - startedMs }
  if (Number.isNaN(answer.dateMs)) return undefined
  const aheadMs = answer.dateMs + DATE_STEP_MS / 2 - (clock.wallMs() - answer.tookMs / 2)
  return { aheadMs: Math.round(aheadMs), uncertainMs: Math.round(DATE_STEP_MS / 2 + answer.tookMs / 2) }
}

/** The brokers of one host may share an admin server: `node` says which of them is asked. Others overlook that. */
const pathOf = (path: string, { id }: KnownBroker): string => `${path}?node=${id}`

async function unreadyOf({ http }: Session, broker: KnownBroker, port: number): Promise<string | undefined> {
  const answer = await http({ ...broker, port }, { url: pathOf('/readyz', broker) }).catch(() => undefined)
  return answer?.status === 503 ? answer.text.trim() : undefined
}

/** From the metrics of the broker: it tells of all its listeners there. */
async function certificatesOf(
  { http }: Session,
  broker: KnownBroker,
  port: number
): Promise<NonNullable<BrokerFacts['certificates']>> {
  const answer = await http({ ...broker, port }, { url: pathOf('/metrics', broker) }).catch(() => undefined)
  const found = answer?.text.matchAll(/^gregor_certificate_days_left\{.*?listener="([^"]*)".*?\} (-?\d+)/gm) ?? []
  return Array.from(found, ([, listener = '', days]) => ({ listener, daysLeft: Number(days) }))
}
