import { checked, type Cluster, unlessFailed } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { DescribeConfigsApi } from '@gregor/protocol/messages/describe-configs'
import { IncrementalAlterConfigsApi } from '@gregor/protocol/messages/incremental-alter-configs'
import { requestName } from '../configs/resources.ts'
import { ConflictError } from '../errors.ts'
import type { Session } from '../session.ts'
import { type KnownBroker, knownBroker } from './known.ts'
import { poll } from './poll.ts'

/** If this broker config is true, the controller moves all replicas off the broker. */
const drainKey = 'gregor.drain'

const resourceOf = (id: number): ReturnType<typeof requestName> => requestName({ kind: 'broker', name: String(id) })

/** Sends the request to the given broker or, if that broker is down, to any other broker. */
export async function isDraining(cluster: Cluster, broker: KnownBroker): Promise<boolean> {
  const { id, fenced } = broker
  const connection = fenced ? await cluster.any() : await cluster.at(broker)
  const { results } = await connection.request(DescribeConfigsApi, {
    resources: [{ ...resourceOf(id), configurationKeys: [drainKey] }]
  })
  // The result is an error if the caller may not read broker configs.
  return results[0]?.errorCode === ErrorCode.NONE && results[0].configs[0]?.value === 'true'
}

/**
 * Resolves with the controller's warning, if any. If the controller rejects the change, the error contains the reasons.
 */
export async function setDraining(
  cluster: Cluster,
  id: number,
  { draining, validateOnly = false }: { readonly draining: boolean; readonly validateOnly?: boolean }
): Promise<string | undefined> {
  // Kafka's codes for setting and deleting a config (KIP-339).
  const change = draining ? { configOperation: 0, value: 'true' } : { configOperation: 1, value: null }
  const { responses } = await cluster.request(
    IncrementalAlterConfigsApi,
    { resources: [{ ...resourceOf(id), configs: [{ name: drainKey, ...change }] }], validateOnly },
    { extraMs: CHECK_MS }
  )
  const { errorCode, errorMessage } = responses[0] ?? { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR, errorMessage: null }
  // The controller's message lists each replica that has no target, and suggests a fix.
  if (errorCode === ErrorCode.INVALID_CONFIG && errorMessage !== null) throw new ConflictError(errorMessage)
  checked(errorCode, `broker ${id}`, errorMessage)
  return errorMessage ?? undefined
}

/** Before the controller accepts a drain, it has to find a target broker for every replica. */
const CHECK_MS = 30_000

/** Longer than the default of `broker.session.timeout.ms`, after which a broker without a controller is fenced. */
const APPLY_WAIT_MS = 10_000

/**
 * Waits until `isDraining` reports a change made by `setDraining`. The broker that `isDraining` asks may apply the
 * change later than the broker that forwarded it. A timeout is not an error, because the change is committed.
 */
export async function awaitDraining(session: Session, id: number, draining: boolean): Promise<void> {
  const { cluster } = session
  await poll(session, {
    timeoutMs: APPLY_WAIT_MS,
    read: () => unlessFailed(knownBroker(cluster, id).then((broker) => isDraining(cluster, broker))),
    isDone: (reported) => reported === draining
  })
}
