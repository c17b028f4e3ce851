import { checked, type Cluster, KafkaError } from '@gregor/client'
import { ApiKey } from '@gregor/protocol'
import { DescribeClusterApi } from '@gregor/protocol/messages/describe-cluster'

/** A registered broker, fenced or not. */
export interface KnownBroker {
  readonly id: number
  readonly host: string
  readonly port: number
  readonly rack: string | null
  readonly fenced: boolean
}

/** All registered brokers, and the id of the cluster. */
export async function knownBrokers(
  cluster: Cluster
): Promise<{ readonly clusterId: string; readonly brokers: readonly KnownBroker[] }> {
  const connection = await cluster.any()
  const canTellFenced = (connection.served.get(ApiKey.DescribeCluster)?.max ?? 0) >= 2
  const answer = await connection.request(DescribeClusterApi, {
    includeClusterAuthorizedOperations: false,
    ...(canTellFenced ? { includeFencedBrokers: true } : {})
  })
  checked(answer.errorCode, 'the brokers', answer.errorMessage)
  const brokers = answer.brokers.map(({ brokerId, host, port, rack, isFenced }) => ({
    id: brokerId,
    host,
    port,
    rack,
    fenced: isFenced
  }))
  return { clusterId: answer.clusterId, brokers: brokers.toSorted((a, b) => a.id - b.id) }
}

/** A registered broker; throws a KafkaError that names the others. */
export async function knownBroker(cluster: Cluster, id: number): Promise<KnownBroker> {
  const { brokers } = await knownBrokers(cluster)
  const found = brokers.find((broker) => broker.id === id)
  if (found !== undefined) return found
  throw new KafkaError(`there is no broker ${id}; the brokers are ${brokers.map((broker) => broker.id).join(', ')}`)
}
