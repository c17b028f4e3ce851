import { asError, TimeSlicedQueue } from '@gregor/base'
import {
  CorruptLogError,
  IncompleteLogError,
  LogDirOfflineError,
  type LogConfig,
  type LogIdentity,
  type LogManager,
  type PartitionLog
} from '@gregor/log'
import { isUncheckedSinceRecovery, type PartitionImage } from '@gregor/metadata'
import { isRegistered, type ReplicationContext } from '../context.ts'
import type { HostedPartitions } from '../hosted-partitions.ts'
import type { LeaderStreams } from '../leader/leader-streams.ts'
import { mirrorPreparationOf } from '../mirror/prepare-leader.ts'
import { followsSourceRetention, readOnlyMirrorOf, withoutRetention } from '../mirror/read-only.ts'
import { rewriteAsLeader } from '../mirror/rewrite.ts'
import { lastTermEpoch } from '../mirror/terms.ts'
import { type FollowerPosition, Partition, type PartitionHost, type PartitionPorts } from '../partition.ts'
import { DamagedReplicas } from './damaged-replicas.ts'
import { IncompleteReplicas } from './incomplete-replicas.ts'
import { Resignation } from './resignation.ts'
import { restartOf } from './restored-logs.ts'
import { TieredLeaders } from './tiered-leaders.ts'

export interface PartitionLifecyclePorts extends Omit<PartitionPorts, 'host'> {
  readonly partitions: HostedPartitions
  readonly logs: LogManager
  readonly topicSettings: (topic: string) => LogConfig
  readonly leaderStreams: LeaderStreams
  /** Called when every log is open and every partition has taken its assigned role. */
  readonly onSettled: () => void
}

/**
 * Opens and deletes partition logs, and makes each partition a leader or a follower according to the metadata. A
 * partition gives up its old role immediately, so that a fenced leader stops in the same event-loop iteration (P14).
 * The new role starts once the log is no longer busy.
 */
export class PartitionLifecycle implements PartitionHost {
  readonly #ports: PartitionLifecyclePorts
  readonly #context: ReplicationContext
  readonly #partitionPorts: PartitionPorts
  readonly #damaged: DamagedReplicas
  readonly #incomplete: IncompleteReplicas
  readonly #tieredLeaders: TieredLeaders
  /** Partitions that have given up their old role (leader or follower) and are waiting for the new one. */
  readonly #next: TimeSlicedQueue<Partition>
  /** The deletions in progress, by partition name. A new partition with the same name must wait for the deletion. */
  readonly #deleting = new Map<string, Promise<void>>()
  readonly #openings = new Set<Partition>()
  #closed = false

  constructor(ports: PartitionLifecyclePorts) {
    const { context, alterPartition, logs } = ports
    this.#ports = ports
    this.#context = context
    this.#partitionPorts = { ...ports, host: this }
    this.#next = new TimeSlicedQueue(
      context,
      (partition) => this.#takeRole(partition),
      () => this.#maybeSettled()
    )
    const onWithdrawn = (partition: Partition): void => this.#onWithdrawn(partition)
    this.#damaged = new DamagedReplicas({ context, alterPartition, logs, onWithdrawn })
    const onReleased = (partition: Partition): void => this.#leaveOffline(partition)
    this.#incomplete = new IncompleteReplicas({ context, alterPartition, onReleased })
    this.#tieredLeaders = new TieredLeaders({ context, logs, onResponse: (partition) => this.settle(partition) })
  }

  /** Whether every log is open and every partition has taken its assigned role. */
  get settled(): boolean {
    return this.#openings.size === 0 && this.#next.idle
  }

  /** Applies the metadata of a locally hosted partition. `isNew` matters only when a `Partition` is created. */
  host(metadata: PartitionImage, options: { readonly isNew: boolean }): void {
    const present = this.#ports.partitions.get(metadata.topicId, metadata.partition)
    if (present !== undefined) present.metadata = metadata
    const partition = present ?? this.#create(metadata, options)
    this.#tieredLeaders.metadataChanged(partition)
    this.#damaged.metadataChanged(partition)
    this.settle(partition)
  }

  /** Deletes the log of a partition that no longer has a replica on this broker. */
  remove(partition: Partition): void {
    const { partitions } = this.#ports
    const { logger, meters } = this.#context
    const { name, topicId, index, identity } = partition
    // Debug level is enough, because the active controller logs topic deletions for operators.
    logger.debug({ partition: name, topicId }, 'Removing a replica')
    partition.removed = true
    partitions.remove(partition)
    this.#damaged.forget(partition)
    this.#incomplete.forget(partition)
    this.#tieredLeaders.cancel(partition)
    partition.leaveRole()
    this.#noteDeletion(name, this.#delete(partition))
    meters.removePartition(identity.topic, index)
    if (!partitions.hasTopic(topicId)) meters.removeTopic(identity.topic)
  }

  /** Removes the log of a partition that moved to other brokers while this broker was down. */
  removeMoved({ topic, partition, topicId }: LogIdentity): void {
    if (this.#mayHaveLostRecords({ topicId, partition })) return this.setAsideForgotten({ topic, partition, topicId })
    const name = `${topic}-${partition}`
    this.#context.logger.info({ partition: name }, 'Removing a replica that has moved to another broker')
    this.#noteDeletion(name, this.#deleteLog({ name, topicId, partition }))
  }

  /** Renames the directory of a log that is no longer assigned to this broker, but may have the only copy of records. */
  setAsideForgotten({ topic, partition, topicId }: LogIdentity): void {
    const name = `${topic}-${partition}`
    this.#noteDeletion(name, this.#setAsideForgotten({ name, topicId, partition }))
  }

  /** Removes the empty directory of a partition that was moved away while this broker was down. */
  removeUnwritten(name: string): void {
    const removal = this.#ports.logs.removeUnwritten(name).catch((error: unknown) => {
      this.#context.logger.warn({ partition: name, error }, 'Cannot remove the empty directory of a partition')
    })
    this.#noteDeletion(name, removal)
  }

  reconfigure(partition: Partition): void {
    partition.reconfigure(this.#settingsOf(partition.identity))
  }

  /** Updates the partition after a link has changed. Returns true if the partition has become read-only or writable. */
  applyLinks(partition: Partition): boolean {
    const wasMirror = partition.mirror !== undefined
    partition.mirror = readOnlyMirrorOf(this.#context.image, partition.topicId)
    const isMirror = partition.mirror !== undefined
    if ((wasMirror || isMirror) && this.#settingsOf(partition.identity) !== partition.settings)
      this.reconfigure(partition)
    return wasMirror !== isMirror
  }

  /** Prepares the log of a leader whose topic has become read-only or writable in the middle of a leader epoch. */
  changeSides(partition: Partition): void {
    if (partition.leader === undefined || partition.isRewriting) return
    const preparation = mirrorPreparationOf(this.#context, partition) ?? (async () => {})
    rewriteAsLeader(this.#context, partition, preparation).catch((error: unknown) =>
      this.logFailed(partition, asError(error))
    )
  }

  #settingsOf({ topic, topicId }: LogIdentity): LogConfig {
    const settings = this.#ports.topicSettings(topic)
    return followsSourceRetention(this.#context.image, topicId) ? withoutRetention(settings) : settings
  }

  /** Begins applying the role and the ISR from the metadata to a partition. */
  settle(partition: Partition): void {
    if (partition.removed || this.#closed) return
    const change = partition.state.classify(partition.metadata)
    if (change === 'unchanged') return
    if (change === 'isr') return partition.updateAssignmentAndIsr()
    if (change === 'become leader' && this.#continuesLeading(partition)) {
      partition.continueLeading()
      return this.#ports.leaderStreams.roleChanged(partition)
    }
    partition.leaveRole()
    this.#next.add(partition)
  }

  /** Whether this broker stays the leader in the next epoch and can continue without interruption. */
  #continuesLeading(partition: Partition): boolean {
    const { leader, metadata, log, busy } = partition
    const isNext = leader?.leaderEpoch === metadata.leaderEpoch - 1 && busy === undefined && log?.failure === undefined
    return isNext && mirrorPreparationOf(this.#context, partition) === undefined
  }

  /** Asks the controller to remove an unusable replica from the ISR and to elect another leader. */
  logFailed(partition: Partition, failure: Error): void {
    if (partition.removed || this.#closed) return
    // A slow operation reports the failure again when it ends. Going offline in the new epoch would block the repair.
    if (this.#damaged.damageOf(partition) !== undefined) return
    const { state, metadata, leader } = partition
    if (state.role.kind === 'offline' && state.leaderEpoch >= metadata.leaderEpoch) return
    this.#takeOffline(partition, failure.message, levelOf(failure))
    if (failure instanceof CorruptLogError || failure instanceof LogDirOfflineError) {
      this.#damaged.add(partition, failure)
    } else this.#ports.alterPartition.submit(new Resignation(this.#context, partition, leader?.isr))
  }

  /** A metadata update may have changed the partition's role while the log was in use. */
  logFreed(partition: Partition): void {
    const opened = this.#openings.delete(partition)
    this.settle(partition)
    // Follow requests wait while the leader of a mirror removes records.
    if (partition.leader !== undefined) this.#ports.leaderStreams.roleChanged(partition)
    if (opened) this.#maybeSettled()
  }

  followerRejected(partition: Partition, position: FollowerPosition): void {
    this.#damaged.noteFollower(partition, position)
    this.#incomplete.noteFollower(partition, position)
  }

  takeRoleNow(partition: Partition): void {
    this.#next.runNow(partition)
  }

  /** Makes all replicas stop leading or following. Resolves when no log operation is in progress. */
  async close(): Promise<void> {
    this.#closed = true
    const { partitions } = this.#ports
    for (const partition of partitions.all()) {
      partition.leaveRole()
      this.#tieredLeaders.cancel(partition)
    }
    await Promise.allSettled([...partitions.all()].map(({ busy }) => busy ?? Promise.resolve()))
    await Promise.allSettled(this.#deleting.values())
  }

  #create(metadata: PartitionImage, { isNew }: { readonly isNew: boolean }): Partition {
    const { partitions } = this.#ports
    const { topicId, topic, partition: index } = metadata
    // Resolving the settings is the most expensive part here, and all partitions of a topic share them.
    const [sibling] = partitions.ofTopic(topicId)
    const identity = { topicId, topic, partition: index }
    const settings = sibling?.settings ?? this.#settingsOf(identity)
    const partition = new Partition(this.#partitionPorts, { identity, settings, metadata, isNew })
    partition.mirror = readOnlyMirrorOf(this.#context.image, topicId)
    partitions.add(partition)
    const deleting = this.#deleting.get(partition.name)
    if (deleting !== undefined) this.#prepare(partition, () => deleting)
    return partition
  }

  /** Runs some time after `settle`, so the metadata may have changed again. */
  #takeRole(partition: Partition): void {
    const { metadata, log, busy, removed } = partition
    const change = partition.state.classify(metadata)
    if (removed || this.#closed || busy !== undefined || change === 'unchanged') return
    const damage = this.#damaged.damageOf(partition)
    if (damage !== undefined) return this.#settleDamaged(partition, damage)
    if (log === undefined) return this.#open(partition)
    if (log.failure !== undefined) return this.logFailed(partition, log.failure)
    const restart = restartOf(this.#context.image, log)
    if (restart !== undefined) return this.#prepare(partition, restart)
    if (change === 'become leader') this.#lead(partition, log)
    else partition.becomeFollower()
    this.#ports.leaderStreams.roleChanged(partition)
  }

  #lead(partition: Partition, log: PartitionLog): void {
    // Until this process has registered, any leadership in the metadata belongs to an earlier process. (B1)
    if (!isRegistered(this.#context)) return
    const step = this.#tieredLeaders.nextStep(partition, log)
    if (step === 'wait') return
    if (step !== 'lead') return this.#prepare(partition, step)
    const { lastEpoch } = log
    const { leaderEpoch } = partition.metadata
    // A promotion appends abort markers before the leadership begins.
    if (lastEpoch < leaderEpoch || lastTermEpoch(log.mirror.history) === leaderEpoch) {
      const preparation = mirrorPreparationOf(this.#context, partition)
      if (preparation !== undefined) return this.#prepare(partition, preparation)
      partition.becomeLeader()
      return this.#tieredLeaders.beganLeading(partition, log)
    }
    const reason = `its log already has records of epoch ${lastEpoch}, so it must not lead in epoch ${leaderEpoch}`
    partition.becomeOffline(reason, 'error')
  }

  #takeOffline(partition: Partition, reason: string, level: 'warn' | 'error'): void {
    partition.becomeOffline(reason, level)
    this.#ports.leaderStreams.roleChanged(partition)
  }

  /** A damaged or lost replica restarts with an empty log, but only after its old log has been renamed or abandoned. */
  #settleDamaged(partition: Partition, damage: Error): void {
    if (!this.#damaged.mayStartEmpty(partition)) {
      this.#takeOffline(partition, damage.message, levelOf(damage))
      return this.#damaged.recheck(partition)
    }
    partition.log = undefined
    void partition.exclusively(async () => {
      try {
        await this.#damaged.setAside(partition)
      } catch (error) {
        const reason = `${damage.message} Its directory cannot be renamed: ${asError(error).message}`
        this.#takeOffline(partition, reason, 'error')
      }
    })
  }

  /** The metadata update that removes the replica from the ISR may have arrived before the controller's response. */
  #onWithdrawn(partition: Partition): void {
    if (!this.#damaged.mayStartEmpty(partition) || partition.busy !== undefined) return
    this.#leaveOffline(partition)
  }

  /** Lets an offline replica take its role without waiting for the next leader epoch. */
  #leaveOffline(partition: Partition): void {
    partition.leaveRole()
    this.settle(partition)
  }

  #open(partition: Partition): void {
    this.#prepare(partition, async () => {
      const { identity, settings, isNew } = partition
      const mustBeComplete = this.#incomplete.mustBeComplete(partition)
      const hasOtherReplicas = partition.metadata.replicas.length > 1
      try {
        partition.opened(await this.#ports.logs.open(identity, settings, { isNew, mustBeComplete, hasOtherReplicas }))
        this.#incomplete.forget(partition)
      } catch (error) {
        if (!(error instanceof IncompleteLogError)) throw error
        // If the replica was withdrawn during this attempt, `logFreed` starts the next one.
        if (partition.removed || !this.#incomplete.mustBeComplete(partition)) return
        this.#takeOffline(partition, error.message, 'warn')
        this.#incomplete.add(partition, error)
      }
    })
  }

  /** Prepares the log by running `work` before the partition becomes a leader or a follower. */
  #prepare(partition: Partition, work: () => Promise<void>): void {
    this.#openings.add(partition)
    void partition.exclusively(async () => {
      try {
        await work()
      } catch (error) {
        this.logFailed(partition, asError(error))
      }
    })
  }

  #noteDeletion(name: string, deletion: Promise<void>): void {
    const deleting = deletion.finally(() => {
      if (this.#deleting.get(name) === deleting) this.#deleting.delete(name)
    })
    this.#deleting.set(name, deleting)
  }

  #maybeSettled(): void {
    if (this.settled && !this.#closed) this.#ports.onSettled()
  }

  async #delete(partition: Partition): Promise<void> {
    const { name, topicId, index, busy } = partition
    const mayBeForgotten = this.#mayHaveLostRecords({ topicId, partition: index })
    await Promise.allSettled([busy ?? Promise.resolve()])
    const log = { name, topicId, partition: index }
    await (mayBeForgotten ? this.#setAsideForgotten(log) : this.#deleteLog(log))
  }

  /** Whether the cluster may have continued without some acknowledged records of a local log. */
  #mayHaveLostRecords(log: Omit<DeletedLog, 'name'>): boolean {
    const { image, self } = this.#context
    const unreconciled = image.unreconciled.get(log.topicId, log.partition) ?? []
    return isUncheckedSinceRecovery(image, self.brokerId) || unreconciled.includes(self.brokerId)
  }

  async #setAsideForgotten({ name, topicId, partition }: DeletedLog): Promise<void> {
    const { logger } = this.#context
    try {
      const directory = await this.#ports.logs.setAsideStray(topicId, partition)
      if (directory === undefined) return
      logger.warn(
        { partition: name, topicId, folder: directory },
        'After a quorum recovery or an unclean election, this partition is no longer assigned to this broker. Its log may have acknowledged records that the cluster lacks, so it was renamed instead of deleted. See docs/runbooks/stray-records.md'
      )
    } catch (error) {
      logger.error({ partition: name, topicId, error }, 'Cannot rename a log that is no longer assigned to this broker')
    }
  }

  async #deleteLog({ name, topicId, partition }: DeletedLog): Promise<void> {
    try {
      await this.#ports.logs.delete(topicId, partition)
    } catch (error) {
      this.#context.logger.error({ partition: name, topicId, error }, 'Cannot delete a log')
    }
  }
}

interface DeletedLog extends Pick<LogIdentity, 'topicId' | 'partition'> {
  readonly name: string
}

/** When a log dir fails, the failure is logged as an error. Each affected partition therefore logs only a warning. */
function levelOf(failure: Error): 'warn' | 'error' {
  return failure instanceof LogDirOfflineError ? 'warn' : 'error'
}
