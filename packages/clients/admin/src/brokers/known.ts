import { checked, type Cluster, KafkaError } from '@gregor/client'
import { ApiKey, ErrorCode } from '@gregor/protocol'
import { DescribeClusterApi } from '@gregor/protocol/messages/describe-cluster'
import * as s from '../schema.ts'

export const knownBrokerFields = {
  id: s.integer(),
  host: s.string(),
  port: s.integer(),
  rack: s.nullable(s.string()),
  fenced: s.boolean()
}

/** A registered broker, fenced or not. */
export type KnownBroker = s.ObjectOf<typeof knownBrokerFields>

export const brokerInput = s.object({ id: s.id('The node.id of the broker.') })

export async function knownBrokers(
  cluster: Cluster
): Promise<{ readonly clusterId: string; readonly brokers: readonly KnownBroker[] }> {
  const connection = await cluster.any()
  const reportsFenced = (connection.served.get(ApiKey.DescribeCluster)?.max ?? 0) >= 2
  const response = await connection.request(DescribeClusterApi, {
    includeClusterAuthorizedOperations: false,
    ...(reportsFenced ? { includeFencedBrokers: true } : {})
  })
  checked(response.errorCode, 'the brokers', response.errorMessage)
  const brokers = response.brokers.map(({ brokerId, host, port, rack, isFenced }) => ({
    id: brokerId,
    host,
    port,
    rack,
    fenced: isFenced
  }))
  return { clusterId: response.clusterId, brokers: brokers.toSorted((a, b) => a.id - b.id) }
}

/** If there is no broker with this id, throws a KafkaError that lists the registered brokers. */
export async function knownBroker(cluster: Cluster, id: number): Promise<KnownBroker> {
  const { brokers } = await knownBrokers(cluster)
  const found = brokers.find((broker) => broker.id === id)
  if (found !== undefined) return found
  throw new KafkaError(`there is no broker ${id}; the brokers are ${brokers.map((broker) => broker.id).join(', ')}`, {
    code: ErrorCode.RESOURCE_NOT_FOUND
  })
}
