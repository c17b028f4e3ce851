import { err, ok, type Result } from '@gregor/base'
import { ConfigResourceType, storedBatchBytesMax, resolveShareGroupConfig } from '@gregor/config'
import type { SharePartitionKey } from '@gregor/coordinator'
import { finalizedLevel, isCopiedQueue, type MetadataDelta, shareGroupsAreOff, shareVersion } from '@gregor/metadata'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import type { LedLog } from '@gregor/replication'
import type { Refusal } from './core/acknowledgements.ts'
import { nowOf } from './core/now.ts'
import type { GroupRules } from './core/rules.ts'
import { ShareMeters } from './metrics/share-meters.ts'
import type { SharePorts } from './ports.ts'
import { reportPartition } from './report-partition.ts'
import type { SharePartitionReport, ShareReports } from './reports.ts'
import { SharePartition } from './share-partition.ts'
import { nameOf } from './share-session.ts'
import { ShareSessions } from './share-sessions.ts'
import { WindowMemory } from './window-memory.ts'

/** The share.version level that introduces dead letters. */
const DEAD_LETTERS_LEVEL = 2

export const refusalWhileOff: Refusal = { errorCode: ErrorCode.UNSUPPORTED_VERSION, errorMessage: shareGroupsAreOff }

const copied: Refusal = {
  errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
  errorMessage: "The topic has become a mirror, and a link copies the group's state"
}

interface Group {
  readonly partitions: Map<string, SharePartition>
  /** Reset to undefined when the config changes. It stays undefined until the rules have been resolved again. */
  rules: GroupRules | undefined
}

/** The share partitions and share sessions of a broker. A share partition is loaded when a member first fetches it. */
export class SharePartitionManager implements ShareReports {
  readonly ports: SharePorts
  readonly sessions = new ShareSessions()
  readonly #groups = new Map<string, Group>()
  readonly #memory: WindowMemory
  readonly #meters: ShareMeters
  #isClosed = false

  constructor(ports: SharePorts) {
    this.ports = ports
    this.#memory = new WindowMemory(ports.windowsBytesMax)
    this.#meters = new ShareMeters(ports, this.sessions)
    ports.metadata.onDelta((delta) => this.#applied(delta))
  }

  get isOn(): boolean {
    return finalizedLevel(this.ports.metadata.image, shareVersion) > 0
  }

  rulesOf(groupId: string): GroupRules {
    const group = this.#groups.get(groupId)
    if (group === undefined) return this.#resolveRules(groupId)
    return (group.rules ??= this.#resolveRules(groupId))
  }

  find(key: SharePartitionKey): SharePartition | undefined {
    return this.#groups.get(key.groupId)?.partitions.get(nameOf(key))
  }

  isCopied({ groupId, topicId }: SharePartitionKey): boolean {
    return isCopiedQueue(this.ports.metadata.image, groupId, topicId)
  }

  /** Returns the partition's log if this broker is the leader. */
  findLog({ topicId, partition }: SharePartitionKey): Result<LedLog, Refusal> {
    const led = this.#isClosed ? err(ErrorCode.NOT_LEADER_OR_FOLLOWER) : this.ports.replicas.ledLog(topicId, partition)
    return led.ok ? led : err({ errorCode: led.error, errorMessage: errorInfo(led.error).message })
  }

  readonly open = (key: SharePartitionKey): Result<SharePartition, Refusal> => {
    const known = this.find(key)
    if (known !== undefined) return ok(known)
    const log = this.findLog(key)
    if (!log.ok) return log
    if (this.isCopied(key)) return err(copied)
    const { groupId } = key
    const { topic } = log.value
    const group = this.#groups.get(groupId) ?? { partitions: new Map(), rules: undefined }
    this.#groups.set(groupId, group)
    const meters = this.#meters.of(groupId, topic)
    const rules = (): GroupRules => (group.rules ??= this.#resolveRules(groupId))
    const onClosed = (closed: SharePartition): void => {
      group.partitions.delete(nameOf(key))
      if (group.partitions.size === 0) this.#groups.delete(groupId)
      this.#meters.remove(closed)
    }
    const partition = new SharePartition(
      { ports: this.ports, key, rules, meters, memory: this.#memory, onClosed },
      log.value
    )
    group.partitions.set(nameOf(key), partition)
    this.#meters.add(partition)
    return ok(partition)
  }

  report(key: SharePartitionKey, offset?: number): SharePartitionReport | undefined {
    const partition = this.find(key)
    return (
      partition && reportPartition(partition, { offset, rules: this.rulesOf(key.groupId), clock: this.ports.clock })
    )
  }

  close(): void {
    this.#isClosed = true
    this.#dropAll({ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, errorMessage: 'The broker is shutting down' })
  }

  #applied({ configs, partitions: changed }: MetadataDelta): void {
    if (this.#groups.size > 0) this.#reportGrowth(changed)
    if (configs.length === 0 || this.#groups.size + this.sessions.size === 0) return
    if (!this.isOn) return this.#dropAll(refusalWhileOff)
    for (const group of this.#groups.values()) {
      group.rules = undefined
      for (const partition of group.partitions.values()) if (this.isCopied(partition.key)) partition.close(copied)
    }
    // Wait until the logs have applied their new configs, so that scheduled records can be copied before a shorter
    // retention time causes them to be deleted.
    this.ports.scheduler.defer(() => {
      for (const { partitions } of this.#groups.values())
        for (const partition of partitions.values()) partition.advance(nowOf(this.ports.clock))
    })
  }

  /** Producers then send most keys to another partition, which no leader can order against the old one. */
  #reportGrowth(changed: MetadataDelta['partitions']): void {
    const grown = new Set(changed.flatMap(({ before, after }) => (before === undefined ? [after.topicId] : [])))
    for (const topicId of grown)
      for (const [group, { partitions }] of this.#groups) {
        const isReading = [...partitions.values()].some(({ key }) => key.topicId === topicId)
        if (!isReading || this.rulesOf(group).config['share.ordering'] !== 'key') continue
        this.ports.logger.warn(
          { group, topic: this.ports.metadata.image.topics.get(topicId)?.name },
          'A queue that is ordered by key has new partitions. New messages can overtake unfinished messages with the same key'
        )
      }
  }

  #dropAll(refusal: Refusal): void {
    for (const { partitions } of this.#groups.values())
      for (const partition of partitions.values()) partition.close(refusal)
    this.sessions.closeAll()
  }

  #resolveRules(groupId: string): GroupRules {
    const { image } = this.ports.metadata
    const settings = this.ports.settings()
    const overrides = image.configOverrides(ConfigResourceType.group, groupId)
    const config = resolveShareGroupConfig(overrides, settings)
    const deadLetterTopic = config['errors.deadletterqueue.topic.name']
    const hasDeadLetters = deadLetterTopic !== '' && finalizedLevel(image, shareVersion) >= DEAD_LETTERS_LEVEL
    return {
      config,
      hasIsolationLevel: overrides.has('share.isolation.level'),
      deadLetterTopic: hasDeadLetters ? deadLetterTopic : undefined,
      waitingRecordsMax: settings['group.share.partition.max.waiting.records'],
      batchBytesMax: storedBatchBytesMax(settings)
    }
  }
}
