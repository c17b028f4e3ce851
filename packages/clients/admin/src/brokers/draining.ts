import { checked, type Cluster } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { DescribeConfigsApi } from '@gregor/protocol/messages/describe-configs'
import { IncrementalAlterConfigsApi } from '@gregor/protocol/messages/incremental-alter-configs'
import { requestName } from '../configs/resources.ts'
import { ConflictError } from '../errors.ts'
import type { KnownBroker } from './known.ts'

/** A broker with this config gives all its replicas to others. */
const drainKey = 'gregor.drain'

const resourceOf = (id: number): ReturnType<typeof requestName> => requestName({ kind: 'broker', name: String(id) })

/** Whether a broker is to give its replicas away. It is asked itself, or any other when it is down. */
export async function isDraining(cluster: Cluster, broker: KnownBroker): Promise<boolean> {
  const { id, fenced } = broker
  const connection = fenced ? await cluster.any() : await cluster.at(broker)
  const { results } = await connection.request(DescribeConfigsApi, {
    resources: [{ ...resourceOf(id), configurationKeys: [drainKey] }]
  })
  // An earlier version does not answer for a broker that is down.
  return results[0]?.errorCode === ErrorCode.NONE && results[0].configs[0]?.value === 'true'
}

/** Begins or ends a drain, or checks whether it may begin. Throws the controller's reasons. */
export async function setDraining(
  cluster: Cluster,
  id: number,
  { draining, validateOnly = false }: { readonly draining: boolean; readonly validateOnly?: boolean }
): Promise<void> {
  const connection = await cluster.any()
  // Kafka's codes for setting and deleting a config (KIP-339).
  const change = draining ? { configOperation: 0, value: 'true' } : { configOperation: 1, value: null }
  const { responses } = await connection.request(
    IncrementalAlterConfigsApi,
    { resources: [{ ...resourceOf(id), configs: [{ name: drainKey, ...change }] }], validateOnly },
    { extraMs: CHECK_MS }
  )
  const { errorCode, errorMessage } = responses[0] ?? { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR, errorMessage: null }
  // The controller names each replica that has no place, and what would help.
  if (errorCode === ErrorCode.INVALID_CONFIG && errorMessage !== null) throw new ConflictError(errorMessage)
  checked(errorCode, `broker ${id}`, errorMessage)
}

/** The controller looks for a place for each replica before it agrees. */
const CHECK_MS = 30_000
