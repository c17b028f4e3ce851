import type { BrokerConfigValues } from '@gregor/config'
import { isInternalTopic, type MetadataImage, type TopicImage } from '@gregor/metadata'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import {
  ProduceApi,
  type PartitionProduceData,
  type PartitionProduceResponseInput,
  type ProduceRequest,
  type ProduceResponseInput
} from '@gregor/protocol/messages/produce'
import type { AppendEntry, AppendOutcome, ForwardWrites, Replicas } from '@gregor/replication'
import { hintedEndpoints } from '../metadata/endpoints.ts'
import type { CheckSchemas, MetadataSource } from '../ports.ts'
import { produceFault, type ProduceFault } from '../produce/produce-checks.ts'
import { checkSchemaEntries, type SchemaEntry } from '../produce/schema-entries.ts'
import { protectedFault, type TopicGuard, type TopicGuards } from '../produce/topic-guards.ts'
import { serve } from '../requests/api-registry.ts'
import { CloseConnection, type RequestContext } from '../requests/request-context.ts'
import { findPartition, findTopic, unknownTopicCode, type TopicReference } from '../metadata/topic-reference.ts'
import { abortableCode } from '../transactions/error-codes.ts'
import { AppendOrder } from '../produce/append-order.ts'
import {
  alsoRefusing,
  refusedOutcome,
  type TransactionalEntry,
  transactionOfBatch,
  unverified,
  type VerifiedEntries,
  verifyEntries,
  withRefused
} from '../transactions/transactional-entries.ts'
import type { VerificationPorts } from '../transactions/verification.ts'

interface Ports {
  readonly metadata: MetadataSource
  readonly replicas: Replicas
  readonly topicGuards: TopicGuards
  readonly checkSchemas: CheckSchemas
  readonly forwardWrites: ForwardWrites
  readonly verification: VerificationPorts
  readonly settings: () => Pick<BrokerConfigValues, 'transaction.partition.verification.enable'>
}

/** The first version with TRANSACTION_ABORTABLE (KIP-890). */
const ABORTABLE_VERSION = 11
/** From this version on, the leader adds partitions to the transaction. In earlier versions, the producer adds them. */
const ADDS_VERSION = 12

const NO_ERRORS: NonNullable<AppendOutcome['recordErrors']> = []

/** The first version with leader hints (KIP-951). */
const HINTS_VERSION = 10

/**
 * Produce: v3-13, advertised from 0
 *
 * Behavior:
 * - Batches are validated record by record, appended, and acknowledged according to `acks`. Each partition takes
 *   exactly one batch of magic 2. A wrong largest timestamp in the header is corrected. An invalid batch is rejected
 *   entirely, and the response lists the records without a key in a compacted topic, or with a timestamp out of bounds.
 * - If a topic sets its own compression.type, batches with other codecs are recompressed. Later batches for the same
 *   partition wait for the recompression, to preserve order.
 * - Each partition has its own result: some may be appended and others rejected.
 * - acks=0 has no response. An error closes the connection, so that the producer refreshes its metadata.
 * - While a partition's disk has a write backlog, the request waits, and so do later requests on the connection.
 * - Requests on one connection may overlap, but are appended and completed in order.
 * - Writes to internal topics are rejected for every client. (Kafka makes an exception for the client id
 *   `__admin_client`, but a client id is not a credential.)
 * - A topic with gregor.protected accepts records only from super users, brokers and the job that owns the topic.
 * - If a topic requires registered schemas, the schema registry checks the id in each record first. Later requests on
 *   the connection wait for the result.
 * - If the topic is a mirror whose link forwards writes, the batch goes to the link's source, and the producer gets the
 *   source's response. While the mirror is being promoted, the request waits, and so do later requests on the
 *   connection.
 * - Before the first batch of a transaction in a partition, the leader verifies it with the transaction coordinator,
 *   and later requests on the connection wait for the result. While the transaction is open in the partition, no
 *   further verification is needed (KIP-890).
 *
 * Version notes:
 * - v7: zstd (KIP-110); v8: error messages, and per-record errors (KIP-467); v9: flexible
 * - v10: leader hints with their endpoints (KIP-951)
 * - v11: TRANSACTION_ABORTABLE; v12: the leader adds the partition to the transaction (KIP-890)
 * - v13: topic ids instead of names
 */
export const produceHandler = serve(ProduceApi, (ports: Ports) => {
  const order = new AppendOrder()
  return {
    pipelined: true,
    handle: (request, context) => produce({ ports, order }, request, context),
    failed: ({ errorCode, errorMessage }, { acks, topicData }) => {
      if (acks === 0) throw new CloseConnection(`sent records with acks=0 that could not be appended: ${errorMessage}`)
      const refuse = ({ index }: { readonly index: number }) => ({
        index,
        errorCode,
        errorMessage,
        baseOffset: -1,
        recordErrors: []
      })
      return {
        responses: topicData.map(({ name, topicId, partitionData }) => ({
          name,
          topicId,
          partitionResponses: partitionData.map(refuse)
        }))
      }
    },
    errorCodes: ({ responses }) => {
      const codes: number[] = []
      for (const { partitionResponses } of responses) {
        for (const { errorCode } of partitionResponses) codes.push(errorCode)
      }
      return codes
    }
  }
})

/**
 * One partition in the request. It holds either an error or the index of its batch in the list of entries to append.
 */
interface Target {
  readonly index: number
  readonly topicName: string | undefined
  readonly fault: ProduceFault | undefined
  readonly entry: number
}

interface TopicTargets {
  readonly name: string
  readonly topicId: string
  readonly targets: readonly Target[]
}

interface Plan {
  readonly topics: readonly TopicTargets[]
  readonly entries: readonly AppendEntry[]
  readonly transactional: readonly TransactionalEntry[]
  readonly demanding: readonly SchemaEntry[]
  /** The indexes of the entries that a cluster link forwards from a mirror topic to its source. */
  readonly forwarded: readonly number[]
}

function produce(
  { ports, order }: { readonly ports: Ports; readonly order: AppendOrder },
  request: ProduceRequest,
  context: RequestContext
): ProduceResponseInput | undefined | Promise<ProduceResponseInput | undefined> {
  const plan = planAppend(ports, request, context)
  const { acks, timeoutMs } = request
  const finish = (outcomes: readonly AppendOutcome[]): ProduceResponseInput | undefined => {
    if (acks === 0) return finishUnacknowledged(plan, outcomes)
    return respond(ports.metadata.image, { plan, outcomes, context })
  }
  if (plan.entries.length === 0 || !isAcks(acks)) return finish([])
  const append = (verified: Routed): Promise<ProduceResponseInput | undefined> =>
    new Promise((resolve, reject) => {
      const done = (appended: readonly AppendOutcome[]): void => {
        try {
          const outcomes = withRefused(appended, verified)
          const { forwards } = verified
          if (forwards === undefined) return resolve(finish(outcomes))
          resolve(Promise.all(outcomes.map(async (outcome, entry) => forwards.get(entry) ?? outcome)).then(finish))
        } catch (error) {
          reject(error)
        }
      }
      if (verified.entries.length === 0) return done([])
      ports.replicas.append({ acks, timeoutMs, origin: 'client', entries: verified.entries }, done)
    })
  const check = plan.demanding.length === 0 && plan.forwarded.length === 0 ? verify : verifyGuarded
  const { connection, apiVersion: version } = context
  const verified = order.next<Routed>(connection, () => {
    const call = { request, version, connection }
    const waiting = ports.replicas.waitForDisk(plan.entries)
    return waiting === undefined ? check(ports, plan, call) : waiting.then(() => check(ports, plan, call))
  })
  return verified instanceof Promise ? verified.then(append) : append(verified)
}

/** A forwarded entry is marked as rejected, so that it is not appended locally. Its real outcome is in `forwards`. */
interface Routed extends VerifiedEntries {
  readonly forwards?: ReadonlyMap<number, Promise<AppendOutcome>>
}

interface ProduceCall {
  readonly request: ProduceRequest
  readonly version: number
  readonly connection: RequestContext['connection']
}

/**
 * Verification with the transaction coordinator is the last step, because a batch must be appended as soon as the
 * coordinator has verified it.
 */
async function verifyGuarded(ports: Ports, plan: Plan, call: ProduceCall): Promise<Routed> {
  const refused = new Map(await checkSchemaEntries(ports, plan.entries, plan.demanding))
  const forwards = await forward(
    ports,
    plan.entries,
    plan.forwarded.filter((entry) => !refused.has(entry)),
    call
  )
  for (const entry of forwards.keys()) refused.set(entry, refusedOutcome(ErrorCode.POLICY_VIOLATION))
  const transactional = plan.transactional.filter(({ entry }) => !refused.has(entry))
  const verified = alsoRefusing(await verify(ports, { ...plan, transactional }, call), refused)
  return forwards.size === 0 ? verified : { ...verified, forwards }
}

async function forward(
  ports: Ports,
  entries: readonly AppendEntry[],
  indexes: readonly number[],
  { connection: client, request: { timeoutMs } }: ProduceCall
): Promise<NonNullable<Routed['forwards']>> {
  if (indexes.length === 0) return new Map()
  const outcomes = await ports
    .forwardWrites({ client, timeoutMs, entries: indexes.map((index) => entries[index]!) })
    // The cluster linking module cannot be loaded while the broker is starting or stopping. Producers retry on this
    // error.
    .catch(() => indexes.map(() => Promise.resolve(refusedOutcome(ErrorCode.NOT_LEADER_OR_FOLLOWER))))
  return new Map(outcomes.flatMap((outcome, place) => (outcome === undefined ? [] : [[indexes[place]!, outcome]])))
}

function verify(
  ports: Ports,
  { entries, transactional }: Plan,
  { request, version }: ProduceCall
): VerifiedEntries | Promise<VerifiedEntries> {
  const { transactionalId } = request
  const adds = version >= ADDS_VERSION
  const asks = transactional.length > 0 && (adds || ports.settings()['transaction.partition.verification.enable'])
  if (transactionalId === null || !asks) return unverified(entries)
  return verifyEntries(ports.verification, { transactionalId, adds, entries, transactional })
}

const isAcks = (acks: number): acks is -1 | 0 | 1 => acks === -1 || acks === 0 || acks === 1

function planAppend(ports: Ports, request: ProduceRequest, { apiVersion: version, connection }: RequestContext): Plan {
  const entries: AppendEntry[] = []
  const transactional: TransactionalEntry[] = []
  const demanding: SchemaEntry[] = []
  const forwarded: number[] = []
  const { transactionalId } = request
  const whole = requestFault(request)
  const topics = request.topicData.map(({ name, topicId, partitionData }) => {
    const reference: TopicReference = version >= 13 ? { id: topicId } : { name }
    const topic = findTopic(ports.metadata.image, reference)
    const guard = topic && ports.topicGuards.of(topic, connection.principal, connection.jobResources)
    const targets = partitionData.map((data) =>
      targetOf(data, {
        topic,
        guard,
        reference,
        version,
        transactionalId,
        whole,
        entries,
        transactional,
        demanding,
        forwarded
      })
    )
    return { name, topicId, targets }
  })
  return { topics, entries, transactional, demanding, forwarded }
}

/** Returns an error that applies to every partition of the request, if there is one. */
function requestFault({ acks, transactionalId }: ProduceRequest): ProduceFault | undefined {
  if (!isAcks(acks)) {
    return { errorCode: ErrorCode.INVALID_REQUIRED_ACKS, errorMessage: `acks is ${acks}; -1, 0 and 1 are allowed` }
  }
  if (transactionalId === null || acks === -1) return undefined
  return {
    errorCode: ErrorCode.INVALID_REQUIRED_ACKS,
    errorMessage: `acks is ${acks}; transactions require acks=all (-1)`
  }
}

/** Checks one partition. If its batch is valid, adds the batch to the entries. */
function targetOf(
  { index, records }: PartitionProduceData,
  options: {
    readonly topic: TopicImage | undefined
    readonly guard: TopicGuard | undefined
    readonly reference: TopicReference
    readonly version: number
    readonly transactionalId: string | null
    readonly whole: ProduceFault | undefined
    readonly entries: AppendEntry[]
    readonly transactional: TransactionalEntry[]
    readonly demanding: SchemaEntry[]
    readonly forwarded: number[]
  }
): Target {
  const { topic, guard, reference, version, transactionalId, whole, entries, transactional, demanding, forwarded } =
    options
  const refused = (fault: ProduceFault): Target => ({ index, topicName: topic?.name, fault, entry: -1 })
  if (whole !== undefined) return refused(whole)
  if (topic === undefined || guard === undefined) return refused(faultOf(unknownTopicCode(reference)))
  const partition = findPartition(topic, index)
  if (partition === undefined) return refused(faultOf(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION))
  if (isInternalTopic(topic.name)) {
    return refused({
      errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION,
      errorMessage: `Clients cannot write to the internal topic ${topic.name}`
    })
  }
  if (guard.isProtected) return refused(protectedFault(topic.name))
  const fault = produceFault(records, { version, transactionalId })
  if (fault !== undefined || records === null) return refused(fault ?? faultOf(ErrorCode.INVALID_RECORD))
  entries.push({ topicId: topic.id, partition, records })
  if (guard.schemaRules.length > 0) demanding.push({ entry: entries.length - 1, rules: guard.schemaRules })
  if (guard.isForwarded) forwarded.push(entries.length - 1)
  const transaction = transactionalId === null ? undefined : transactionOfBatch(records)
  if (transaction !== undefined) {
    transactional.push({ entry: entries.length - 1, topic: topic.name, partition, ...transaction })
  }
  return { index, topicName: topic.name, fault: undefined, entry: entries.length - 1 }
}

const faultOf = (errorCode: number): ProduceFault => ({ errorCode, errorMessage: errorInfo(errorCode).message })

function respond(
  image: MetadataImage,
  { plan, outcomes, context }: { plan: Plan; outcomes: readonly AppendOutcome[]; context: RequestContext }
): ProduceResponseInput {
  const hinting = context.apiVersion >= HINTS_VERSION
  const hints = hinting ? outcomes.map(({ leaderHint }) => leaderHint) : []
  return {
    responses: plan.topics.map(({ name, topicId, targets }) => ({
      name,
      topicId,
      partitionResponses: targets.map((place) => partitionResponse(place, outcomes[place.entry], context.apiVersion))
    })),
    nodeEndpoints: hintedEndpoints(image, hints, context.connection.listener)
  }
}

function partitionResponse(
  { index, fault }: Target,
  outcome: AppendOutcome | undefined,
  version: number
): PartitionProduceResponseInput {
  const hinting = version >= HINTS_VERSION
  if (fault !== undefined || outcome === undefined) {
    return { index, ...(fault ?? faultOf(ErrorCode.UNKNOWN_SERVER_ERROR)), baseOffset: -1, recordErrors: [] }
  }
  const { baseOffset, logAppendTimeMs, logStartOffset, leaderHint } = outcome
  const errorCode = abortableCode(outcome.errorCode, version >= ABORTABLE_VERSION)
  return {
    index,
    errorCode,
    baseOffset,
    logAppendTimeMs,
    logStartOffset,
    recordErrors: (outcome.recordErrors ?? NO_ERRORS).map(({ batchIndex, message }) => ({
      batchIndex,
      batchIndexErrorMessage: message
    })),
    errorMessage: errorCode === ErrorCode.NONE ? null : (outcome.errorMessage ?? errorInfo(errorCode).message),
    currentLeader: hinting ? leaderHint : undefined
  }
}

/** With acks=0 the only way to report a failure to the producer is to close its connection. */
function finishUnacknowledged({ topics }: Plan, outcomes: readonly AppendOutcome[]): undefined {
  for (const { name, targets } of topics) {
    for (const { index, fault, entry, topicName = name } of targets) {
      const code = fault?.errorCode ?? outcomes[entry]?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR
      if (code === ErrorCode.NONE) continue
      throw new CloseConnection(`produced with acks=0 to ${topicName}-${index}: ${errorInfo(code).name}`)
    }
  }
}
