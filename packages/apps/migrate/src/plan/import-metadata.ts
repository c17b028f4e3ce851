import { BrokerEpoch, BrokerId, PartitionIndex, type Random, TopicId } from '@gregor/base'
import {
  aclVersion,
  featureRecord,
  hostProblem,
  isHostRange,
  kafkaIncarnationId,
  kinds,
  type MetadataRecord,
  supportedFeatures
} from '@gregor/metadata'
import { type Findings, abbreviatedList } from '../findings.ts'
import { type KafkaBroker, type KafkaImage, type KafkaTopic, partitionsWhere } from '../kafka/kafka-image.ts'
import { importConfigs, type ImportingNode } from './import-configs.ts'
import { importFeatures } from './import-features.ts'
import { completeReplicas, importPartition } from './import-partition.ts'

export interface ImportOptions {
  readonly clusterId: string
  readonly node: ImportingNode
  readonly random: Random
  readonly findings: Findings
}

export function importMetadata(
  image: KafkaImage,
  { clusterId, node, random, findings }: ImportOptions
): MetadataRecord[] {
  noteUnavailable(image, findings)
  return [
    { type: 'cluster', clusterId },
    ...importFeatures(image, findings),
    ...Array.from(image.brokers.values(), importBroker),
    ...[...image.topics.values()].flatMap(importTopic),
    ...importConfigs(image, node, findings),
    ...importAccess(image, random, findings),
    { type: 'producerIds', nextProducerId: image.nextProducerId }
  ]
}

/** The broker stays fenced until it registers. Its inter-broker port is also unknown until then. */
function importBroker({ id, incarnationId, endpoints, rack }: KafkaBroker): MetadataRecord {
  const registration = {
    id: BrokerId(id),
    incarnationId: kafkaIncarnationId(incarnationId),
    epoch: BrokerEpoch(0),
    endpoints,
    rpcHost: '',
    rpcPort: 0,
    rack,
    features: supportedFeatures,
    fenced: true,
    inControlledShutdown: false
  }
  return { type: 'registerBroker', registration }
}

function importTopic({ id, name, partitions }: KafkaTopic): MetadataRecord[] {
  const topicId = TopicId(id)
  return [
    { type: 'topic', topicId, name },
    ...partitions.flatMap((state, index) => importPartition({ topicId, partition: PartitionIndex(index) }, state))
  ]
}

function importAccess(image: KafkaImage, random: Random, findings: Findings): MetadataRecord[] {
  const { acls, credentials, quotas, tokens } = image
  const ranges = [...new Set([...acls.values()].map(({ host }) => host))].filter(isHostRange)
  const invalid = ranges.filter((range) => hostProblem(range) !== undefined)
  if (invalid.length > 0) {
    findings.obstacle(
      `ACLs contain the invalid address ranges ${abbreviatedList(invalid)}, which Gregor would never match. Correct them in Kafka`
    )
  }
  return [
    ...(ranges.length > 0 ? [featureRecord(aclVersion, 1)] : []),
    ...Array.from(acls.values(), (acl): MetadataRecord => ({ type: 'acl', acl })),
    ...Array.from(credentials.values(), ({ user, mechanism, credential }) =>
      kinds.scramCredentials.record(user, mechanism, credential)
    ),
    ...(credentials.size > 0 ? [kinds.scramSecret.record(random.bytes(32))] : []),
    ...Array.from(quotas.values(), ({ entity, key, limit }) => kinds.quotas.record(entity, key, limit)),
    ...Array.from(tokens.values(), (token) => kinds.delegationTokens.record(token.id, token))
  ]
}

function noteUnavailable(image: KafkaImage, findings: Findings): void {
  for (const { id, fenced, isShuttingDown } of image.brokers.values()) {
    if (!fenced || isShuttingDown) continue
    findings.note(
      `Broker ${id} was down before Kafka stopped. If it was the last leader of a partition, that partition stays offline until this broker is also migrated`
    )
  }
  const offline = partitionsWhere(image, (state) => completeReplicas(state).length + state.lastKnownElr.length === 0)
  if (offline.length > 0) {
    findings.note(
      `No replica of ${abbreviatedList(offline)} is known to be complete. As in Kafka, these partitions need an unclean election to get a leader`
    )
  }
}
