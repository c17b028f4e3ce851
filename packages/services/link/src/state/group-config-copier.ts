import { chunksOf } from '@gregor/base'
import { checked, type Cluster, KafkaError } from '@gregor/client'
import { ConfigResourceType, defaultBrokerConfig } from '@gregor/config'
import { finalizedLevel, isReadOnly, type Link, shareVersion } from '@gregor/metadata'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import { IncrementalAlterConfigsApi } from '@gregor/protocol/messages/incremental-alter-configs'
import type { LinkPorts } from '../ports.ts'
import { changesOf, DEAD_LETTER_TOPIC, groupConfigConverter, type GroupOverrides } from './group-configs.ts'
import { readBrokerSettings } from './local-config.ts'
import { readOffsets } from './offsets/read-offsets.ts'
import { groupMatcher, topicMatcher } from './select-topics.ts'
import { readGroupConfigs } from './source-group-configs.ts'
import { locally, mirrorTopics, type Problem, type Round, someOf, type Task } from './task.ts'

const GROUPS_PER_REQUEST = 200
const PREFIX = 'errors.deadletterqueue.topic.name.prefix'
const Operation = { set: 0, delete: 1 } as const
/** Failures are reported only after this long. Shorter ones are normal, for example while a coordinator moves. */
const FAILURE_REPORTED_MS = 5000

/** Copies the configs of the groups that read the link's mirrors, or that have read nothing yet. */
export class GroupConfigCopier implements Task {
  readonly intervalMs = 2000
  readonly #ports: LinkPorts
  #differences: readonly Problem[] | undefined
  #failingSinceMs: number | undefined

  constructor(ports: LinkPorts) {
    this.#ports = ports
  }

  isNeeded = (link: Link): boolean => link.state === 'running' && link.groups.length > 0

  differences = (): readonly Problem[] => this.#differences ?? []

  async run(round: Round): Promise<Problem[]> {
    try {
      await this.#copy(round)
      this.#failingSinceMs = undefined
    } catch (error) {
      const nowMs = this.#ports.clock.monotonicMs()
      const isBrief = nowMs - (this.#failingSinceMs ??= nowMs) < FAILURE_REPORTED_MS
      const isMoving = error instanceof KafkaError && error.code !== undefined && error.retriable
      if (round.finalTopics !== undefined || this.#differences === undefined || !isBrief || !isMoving) throw error
    }
    return []
  }

  async #copy(round: Round): Promise<void> {
    const { link, source } = round
    const { image, local } = this.#ports
    const owned = new Set(link.configuredGroups)
    const isWanted = groupMatcher(link)
    const atSource = await readGroupConfigs(source, isWanted, [...owned])
    const settings = atSource.size === 0 ? new Map<string, string>() : await readBrokerSettings(this.#ports)
    const convert = groupConfigConverter(settings)
    const current = (group: string) => image.configOverrides(ConfigResourceType.group, group)
    const candidates = new Map<string, GroupOverrides | undefined>()
    for (const [group, { configs, type }] of atSource) {
      const wanted = configs && convert(configs, type)
      if (wanted === undefined || hasAny(wanted) || current(group).size > 0) candidates.set(group, wanted)
    }
    const there = await topicsByGroup(source.cluster, candidates)
    const here = await locally('read its groups', topicsByGroup(local.cluster, candidates))
    const mirrors = mirrorTopics(image, link.name)
    const isSelected = topicMatcher(link)
    const isFollowed = (topic: string): boolean =>
      mirrors.has(topic) || (image.topicByName(topic) === undefined && isSelected(topic))
    const isWritable = (name: string): boolean => {
      const topic = image.topicByName(name)
      return topic !== undefined && !isReadOnly(image.mirrors.get(topic.id))
    }
    const changes = new Map<string, GroupOverrides>()
    const configured = new Set<string>()
    const differences: Problem[] = []
    const differ = (group: string, difference: Problem): void => {
      const topics = there.get(group)?.filter(isFollowed) ?? []
      differences.push(topics.length === 1 ? { ...difference, topic: topics[0]! } : difference)
    }
    for (const [group, wanted] of candidates) {
      const follows = there.get(group)?.some(isFollowed)
      const isUsedHere = here.get(group)?.some(isWritable) ?? false
      // The group reads other topics than the link's, or it has moved to this cluster.
      if (follows === false || (follows === undefined && isUsedHere)) continue
      const changed = changesOf(wanted ?? new Map(), current(group))
      if (wanted === undefined) differ(group, unreadable(group))
      else if (changed.size > 0 && isUsedHere && !owned.has(group)) differ(group, inUse(group, changed))
      else if (changed.size > 0) changes.set(group, changed)
      // A group stays listed until its configs are gone, in case their removal fails.
      if (
        owned.has(group)
          ? wanted === undefined || hasAny(wanted) || changed.size > 0
          : wanted && hasAny(wanted) && !isUsedHere
      )
        configured.add(group)
      const deadLetters = await this.#deadLetterDifference(round, group, wanted?.get(DEAD_LETTER_TOPIC) ?? '', settings)
      if (deadLetters !== undefined) differ(group, deadLetters)
    }
    if (configured.size !== owned.size || [...configured].some((group) => !owned.has(group))) {
      const fields = { configuredGroups: [...configured].sort() }
      await locally('store the list of groups', this.#ports.change({ kind: 'update-link', name: link.name, fields }))
    }
    for (const [group, reason] of await locally('store the configs of groups', this.#write(link, changes)))
      differ(group, rejected(group, reason))
    this.#differences = differences
  }

  /** Returns the reasons for the configs that this cluster rejects. The group's other configs are still stored. */
  async #write({ name }: Link, changes: ReadonlyMap<string, GroupOverrides>): Promise<[string, string][]> {
    const rejections: [string, string][] = []
    for (const chunk of chunksOf([...changes], GROUPS_PER_REQUEST)) {
      // The link may have been failed over since the round began.
      if (this.#ports.image.links.get(name)?.state === 'ended') break
      for (const [group] of await this.#alter(chunk))
        for (const change of changes.get(group)!) rejections.push(...(await this.#alter([[group, new Map([change])]])))
    }
    return rejections
  }

  async #alter(changes: readonly (readonly [string, GroupOverrides])[]): Promise<[string, string][]> {
    const resources = changes.map(([resourceName, changed]) => ({
      resourceType: ConfigResourceType.group,
      resourceName,
      configs: Array.from(changed, ([name, value]) => ({
        name,
        value,
        configOperation: value === null ? Operation.delete : Operation.set
      }))
    }))
    const { responses } = await this.#ports.local.cluster.request(IncrementalAlterConfigsApi, {
      resources,
      validateOnly: false
    })
    return responses.flatMap(({ resourceName: group, errorCode, errorMessage }): [string, string][] => {
      if (errorCode === ErrorCode.NONE) return []
      if (errorInfo(errorCode).retriable) checked(errorCode, `group ${group}`, errorMessage)
      return [[group, errorMessage ?? errorInfo(errorCode).message]]
    })
  }

  async #deadLetterDifference(
    { link, source }: Round,
    group: string,
    name: string,
    settings: ReadonlyMap<string, string>
  ): Promise<Problem | undefined> {
    if (name === '') return undefined
    const { image } = this.#ports
    const topic = image.topicByName(name)
    const prefix = settings.get(PREFIX) ?? defaultBrokerConfig[PREFIX]
    const difference = (cause: string, nextStep: string): Problem => ({
      code: 'dead-letters-not-copied',
      message: `Group ${group} sends its dead letters to ${name}, but ${cause}.`,
      nextStep
    })
    // A topic that only this cluster has, as after a reversal, lacks none of the source's dead letters.
    const isAtSource = async (): Promise<boolean> =>
      (await source.cluster.metadata([name])).topics[0]?.errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
    if (
      topic === undefined
        ? !topicMatcher(link)(name)
        : image.mirrors.get(topic.id) === undefined && (await isAtSource())
    )
      return difference('the link does not copy that topic', `Add the topic with \`gregor link alter ${link.name}\`.`)
    if (!name.startsWith(prefix))
      return difference(
        `this cluster writes them only to topics that start with "${prefix}"`,
        `Set ${PREFIX} as at the source.`
      )
    if (finalizedLevel(image, shareVersion) < shareVersion.maxLevel)
      return difference('dead letters are disabled in this cluster', 'Run `gregor queue enable`.')
    return undefined
  }
}

const hasAny = (wanted: GroupOverrides): boolean => [...wanted.values()].some((value) => value !== null)

/** Returns the topics in which each of the groups has offsets. A group without offsets is left out. */
async function topicsByGroup(cluster: Cluster, names: ReadonlyMap<string, unknown>): Promise<Map<string, string[]>> {
  if (names.size === 0) return new Map()
  const query = { isGroupWanted: (group: string) => names.has(group), isTopicWanted: () => true, requiresStable: false }
  const { groups, failures } = await readOffsets(cluster, query)
  if (failures.length > 0) throw failures[0]!
  return new Map(Array.from(groups, ([group, { offsets }]) => [group, [...new Set(offsets.map(({ topic }) => topic))]]))
}

const code = 'group-config-not-copied'

const unreadable = (group: string): Problem => ({
  code,
  message: `The configs of group ${group} are not copied, because the link's user may not read them.`,
  nextStep: "Grant the link's user DescribeConfigs on the group at the source."
})

const inUse = (group: string, changed: GroupOverrides): Problem => ({
  code,
  message: `Group ${group} also reads topics of this cluster, so the link does not change its ${someOf([...changed.keys()])}.`,
  nextStep: 'Give the group the same configs in both clusters.'
})

const rejected = (group: string, reason: string): Problem => ({
  code,
  message: `A config of group ${group} is not copied: ${reason}`,
  nextStep: "Change the config at the source, or raise this cluster's limit."
})
