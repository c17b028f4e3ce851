import type { Random } from '@gregor/base'
import type { ClientWorld } from '../../../types.ts'
import { ClientProcess } from '../../client/client-process.ts'
import type { Delivery, QueueHistory, Verdict } from '../history.ts'
import { type GroupSettings, type QueueEnvironment, queueTopics } from '../settings.ts'
import type { Decision, Held } from './acknowledgements.ts'
import { Membership } from './membership.ts'
import { type FetchSettings, ShareSession } from './share-session.ts'

export interface WorkerOptions {
  readonly name: string
  readonly group: GroupSettings
  readonly histories: readonly QueueHistory[]
  readonly onStep: QueueEnvironment['onStep']
  /** An active worker is subject to faults, and releases or rejects some records. Other workers accept every record. */
  readonly activeMember: boolean
  readonly counts: WorkerCounts
  readonly onFinished: () => void
}

export const newWorkerCounts = () => ({ workerDeaths: 0, workerHangUps: 0, workerLeaves: 0 })
type WorkerCounts = ReturnType<typeof newWorkerCounts>

/** How often each fault occurs, per 100 non-empty responses. */
const WORKER_FAULTS = {
  dies: 2,
  hangsUp: 2,
  leaves: 2,
  neverAcknowledges: 3,
  stalls: 2,
  renews: 4,
  releasesForeignRecord: 8,
  keepsSome: 10
} as const
/** The percentage of requests that lose their connection while in flight. */
const CUTS_OF_100 = 1
const CUT_MS_MAX = 20
const WORK_MS_MAX = 60

/** One process in a share group. It has a session on every broker that leads one of the worker's partitions. */
export class Worker {
  readonly #process: ClientProcess
  readonly #options: WorkerOptions
  readonly #random: Random
  readonly #membership: Membership
  readonly #fetchSettings: FetchSettings
  readonly #serving = new Set<number>()
  #leaving = false

  constructor(world: ClientWorld, options: WorkerOptions) {
    this.#process = new ClientProcess(world, { name: options.name, topics: [queueTopics.jobs] })
    this.#options = options
    this.#random = world.random
    this.#membership = new Membership(this.#process, options.group.groupId, options.onStep)
    this.#fetchSettings = drawFetchSettings(world.random, options.activeMember)
  }

  start(): void {
    this.#process.live(() => this.#live())
  }

  kill(): void {
    if (!this.#process.alive) return
    this.#process.die()
    this.#options.onFinished()
  }

  leave(): void {
    this.#leaving = true
  }

  async #live(): Promise<void> {
    const process = this.#process
    await process.learnTopics()
    while (!this.#leaving) {
      const intervalMs = await this.#membership.heartbeat()
      const leaders = this.#membership.assigned.map((partition) => this.#leaderOf(partition))
      for (const nodeId of leaders) {
        if (nodeId >= 0 && !this.#serving.has(nodeId)) process.live(() => this.#serve(nodeId))
      }
      if (intervalMs === undefined || leaders.includes(-1)) await process.backOff()
      else await process.sleep(intervalMs)
    }
    while (this.#serving.size > 0) await process.pause()
    await this.#membership.leave()
    this.#options.counts.workerLeaves++
    this.kill()
  }

  async #serve(nodeId: number): Promise<void> {
    const { histories, onStep } = this.#options
    const options = { nodeId, member: this.#membership, fetchSettings: this.#fetchSettings, histories, onStep }
    const session = new ShareSession(this.#process, options)
    const held = new Map<string, Held>()
    let decisions: Decision[] = []
    this.#serving.add(nodeId)
    for (let wanted; !session.isBroken && (wanted = this.#partitionsAt(nodeId)).length > 0;) {
      this.#maybeCut()
      const got = await session.fetch(wanted, decisions.splice(0))
      // A redelivered record replaces its earlier delivery, whose lock has expired.
      for (const one of got) held.set(`${one.partition} ${one.delivery.offset}`, one)
      if (held.size > 0 && !session.isBroken) decisions = await this.#work(session, held)
      if (decisions.length > 0 && !session.isBroken && this.#random.int(2) === 0) {
        this.#maybeCut()
        await session.acknowledge(decisions.splice(0))
      }
      if (session.hasErrors) await this.#process.backOff()
    }
    await (session.isBroken ? this.#process.backOff() : session.close(decisions))
    this.#serving.delete(nodeId)
  }

  /** Processes the records in `held`, removing each one as soon as the worker chooses its outcome or abandons it. */
  async #work(session: ShareSession, held: Map<string, Held>): Promise<Decision[]> {
    const { activeMember, group, counts } = this.#options
    const fault = activeMember ? this.#drawFault() : undefined
    if (activeMember) await this.#process.sleep(1 + this.#random.int(WORK_MS_MAX))
    if (fault === 'dies') {
      counts.workerDeaths++
      this.kill()
      // This never resolves if the process has died.
      await this.#process.sleep(1)
    }
    if (fault === 'hangsUp') this.#disconnect()
    if (fault === 'leaves') this.leave()
    if (fault === 'neverAcknowledges') held.clear()
    if (fault === 'stalls') await this.#process.sleep(group.lockMs * 1.2)
    if (fault === 'releasesForeignRecord') await this.#releaseForeignRecord(session, [...held.values()][0]!.partition)
    if (fault === 'renews' && this.#fetchSettings.version >= 2) await this.#workLong(session, [...held.values()])
    const decisions: Decision[] = []
    for (const [name, one] of held) {
      if (fault === 'keepsSome' && this.#random.int(2) === 0) continue
      held.delete(name)
      decisions.push({ ...one, verdict: this.#decide(one.delivery) })
    }
    return decisions
  }

  /**
   * Tries to release a record that was delivered only to other workers. This must have no effect, so it is not added to
   * the history.
   */
  async #releaseForeignRecord(session: ShareSession, partition: number): Promise<void> {
    const { name, histories } = this.#options
    const { deliveries } = histories[partition]!.round
    const own = new Set(deliveries.filter(({ fetch }) => fetch.worker === name).map(({ offset }) => offset))
    const other = deliveries.findLast(
      ({ offset, acknowledgements }) => !own.has(offset) && acknowledgements.length === 0
    )
    if (other === undefined) return
    await session.acknowledge([{ partition, delivery: { ...other, acknowledgements: [] }, verdict: 'release' }])
  }

  /** Spends longer than the lock duration processing the records. */
  async #workLong(session: ShareSession, held: readonly Held[]): Promise<void> {
    const { lockMs } = this.#options.group
    const renewals = held.map((one): Decision => ({ ...one, verdict: 'renew' }))
    await this.#process.sleep(lockMs * 0.6)
    await (this.#random.int(2) === 0 ? session.acknowledge(renewals) : session.fetch([], renewals))
    if (!session.isBroken) await this.#process.sleep(lockMs * 0.6)
  }

  #decide({ offset, record }: Delivery): Verdict {
    if (record === undefined) return 'release'
    if (!this.#options.activeMember) return 'accept'
    // These are poison records. No worker can process them.
    if (offset % 13 === 5) return 'release'
    const outcome = this.#random.int(100)
    return outcome < 8 ? 'reject' : outcome < 22 ? 'release' : 'accept'
  }

  #drawFault(): keyof typeof WORKER_FAULTS | undefined {
    let left = this.#random.int(100)
    return (Object.keys(WORKER_FAULTS) as (keyof typeof WORKER_FAULTS)[]).find(
      (fault) => (left -= WORKER_FAULTS[fault]) < 0
    )
  }

  #maybeCut(): void {
    if (!this.#options.activeMember || this.#random.int(100) >= CUTS_OF_100) return
    this.#process.world.scheduler.after(1 + this.#random.int(CUT_MS_MAX), () => this.#disconnect())
  }

  #disconnect(): void {
    this.#options.counts.workerHangUps++
    this.#process.client.close()
  }

  #partitionsAt(nodeId: number): number[] {
    return this.#leaving ? [] : this.#membership.assigned.filter((partition) => this.#leaderOf(partition) === nodeId)
  }

  #leaderOf(partition: number): number {
    return this.#process.client.view.leadership(queueTopics.jobs, partition)?.leaderId ?? -1
  }
}

function drawFetchSettings(random: Random, activeMember: boolean): FetchSettings {
  if (!activeMember) return { version: 2, exact: false, maxRecords: 500, maxBytes: 1 << 20, maxWaitMs: 500 }
  const version = random.int(3) === 0 ? 1 : 2
  return {
    version,
    exact: version >= 2 && random.int(2) === 0,
    maxRecords: [1, 3, 10, 500][random.int(4)]!,
    maxBytes: random.int(4) === 0 ? 200 : 1 << 20,
    maxWaitMs: 100 + random.int(400)
  }
}
