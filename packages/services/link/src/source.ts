import { addressText, pause, randomUuid } from '@gregor/base'
import {
  BrokerTooOldError,
  type ClientContext,
  Cluster,
  ClusterUnreachableError,
  type Connection,
  type Dial,
  InvalidInputError,
  KafkaError,
  LoginError,
  parseBootstrap
} from '@gregor/client'
import type { Link, LinkProblem } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { FetchApi } from '@gregor/protocol/messages/fetch'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import type { LinkPorts } from './ports.ts'

/** A link that is being created has no `sourceClusterId` yet, and accepts any cluster. */
export type SourceSettings = Pick<Link, 'name' | 'bootstrap' | 'client'> & Partial<Pick<Link, 'sourceClusterId'>>
type SourcePorts = Pick<LinkPorts, 'dialSource' | 'clock' | 'scheduler' | 'random' | 'logger'> & {
  readonly image?: Pick<LinkPorts['image'], 'clusterId'>
}

export interface Source extends ClientContext {
  /** The id of the cluster that responded. */
  readonly clusterId: string
  close(): void
}

/**
 * Kafka 2.3 added this version of Fetch. It also added the first version of OffsetForLeaderEpoch that consumers may
 * send.
 */
const FETCH_VERSION_MIN = 11
const RETRY_TIMEOUT_MS = 5000

class OtherClusterError extends KafkaError {}
class ThisClusterError extends OtherClusterError {}

/** Connects to a link's source. Rejects with a KafkaError, which `sourceProblem` explains. */
export async function openSource(ports: SourcePorts, link: SourceSettings): Promise<Source> {
  const { clock, scheduler, random, logger } = ports
  const bootstrap = parseBootstrap(link.bootstrap.join(','), "the source's addresses")
  const dialSource = await ports.dialSource(link)
  const stop = new AbortController()
  let clusterId = link.sourceClusterId
  // Every connection is checked, because a host name can be switched to another cluster at any time.
  const dial: Dial = async (address, signal) => {
    if (stop.signal.aborted) throw closedError()
    const connection = await dialSource(address, signal)
    try {
      clusterId = await checkBroker(connection, clusterId, ports.image?.clusterId)
      if (stop.signal.aborted) throw closedError()
      return connection
    } catch (error) {
      connection.close()
      throw error
    }
  }
  const cluster = new Cluster({ bootstrap, dial })
  await cluster.any()
  return {
    cluster,
    clusterId: clusterId!,
    clock,
    retryTimeoutMs: RETRY_TIMEOUT_MS,
    stopping: stop.signal,
    // Yields to the event loop even after an abort, so that a loop that ignores the signal cannot stall the broker.
    pause: (delayMs, until = stop.signal) => (until.aborted ? pause(scheduler, 0) : pause(scheduler, delayMs, until)),
    newId: () => randomUuid(random),
    remark: (remark) => logger.debug({ link: link.name, remark }, 'The client of a link is waiting'),
    close() {
      stop.abort()
      cluster.close()
    }
  }
}

/** Whether the connections that were opened for one version of a link can be reused for the other version. */
export const hasSameSource = (one: Link, other: Link): boolean =>
  one.client === other.client &&
  one.sourceClusterId === other.sourceClusterId &&
  one.bootstrap.join() === other.bootstrap.join()

const closedError = (): KafkaError => new KafkaError('the connection to the source was closed', { retriable: false })

/** Returns the broker's cluster id. Throws if the broker is too old, or belongs to another cluster. */
async function checkBroker(
  connection: Connection,
  expectedId: string | undefined,
  ownId: string | undefined
): Promise<string> {
  const place = addressText(connection.address)
  if ((connection.served.get(FetchApi.key)?.max ?? -1) < FETCH_VERSION_MIN)
    throw new BrokerTooOldError(`${place} is older than Kafka 2.3, or is not a broker`)
  const metadata = await connection.request(MetadataApi, { topics: [], allowAutoTopicCreation: false }, { min: 4 })
  const id = metadata.clusterId ?? ''
  if (expectedId === undefined || id === expectedId) return id
  // A broker that uses ZooKeeper can respond without a cluster id while it starts.
  if (id === '') throw new KafkaError(`${place} has no cluster id yet`)
  if (id === ownId) throw new ThisClusterError(`${place} belongs to this cluster, not to the link's source`)
  throw new OtherClusterError(`${place} belongs to cluster ${id}, but the link's source is cluster ${expectedId}`)
}

const missingPermissions: ReadonlyMap<number | undefined, string> = new Map([
  [ErrorCode.TOPIC_AUTHORIZATION_FAILED, 'Read and DescribeConfigs on the topics'],
  [ErrorCode.GROUP_AUTHORIZATION_FAILED, 'Describe on the groups'],
  [ErrorCode.CLUSTER_AUTHORIZATION_FAILED, 'Describe on the cluster']
])

/** Explains an error from `openSource` or from a request to the source. */
export function sourceProblem(error: unknown, link: Omit<SourceSettings, 'bootstrap'>): LinkProblem {
  if (error instanceof ClusterUnreachableError) {
    // A rejection from a broker is more informative than an unreachable address.
    const problems = error.failures.map((failure) => sourceProblem(failure, link))
    const refusal = problems.find(({ code }) => code !== 'source-unreachable')
    if (refusal !== undefined) return refusal
  }
  const [code, nextStep] = diagnose(error, link)
  return { code, message: error instanceof Error ? error.message : String(error), nextStep }
}

function diagnose(
  error: unknown,
  { name, client, sourceClusterId }: Omit<SourceSettings, 'bootstrap'>
): [code: string, nextStep: string] {
  const file =
    client === undefined
      ? 'a client file that is listed in gregor.link.clients on each broker'
      : `the client file "${client}" of gregor.link.clients`
  if (!(error instanceof KafkaError)) return ['source-failed', "Look for the error in this broker's log."]
  if (error instanceof OtherClusterError)
    return [
      error instanceof ThisClusterError ? 'source-is-this-cluster' : 'source-other-cluster',
      `Use the addresses of the original source. \`gregor link alter ${name} --source\` changes them. If that cluster is gone, run \`gregor link failover ${name}\`. To reverse the link toward a replacement cluster, first run \`gregor link delete ${name}\`.`
    ]
  if (error instanceof BrokerTooOldError || error.code === ErrorCode.UNSUPPORTED_VERSION)
    return ['source-too-old', 'Upgrade the source to Kafka 2.3 or later, or copy its topics with MirrorMaker.']
  if (error instanceof LoginError || error.code === ErrorCode.SASL_AUTHENTICATION_FAILED)
    return ['source-login-refused', `Correct the mechanism and the credentials in ${file}.`]
  if (error instanceof InvalidInputError) return ['source-settings-invalid', `Correct the settings in ${file}.`]
  const permission = missingPermissions.get(error.code)
  if (permission !== undefined)
    return ['source-permission-missing', `At the source, grant the link's user ${permission}.`]
  if (error.code !== undefined)
    return ['source-failed', "Check the source's health and its logs. The link keeps trying."]
  return [
    'source-unreachable',
    `Check that the source is running, and that every broker of this cluster can reach its advertised addresses. TLS and SASL settings belong in ${file}.${sourceClusterId === undefined ? '' : ` If the source has new addresses, run \`gregor link alter ${name} --source HOST:PORT\`.`}`
  ]
}
