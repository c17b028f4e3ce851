import { applyConfigs } from '@gregor/admin/configs'
import { shareOffsets, totalLag, withLagSeconds } from '@gregor/admin/groups'
import { groupBy } from '@gregor/base'
import {
  checked,
  type ClientContext,
  type Connection,
  endOffsets,
  type FetchPosition,
  KafkaError,
  retry
} from '@gregor/client'
import { HttpError, type HttpNode, topicConfigOf } from '@gregor/http'
import { finalizedLevel, gregorVersion, internalTopics, jobsTopic } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { DeleteGroupsApi } from '@gregor/protocol/messages/delete-groups'
import { DeleteTopicsApi } from '@gregor/protocol/messages/delete-topics'
import { InitProducerIdApi } from '@gregor/protocol/messages/init-producer-id'
import { OffsetFetchApi } from '@gregor/protocol/messages/offset-fetch'
import { UpdateFeaturesApi } from '@gregor/protocol/messages/update-features'
import { asBroker, InternalTopic } from '@gregor/runtime'
import { groupIdOf, stateTopicOf, transactionalIdsOf } from '../core/names.ts'
import type { StateSettings } from '../job-kind.ts'
import type { JobDefinition } from '../job.ts'

const clientId = 'job-runner'
const TIMEOUT_MS = 5000
/** This many partitions can be spread evenly over 1, 2, 3, 4, 6 or 12 brokers. */
const JOB_PARTITIONS = 12
const MIB = 1024 * 1024
/** The last version of OffsetFetch that identifies topics by name. */
const BY_NAME = { min: 9, max: 9 }

const configs = {
  'cleanup.policy': 'compact',
  'gregor.protected': 'true',
  'unclean.leader.election.enable': 'false',
  'compression.type': 'producer',
  // Small segments are compacted sooner, which keeps a restore short.
  'segment.bytes': String(8 * MIB),
  'max.message.bytes': String(8 * MIB)
}

/** With these configs, a replaced or deleted definition leaves the disk, and so do the passwords in it. */
const erasingConfigs = {
  'min.compaction.lag.ms': '0',
  'max.compaction.lag.ms': '60000',
  'file.delete.delay.ms': '0'
}

export const openJobsTopic = (node: HttpNode): InternalTopic =>
  new InternalTopic(node, {
    name: jobsTopic,
    partitions: JOB_PARTITIONS,
    configs: { ...configs, ...erasingConfigs },
    clientId
  })

export const openStateTopic = (node: HttpNode, job: Parameters<typeof stateTopicOf>[0]): InternalTopic =>
  new InternalTopic(node, { name: stateTopicOf(job), configs, clientId })

interface Lag {
  readonly total: number
  readonly ofTopics?: ReadonlyMap<string, number>
}

/** Manages the topics, groups and transactional ids of jobs, on behalf of the broker. */
export class JobResources {
  readonly #node: HttpNode

  constructor(node: HttpNode) {
    this.#node = node
  }

  createJobsTopic(): Promise<void> {
    return create(openJobsTopic(this.#node))
  }

  /** Shortens the delays of a jobs topic that 0.3.0 created, or that somebody has changed. */
  async limitErasingDelays(): Promise<void> {
    const present: Readonly<Record<string, unknown>> = topicConfigOf(this.#node, jobsTopic)
    const exceeded = Object.entries(erasingConfigs).filter(([key, most]) => Number(present[key]) > Number(most))
    if (exceeded.length === 0) return
    const change = { set: Object.fromEntries(exceeded), unset: [] }
    await asBroker(this.#node, (session) => applyConfigs(session, { kind: 'topic', name: jobsTopic }, change), {
      clientId
    })
  }

  /** A sink always has a state topic, because that is how group coordinators know that its group is in use. */
  async clearSinkState(job: JobDefinition): Promise<void> {
    await this.deleteTopic(stateTopicOf(job))
    await create(openStateTopic(this.#node, job))
  }

  async createStateTopic(job: Pick<JobDefinition, 'name' | 'id' | 'connector'>, least?: StateSettings): Promise<void> {
    const definition = { name: stateTopicOf(job), configs: { ...least?.configs, ...configs }, clientId }
    const topic = new InternalTopic(this.#node, { ...definition, replicasMin: least?.replicas })
    if (!topic.exists) await create(topic)
  }

  raiseLevel(level: number, subject: string): Promise<void> {
    const featureUpdates = [{ feature: gregorVersion.name, maxVersionLevel: level, allowDowngrade: false }]
    const request = { timeoutMs: TIMEOUT_MS, featureUpdates, validateOnly: false }
    return this.#retry(async ({ cluster }) => {
      if (finalizedLevel(this.#node.metadata.image, gregorVersion) >= level) return
      const { errorCode, errorMessage } = await cluster.request(UpdateFeaturesApi, request, { min: 1 })
      if (errorCode === ErrorCode.INVALID_UPDATE_VERSION)
        throw new HttpError(409, `${subject} needs ${gregorVersion.name} ${level} on all nodes. ${errorMessage}.`)
      checked(errorCode, gregorVersion.name, errorMessage)
    })
  }

  /** Aborts the job's open transactions, and makes further ones fail, even if a process still runs on another broker. */
  async fence(job: JobDefinition, firstTask = 0): Promise<void> {
    if (!this.#exists(internalTopics.transactionState)) return
    for (const transactionalId of transactionalIdsOf(job).slice(firstTask)) {
      await this.#retry(async ({ cluster }) => {
        const coordinator = await cluster.transactionCoordinator(transactionalId)
        const request = { transactionalId, transactionTimeoutMs: TIMEOUT_MS, producerId: -1, producerEpoch: -1 }
        const { errorCode } = await coordinator.request(InitProducerIdApi, request)
        checked(errorCode, `transactional id ${transactionalId}`)
      })
    }
  }

  /**
   * Deletes a job's state topic and group, but keeps a connector's offsets: a source keeps its state topic, and a sink
   * keeps its group.
   */
  async remove(job: JobDefinition): Promise<void> {
    if (job.connector?.type !== 'source') await this.deleteTopic(stateTopicOf(job))
    if (job.connector === undefined) await this.deleteGroup(groupIdOf(job))
  }

  async deleteGroup(group: string): Promise<void> {
    if (!this.#exists(internalTopics.consumerOffsets)) return
    await this.#retry(async ({ cluster, pause }) => {
      const coordinator = await cluster.coordinator(group, pause)
      const { errorCode } = (await coordinator.request(DeleteGroupsApi, { groupsNames: [group] })).results[0]!
      if (errorCode !== ErrorCode.GROUP_ID_NOT_FOUND) checked(errorCode, `group ${group}`)
    })
  }

  deleteTopic(name: string): Promise<void> {
    return this.#retry(async ({ cluster }) => {
      const request = { topicNames: [name], timeoutMs: TIMEOUT_MS }
      const { errorCode, errorMessage } = (await cluster.request(DeleteTopicsApi, request, { max: 5 })).responses[0]!
      const kept: number[] = [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ErrorCode.TOPIC_DELETION_DISABLED]
      if (!kept.includes(errorCode)) checked(errorCode, `topic ${name}`, errorMessage)
    })
  }

  /** Returns null if the job has not committed any offsets, or if they cannot be read now. */
  async lagOf(job: JobDefinition): Promise<Lag | null> {
    if (job.connector?.type === 'source' || !this.#exists(internalTopics.consumerOffsets)) return null
    const groupId = groupIdOf(job)
    const measure = async (context: ClientContext): Promise<Lag | null> => {
      const { cluster, pause } = context
      const coordinator = await cluster.coordinator(groupId, pause)
      const request = { groups: [{ groupId, topics: null }], requireStable: false }
      const committed = (await coordinator.request(OffsetFetchApi, request, BY_NAME)).groups[0]!.topics.flatMap(
        ({ name, partitions }) =>
          partitions.map((of) => ({ topic: name, partition: of.partitionIndex, offset: of.committedOffset }))
      ).filter(({ offset }) => offset >= 0)
      if (committed.length === 0) return job.connector === undefined ? null : shareLagOf(coordinator, groupId)
      if (job.connector === undefined) committed.push(...this.#unread(committed))
      const ends = await endOffsets(cluster, committed, { readCommitted: true })
      const lags = committed.map(({ offset, ...place }, index) => {
        const end = ends[index]!.offset
        const offsets = { committedOffset: offset, endOffset: end, stableOffset: end }
        return { ...place, ...offsets, lag: Math.max(0, end - offset), lagSeconds: null }
      })
      // Reading the oldest unread record shows whether only transaction markers remain.
      const exact = (await withLagSeconds(context, [lags])).flat()
      const ofTopics = Array.from(
        groupBy(exact, ({ topic }) => topic),
        ([topic, own]) => [topic, totalLag(own)] as const
      )
      return { total: totalLag(exact), ofTopics: new Map(ofTopics) }
    }
    return this.#retry(measure, { retryTimeoutMs: 0 }).catch(() => null)
  }

  /** A job has no offsets for the partitions that were added while it was paused or failing. */
  #unread(committed: readonly FetchPosition[]): FetchPosition[] {
    return [...groupBy(committed, ({ topic }) => topic)].flatMap(([topic, own]) => {
      const known = new Set(own.map(({ partition }) => partition))
      const partitions = [...(this.#node.metadata.image.topicByName(topic)?.partitions.keys() ?? [])]
      return partitions.flatMap((partition) => (known.has(partition) ? [] : { topic, partition, offset: 0 }))
    })
  }

  hasState(job: JobDefinition): boolean {
    return this.#exists(stateTopicOf(job))
  }

  #exists(topic: string): boolean {
    return this.#node.metadata.image.topicByName(topic) !== undefined
  }

  #retry<Value>(
    attempt: (session: ClientContext) => Promise<Value>,
    retrying: Pick<ClientContext, 'retryTimeoutMs'> = {}
  ): Promise<Value> {
    const { stopping } = this.#node
    const work = (session: ClientContext) => retry({ ...session, ...retrying, stopping }, () => attempt(session))
    return asBroker(this.#node, work, { clientId })
  }
}

function create(topic: InternalTopic): Promise<void> {
  return topic.create().catch((error: unknown) => {
    const isRefused = error instanceof KafkaError && error.code === ErrorCode.UNSUPPORTED_VERSION
    throw isRefused ? new HttpError(409, `${error.message.replace(/\.$/, '')}.`) : error
  })
}

async function shareLagOf(coordinator: Connection, group: string): Promise<Lag | null> {
  const offsets = await shareOffsets(coordinator, group)
  const lags = offsets.flatMap(({ lag }) => lag ?? [])
  // A sum over some of the partitions would look like the whole lag.
  const isPartial = offsets.some(
    ({ startOffset, lag, errorCode }) => lag === null && (startOffset !== null || errorCode !== ErrorCode.NONE)
  )
  return lags.length === 0 || isPartial ? null : { total: lags.reduce((sum, lag) => sum + lag) }
}
