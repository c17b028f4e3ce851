import { addressText, BrokerEpoch, type BrokerId } from '@gregor/base'
import {
  type BrokerRegistration,
  type Endpoint,
  features,
  finalizedLevel,
  isAwaitedFromKafka,
  levelsOf,
  type MetadataRecord
} from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { whyLevelIsFinal } from './feature-levels.ts'
import { recallStorage, rememberStorage } from './former-storage.ts'
import { giveWay, type KafkaRun, wrongDirectories } from './from-kafka.ts'
import { refusal, type Outcome, type Refusal } from './outcome.ts'
import { changePartition } from './partition-change.ts'
import { cancelVacancy } from './quorum/vacancies.ts'
import { canLead, type ControllerState, type OperationContext } from './state.ts'
import { partitionRules, topicRules } from './topic-rules.ts'

export interface RegisterRequest {
  readonly brokerId: BrokerId
  readonly incarnationId: string
  readonly endpoints: readonly Endpoint[]
  readonly rpcHost: string
  readonly rpcPort: number
  readonly rack: string | undefined
  /** The epoch of the previous incarnation if it shut down cleanly, and otherwise -1. */
  readonly previousBrokerEpoch: BrokerEpoch
  /** The id of the broker's data directory, or empty if unknown. A changed id means that the old data is lost. */
  readonly storageId: string
  /** The features that the broker supports. */
  readonly features: string
  /** Set if the broker's directories were migrated from Apache Kafka. */
  readonly kafkaRun?: KafkaRun | undefined
}

export type RegisterResponse =
  | { readonly type: 'registered'; readonly brokerEpoch: BrokerEpoch }
  /** The previous incarnation appears to be alive. Probe it, fence it if it is dead, and retry the registration. */
  | { readonly type: 'conflict'; readonly other: BrokerRegistration; readonly refusal: Refusal }
  | { readonly type: 'refused'; readonly refusal: Refusal }

/** Registers a broker. The broker gets a new epoch and stays fenced until it has caught up with the metadata. */
export function registerBroker(
  state: ControllerState,
  request: RegisterRequest,
  context: OperationContext
): Outcome<RegisterResponse> {
  const { brokerId, incarnationId } = request
  const known = state.image.brokers.get(brokerId)
  if (known?.incarnationId === incarnationId) {
    // A 0.1.0 controller stored registrations without features, and a 0.3.0 broker may have outlived that controller.
    const registration = { ...known, features: request.features }
    const learned = (known.features ?? '') !== request.features
    const records: MetadataRecord[] = learned ? [{ type: 'registerBroker', registration }] : []
    return { records, response: { type: 'registered', brokerEpoch: known.epoch } }
  }
  if (known !== undefined && !known.fenced) {
    const message = `Node id ${brokerId} is in use by a live broker at ${addressText({ host: known.rpcHost, port: known.rpcPort })}: give each broker its own node.id`
    const refused = refusal(ErrorCode.DUPLICATE_BROKER_REGISTRATION, message)
    return { records: [], response: { type: 'conflict', other: known, refusal: refused } }
  }
  const isAwaited = isAwaitedFromKafka(state.image, brokerId)
  const problem = levelProblem(state, request) ?? (isAwaited ? wrongDirectories(known!, request.kafkaRun) : undefined)
  if (problem !== undefined) return { records: [], response: { type: 'refused', refusal: problem } }
  const epoch = BrokerEpoch(context.index)
  const registration = registrationOf(request, epoch)
  const records: MetadataRecord[] = [
    { type: 'registerBroker', registration },
    ...distrust(state, request, known),
    ...cancelVacancy(state.image, brokerId)
  ]
  return { records, response: { type: 'registered', brokerEpoch: epoch } }
}

/** A broker must support the feature levels that the cluster uses (KIP-584). */
function levelProblem({ image }: ControllerState, request: RegisterRequest): Refusal | undefined {
  // First check the features whose level cannot be changed. If the broker does not support one of those levels,
  // changing the levels of the other features would not help.
  const final = features.filter((feature) => whyLevelIsFinal(image, feature) !== undefined)
  for (const feature of [...final, ...features]) {
    const { minLevel, maxLevel } = levelsOf(request.features, feature)
    const level = finalizedLevel(image, feature)
    if (level >= minLevel && level <= maxLevel) continue
    const [change, to] = level > maxLevel ? ['downgrade', maxLevel] : ['upgrade', minLevel]
    const alternative = final.includes(feature)
      ? ''
      : `, or first run: kafka-features ${change} --feature ${feature.name}=${to}`
    return refusal(
      ErrorCode.UNSUPPORTED_VERSION,
      `Unable to register because the broker does not support finalized version ${level} of ${feature.name}. ` +
        `The broker wants a version between ${minLevel} and ${maxLevel}, inclusive. ` +
        `Start the version that the other brokers run${alternative}`
    )
  }
  return undefined
}

function registrationOf(request: RegisterRequest, epoch: BrokerEpoch): BrokerRegistration {
  const { brokerId: id, incarnationId, endpoints, rpcHost, rpcPort, rack, storageId, features } = request
  const state = { fenced: true, inControlledShutdown: false }
  return { id, incarnationId, epoch, endpoints, rpcHost, rpcPort, rack, storageId, features, ...state }
}

/**
 * A broker with a new data directory has lost its logs. A broker that shut down uncleanly has lost its unflushed
 * records. In both cases, the broker must not be a leader until it is in sync again. An unclean shutdown does not
 * affect topics that flush records before acknowledging them, but a restore from an older copy does. If a broker comes
 * back with a data directory that it used earlier, it is again eligible to lead the partitions that have had no leader
 * since the broker left.
 */
function distrust(
  state: ControllerState,
  { brokerId, storageId, previousBrokerEpoch, kafkaRun }: RegisterRequest,
  known: BrokerRegistration | undefined
): MetadataRecord[] {
  if (isAwaitedFromKafka(state.image, brokerId)) return kafkaRun!.wasKilled ? giveWay(state, brokerId) : []
  const wiped = known !== undefined && (known.storageId ?? '') !== '' && known.storageId !== storageId
  const unclean = known !== undefined && known.epoch !== previousBrokerEpoch
  if (!wiped && !unclean) return []
  // The clean shutdown marker is valid for one start, so only a copy can have that of an earlier incarnation.
  const isCopyFromBefore = (epoch: BrokerEpoch): boolean => previousBrokerEpoch >= 0 && previousBrokerEpoch < epoch
  const rules = topicRules(state.image, state.config)
  const mayLead = (broker: BrokerId): boolean => broker !== brokerId && canLead(state, broker)
  const former = wiped ? recallStorage(state.image, brokerId, storageId) : undefined
  const records: MetadataRecord[] = wiped ? [...former!.forget, ...rememberStorage(state.image, known)] : []
  for (const partition of state.image.partitionsOf(brokerId)) {
    const topic = rules(partition.topic)
    const replica = former?.replicaOf(partition)
    const isCopy = isCopyFromBefore(replica?.brokerEpoch ?? known.epoch)
    // The only replica continues with what it has, in an election that is reported as unclean.
    const isOutdated = isCopy && partition.replicas.length > 1
    const hasAllFlushed = topic.flushBeforeAck && !isCopy
    if (replica !== undefined && !isOutdated) {
      const list = replica.eligible ? 'elr' : 'lastKnownElr'
      const restored = { ...partition, [list]: [...new Set([...partition[list], brokerId])] }
      const isComplete = hasAllFlushed || replica.brokerEpoch === previousBrokerEpoch
      const change = { newVersion: true, untrusted: isComplete ? undefined : brokerId }
      records.push(changePartition(restored, change, partitionRules(state, restored, topic, mayLead))!)
      continue
    }
    if (!wiped && hasAllFlushed) continue
    const change = wiped || isOutdated ? { wiped: brokerId } : { untrusted: brokerId }
    const record = changePartition(partition, change, partitionRules(state, partition, topic, mayLead))
    if (record !== undefined) records.push(record)
  }
  return records
}
