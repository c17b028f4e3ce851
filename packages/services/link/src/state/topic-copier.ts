import { chunksOf, TopicId, ZERO_TOPIC_ID } from '@gregor/base'
import { KafkaError, responseText } from '@gregor/client'
import { ConfigResourceType } from '@gregor/config'
import {
  isCopiedConfig,
  isOrphan,
  isReadOnly,
  type Link,
  type MirrorTransition,
  type TopicImage
} from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { DescribeConfigsApi, type DescribeConfigsResult } from '@gregor/protocol/messages/describe-configs'
import type { MetadataResponseTopic } from '@gregor/protocol/messages/metadata'
import type { LinkPorts } from '../ports.ts'
import { leaderEpochsOf } from './offsets/source-ends.ts'
import { sourceProblem } from '../source.ts'
import { compareConfigs } from '../verify/compare-configs.ts'
import { readBrokerSettings } from './local-config.ts'
import { schemasTopic, selectTopics, topicMatcher } from './select-topics.ts'
import { fewestReplicas, TopicSettings } from './settings/topic-settings.ts'
import {
  type Comparison,
  forEachConcurrently,
  locally,
  localProblem,
  type MirrorTopic,
  mirrorTopics,
  type Problem,
  ProblemError,
  type Round,
  type Task
} from './task.ts'
import { configConverter, type MirrorConfigs } from './topic-configs.ts'
import { removeUnusedSchemasTopic } from './unused-schemas-topic.ts'
import { askAllBrokers, presenceOf, vanishedProblem } from './vanished-topics.ts'

type SourceTopic = MetadataResponseTopic & { readonly name: string }

/**
 * A topic's config description takes about 2 KB, so at most this many mirrors have their configs compared in any two
 * rounds.
 */
const CONFIGS_PER_REQUEST = 500
/** A topic must be gone for this long before its mirror stops. */
const CONFIRMATION_MS = 1500
const MAKE_ROOM = "Save the records that you need, and delete the topic here. The link then copies the source's topic."
/** While the source's configs are unknown, this cluster's defaults must not remove any records. */
const keepingConfigs = { 'cleanup.policy': 'delete', 'retention.ms': '-1', 'retention.bytes': '-1' }

/** Creates a mirror for each of the source's topics, and keeps its partition count and configs up to date. */
export class TopicCopier implements Task {
  readonly intervalMs = 1000
  readonly #ports: LinkPorts
  /** The outcome of the last attempt to create or update each mirror, by topic name. */
  readonly #problems = new Map<string, Problem & { readonly isRejection?: boolean }>()
  /** The source's topics that have no mirror, with the reason. */
  #uncopied: readonly Problem[] = []
  #goneSinceMs = new Map<TopicId, number>()
  #rotation = 0
  readonly #settings: TopicSettings

  constructor(ports: LinkPorts) {
    this.#ports = ports
    this.#settings = new TopicSettings(ports)
  }

  compare = (comparison: Comparison): Promise<Problem[]> => compareConfigs(this.#ports, comparison)

  isNeeded = (link: Link): boolean => link.state === 'running'

  /** Whether this cluster has refused to create or update the topic's mirror. A timeout does not count. */
  isRejected = (topic: string): boolean => this.#problems.get(topic)?.isRejection === true

  differences(link: Link): Problem[] {
    const recreated = [...mirrorTopics(this.#ports.image, link.name)].flatMap(([topic, { mirror }]) =>
      mirror.problem?.code === 'source-topic-recreated' ? { ...mirror.problem, topic } : []
    )
    return [...recreated, ...this.#uncopied, ...this.#settings.differences()]
  }

  async run(round: Round): Promise<Problem[]> {
    const { link, source, finalTopics } = round
    const { topics } = await source.cluster.metadata(finalTopics === undefined ? null : [...finalTopics])
    const listed = new Map(topics.map((topic) => [topic.name, topic]))
    const mirrors = [...mirrorTopics(this.#ports.image, link.name).values()].filter(
      ({ mirror, topic }) => finalTopics?.has(topic.name) ?? mirror.state !== 'stopped'
    )
    const isPresent = (mirror: MirrorTopic): boolean => presenceOf(mirror, listed.get(mirror.topic.name)) === 'present'
    const missing = mirrors.filter((mirror) => !isPresent(mirror))
    const current = mirrors
      .filter((found) => isPresent(found) && (finalTopics !== undefined || found.mirror.state !== 'paused'))
      .map(({ topic }) => listed.get(topic.name) as SourceTopic)
    if (finalTopics !== undefined) return this.#finish(round, current, missing)

    const selected = selectTopics(link, topics).filter(({ partitions }) => partitions.length > 0)
    const conflicts = await this.#conflicts(link, selected)
    const added = selected.filter(({ name }) => this.#ports.image.topicByName(name) === undefined)
    const known = new Set([...added, ...current].map(({ name }) => name))
    for (const name of this.#problems.keys()) if (!known.has(name)) this.#problems.delete(name)
    await this.#copy(round, [...added, ...this.#dueOf(current)])
    const failed = added.filter(({ name }) => this.#ports.image.topicByName(name) === undefined)
    this.#uncopied = [...conflicts, ...failed.flatMap(({ name }) => this.#problems.get(name) ?? [])]
    await this.#updateOrphans(link, listed)
    return [...conflicts, ...(await this.#stopVanished(round, missing)), ...this.#problems.values()]
  }

  async #finish(round: Round, current: readonly SourceTopic[], missing: readonly MirrorTopic[]): Promise<Problem[]> {
    if (missing.length > 0)
      throw new KafkaError(`topic ${missing[0]!.topic.name} is missing at the source, or is no longer the same topic`)
    await this.#copy(round, current)
    for (const { name } of current) {
      const problem = this.#problems.get(name)
      if (problem !== undefined) throw new ProblemError(problem)
    }
    return []
  }

  #dueOf(current: readonly SourceTopic[]): SourceTopic[] {
    const turns = 2 * Math.ceil(current.length / CONFIGS_PER_REQUEST)
    const turn = this.#rotation++ % turns
    return current.filter(
      ({ name, partitions }, index) =>
        index % turns === turn || partitions.length > (this.#ports.image.topicByName(name)?.partitions.length ?? 0)
    )
  }

  async #conflicts(link: Link, selected: readonly SourceTopic[]): Promise<Problem[]> {
    const { image } = this.#ports
    const problems: Problem[] = []
    for (const { name, topicId } of selected) {
      const local = image.topicByName(name)
      const mirror = local && image.mirrors.get(local.id)
      if (local === undefined) continue
      const hasIds = mirror?.hasSourceId === true && topicId !== ZERO_TOPIC_ID
      const isOwn = local.id !== topicId && !isReadOnly(mirror)
      // A former mirror is a conflict only if the source has since created another topic with its name.
      if (mirror?.link === link.name && !(isOwn && hasIds)) continue
      if (name === schemasTopic && isOwn && (await removeUnusedSchemasTopic(this.#ports, local))) continue
      problems.push({
        code: 'topic-exists',
        topic: name,
        message: isReadOnly(mirror)
          ? `Topic ${name} is not copied, because link ${mirror.link} already copies a topic with that name.`
          : `Topic ${name} is not copied, because this cluster already has ${name === schemasTopic ? 'schemas of its own' : 'a topic with that name'}.`,
        nextStep: isReadOnly(mirror)
          ? `To copy it with this link instead, pause link ${mirror.link}, run \`gregor link failover ${mirror.link} ${name} --yes\`, and delete the topic here.`
          : isOwn
            ? MAKE_ROOM
            : 'Both topics have the same origin. If the source took the topic over from this cluster, run `gregor link reverse`. Otherwise, save the records that you need, and delete the topic here.'
      })
    }
    return problems
  }

  async #copy({ link, source }: Round, topics: readonly SourceTopic[]): Promise<void> {
    if (topics.length === 0) return
    const brokerSettings = await readBrokerSettings(this.#ports)
    const convert = configConverter(link, brokerSettings)
    for (const chunk of chunksOf(topics, CONFIGS_PER_REQUEST)) {
      const resources = chunk.map(({ name }) => ({
        resourceType: ConfigResourceType.topic,
        resourceName: name,
        configurationKeys: null
      }))
      const { results } = await source.cluster.request(DescribeConfigsApi, { resources })
      const described = new Map(results.map((result) => [result.resourceName, result]))
      await forEachConcurrently(chunk, async (topic) => {
        if (source.stopping.aborted) return
        const result = described.get(topic.name)
        const converted = result?.errorCode === ErrorCode.NONE ? convert(result.configs) : undefined
        const replicas = fewestReplicas(topic.partitions.map(({ replicaNodes }) => replicaNodes))
        const found = converted && { ...converted, name: topic.name, replicas, configs: result!.configs }
        // A new retention may be refused until the local retention has followed it.
        const apply = async (): Promise<void> => {
          try {
            await this.#apply(link, topic, converted?.configs, result?.errorCode)
          } finally {
            if (found !== undefined) await this.#settings.copy(link, found, brokerSettings)
          }
        }
        const problem = await apply().then(
          () => (converted === undefined ? unreadConfigs(link, topic.name, result) : undefined),
          (error: unknown) => ({
            ...localProblem(`copy topic ${topic.name}`, error),
            ...(error instanceof KafkaError &&
              error.code === ErrorCode.INVALID_TOPIC_EXCEPTION && { nextStep: MAKE_ROOM }),
            ...(this.#isInBucket(topic) && stillInBucket(topic.name)),
            isRejection: error instanceof KafkaError && !error.retriable
          })
        )
        if (problem === undefined) this.#problems.delete(topic.name)
        else this.#problems.set(topic.name, { ...problem, topic: topic.name })
      })
    }
  }

  /**
   * Whether a deleted topic with the same id still has objects in tiered storage, which a new mirror would treat as its
   * own.
   */
  #isInBucket({ name, topicId }: SourceTopic): boolean {
    const { image } = this.#ports
    return image.topicByName(name) === undefined && image.leftovers.get(TopicId(topicId)) !== undefined
  }

  async #apply(
    link: Link,
    { name, topicId, partitions: sourcePartitions }: SourceTopic,
    configs: MirrorConfigs['configs'] | undefined,
    errorCode: number | undefined
  ): Promise<void> {
    const { image, change } = this.#ports
    const local = image.topicByName(name)
    const partitions = sourcePartitions.length
    if (local === undefined) {
      if (errorCode === undefined || errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return
      // The patterns may have been changed during this round.
      if (!topicMatcher(image.links.get(link.name) ?? link)(name)) return
      const sourceTopicId = topicId === ZERO_TOPIC_ID ? undefined : TopicId(topicId)
      const topic = {
        name,
        sourceTopicId,
        partitions,
        sourceEpochs: leaderEpochsOf(sourcePartitions),
        configs: configs ?? keepingConfigs
      }
      return change({ kind: 'add-mirror', link: link.name, topic })
    }
    const mirror = image.mirrors.get(local.id)
    if (!isReadOnly(mirror) || mirror.link !== link.name) return
    // Apply the two changes separately, so that a rejected config does not hold back new partitions.
    if (partitions > local.partitions.length) await change({ kind: 'update-mirror', topicId: local.id, partitions })
    if (configs !== undefined && !this.#hasConfigs(link, local, configs))
      await change({ kind: 'update-mirror', topicId: local.id, configs })
  }

  #hasConfigs(link: Link, { name }: TopicImage, configs: MirrorConfigs['configs']): boolean {
    const overrides = [...this.#ports.image.configOverrides(ConfigResourceType.topic, name)]
    const copied = overrides.filter(([key]) => isCopiedConfig(key, link))
    return copied.length === Object.keys(configs).length && copied.every(([key, value]) => configs[key] === value)
  }

  /** Notes when a deleted topic's name is taken or freed again. Resumes copying if the same topic was undeleted. */
  async #updateOrphans({ name: link }: Link, listed: ReadonlyMap<string | null, MetadataResponseTopic>): Promise<void> {
    const orphans = mirrorTopics(this.#ports.image, link, (mirror) => mirror.state === 'stopped' && isOrphan(mirror))
    const transitions = [...orphans].flatMap(([name, { mirror }]): MirrorTransition | [] => {
      const found = listed.get(name)
      const transition = { topicId: mirror.topicId, from: ['stopped'] } as const
      if (mirror.hasSourceId && found?.topicId === mirror.topicId) return { ...transition, state: 'copying' }
      const problem = vanishedProblem(link, name, found === undefined ? 'deleted' : 'recreated')
      return problem.code === mirror.problem?.code ? [] : { ...transition, state: 'stopped', problem }
    })
    if (transitions.length > 0)
      await locally(
        'update the mirrors of deleted topics',
        this.#ports.change({ kind: 'move-mirrors', link, transitions })
      )
  }

  /**
   * Stops the mirrors whose source topics are definitely gone. Returns a problem for each topic that is hidden by ACLs.
   */
  async #stopVanished({ link, source }: Round, missing: readonly MirrorTopic[]): Promise<Problem[]> {
    const { clock, change, logger } = this.#ports
    const presences = await askAllBrokers(source.cluster, missing)
    const earlier = this.#goneSinceMs
    this.#goneSinceMs = new Map()
    const problems: Problem[] = []
    await forEachConcurrently(missing, async ({ mirror, topic: { id: topicId, name } }) => {
      const presence = presences.get(topicId)
      if (presence === 'hidden') problems.push(topicError(link, name, ErrorCode.TOPIC_AUTHORIZATION_FAILED, 'see'))
      if ((presence !== 'deleted' && presence !== 'recreated') || mirror.state === 'closing') return
      const sinceMs = earlier.get(topicId) ?? clock.monotonicMs()
      this.#goneSinceMs.set(topicId, sinceMs)
      if (clock.monotonicMs() - sinceMs < CONFIRMATION_MS) return
      const problem = vanishedProblem(link.name, name, presence)
      const from = ['copying', 'paused', 'promoting', 'stopped'] as const
      const transitions = [{ topicId, from, state: 'stopped', problem } as const]
      await locally(`stop mirror ${name}`, change({ kind: 'move-mirrors', link: link.name, transitions }))
      logger.info({ link: link.name, topic: name, code: problem.code }, problem.message)
    })
    return problems
  }
}

function topicError(link: Link, topic: string, code: number, action: string): Problem {
  const error = new KafkaError(`The link cannot ${action} topic ${topic} at the source: ${responseText(code)}`, {
    code
  })
  return { ...sourceProblem(error, link), topic }
}

const stillInBucket = (topic: string): Omit<Problem, 'code'> => ({
  message: `Topic ${topic} is not copied, because this cluster's bucket still has the objects of its deleted copy.`,
  nextStep:
    'Copying starts 15 minutes after gregor.tier.undelete.ms has passed. Lower that config to start sooner. This also shortens the time during which other topics can be undeleted.'
})

const unreadConfigs = (link: Link, topic: string, result: DescribeConfigsResult | undefined): Problem =>
  topicError(link, topic, result?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR, 'read the configs of')
