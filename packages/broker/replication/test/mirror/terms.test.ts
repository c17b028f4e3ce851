import { BrokerId, Offset } from '@gregor/base'
import type { PartitionLog } from '@gregor/log'
import { isReadOnly, type MirrorState, type PromotionPoint } from '@gregor/metadata'
import { expect, test } from '@jest/globals'
import { AMBIGUOUS_END, batchesFrom, moveMirror, sourceBatch, startMirror } from '../support/mirrors.ts'
import { p0, type SimCluster, topic, topicId } from '../support/sim-cluster.ts'

const BROKERS = [1, 2, 3]
const SEEDS = Number(process.env['MIRROR_SEEDS'] ?? 3)

/** Drives a mirror through random changes. Every batch is unique, even though the source's epoch rarely changes. */
class Story {
  readonly #cluster: SimCluster
  #sourceEpoch = 0
  readonly #removes: boolean
  #count = 0
  #pending: (() => void) | undefined

  constructor(cluster: SimCluster, removes: boolean) {
    this.#cluster = cluster
    this.#removes = removes
  }

  async step(): Promise<void> {
    const cluster = this.#cluster
    const { random, controller } = cluster
    const id = 1 + random.int(3)
    const roll = random.int(20)
    const pending = this.#pending
    this.#pending = undefined
    if (pending !== undefined) pending()
    else if (roll < 10) this.#write()
    else if (roll < 13) this.#remove()
    else if (roll < 14) this.#changeSides()
    else if (roll < 15) controller.moveLeader(topicId, 0, BrokerId(id))
    else if (roll < 16) for (const link of cluster.liveLinks()) link.end('broken')
    else if (!cluster.node(id).alive) await cluster.boot(id)
    else if (roll < 18) await cluster.kill(id)
    // The next step may begin at any point while this step's work is still in progress.
    if (random.int(2) === 0) return cluster.advance(random.int(100))
    for (let turns = random.int(8); turns > 0; turns--) {
      cluster.heldOperations.shift()?.()
      for (const node of cluster.nodes.values()) if (random.int(2) === 0) cluster.deliverMetadata(node)
      if (cluster.time.deferred.length > 0) cluster.time.runDeferred(0)
      for (const link of cluster.liveLinks()) link[random.int(2) === 0 ? 'deliverToLeader' : 'deliverToFollower']()
      await cluster.pump()
    }
  }

  get #log() {
    const node = this.#cluster.nodes.get(this.#cluster.image.leader)
    const found = node?.alive === true ? node.manager.mirrorLog(topicId, p0) : undefined
    return found?.ok === true ? found.value : undefined
  }

  #write(): void {
    const cluster = this.#cluster
    const { random, image } = cluster
    const log = this.#log
    const value = `v${this.#count++}`
    const batch = { producerId: AMBIGUOUS_END - 2 + random.int(4), producerEpoch: 0, baseSequence: 0 }
    if (log === undefined) {
      if (cluster.nodes.get(image.leader)?.alive === true) cluster.append(image.leader, [value], { batch })
    } else if (log.needsNewEpoch) this.#raiseEpoch()
    else {
      if (random.int(10) === 0) this.#sourceEpoch++
      const gap = random.int(30) === 0 ? 2 ** 32 : random.int(3)
      const options = { ...batch, transactional: random.int(4) === 0 }
      log.append(sourceBatch(log.logEndOffset + gap, this.#sourceEpoch, `${value} ${value}`, options))
    }
  }

  #remove(): void {
    const { random } = this.#cluster
    const log = this.#log
    if (log === undefined || !this.#removes) return
    const offset = Offset(Math.max(0, log.logEndOffset + 2 - random.int(12)))
    void (random.int(3) === 0 ? log.setLogStart(offset) : log.cut(offset))
  }

  #raiseEpoch(): void {
    if (this.#isMirror) moveMirror(this.#cluster, 'copying', { addedEpochs: 1 })
  }

  get #isMirror(): boolean {
    return isReadOnly(this.#cluster.controller.store.mirrors.get(topicId))
  }

  #changeSides(): void {
    const cluster = this.#cluster
    const log = this.#log
    if (!this.#isMirror) {
      this.#sourceEpoch = cluster.image.leaderEpoch + 1
      this.#move('copying')
    } else if (log !== undefined) {
      const point = { offset: log.logEndOffset + cluster.random.int(2), sourceEpoch: this.#sourceEpoch }
      this.#move('failed-over', point)
    }
  }

  /** A change to many partitions spans several metadata entries, so the state may change in the middle of an epoch. */
  #move(state: MirrorState, point?: PromotionPoint): void {
    const cluster = this.#cluster
    const isSplit = cluster.random.int(2) === 0
    if (isSplit) moveMirror(cluster, 'copying', { addedEpochs: point === undefined ? 0 : 1000 })
    const raise = (): void =>
      moveMirror(cluster, state, { addedEpochs: isSplit && point ? 0 : 1000, ...(point && { point }) })
    if (isSplit) this.#pending = raise
    else raise()
  }
}

const producersOf = (log: PartitionLog) => new Set(log.activeProducers())

test.each(Array.from({ length: SEEDS }, (_, seed) => seed + 1))(
  'all replicas end up identical after crashes, truncations and switches between mirror and writable (seed %d)',
  async (seed) => {
    const losesNothing = seed % 3 === 0
    const minIsr = losesNothing ? 2 : 1 + (seed % 2)
    const cluster = await startMirror({ seed, minIsr, flushBeforeAck: seed % 3 < 2 })
    cluster.setSettings(topic, { 'segment.bytes': 300 })
    cluster.holdFiles = true
    const story = new Story(cluster, !losesNothing)
    const committed = new Set<string>()
    for (let step = 0; step < 80; step++) {
      await story.step()
      const node = cluster.nodes.get(cluster.image.leader)
      const log = losesNothing && node?.alive === true ? node.log(topicId, p0) : undefined
      if (log === undefined || step % 8 > 0) continue
      const { highWatermark } = log
      await cluster.settle()
      for (const batch of await batchesFrom(log, Offset(0), highWatermark)) committed.add(batch)
    }
    cluster.holdFiles = false
    for (const id of BROKERS) if (!cluster.node(id).alive) await cluster.boot(id)
    await cluster.advance(3000)
    expect(cluster.image.isr.toSorted((left, right) => left - right)).toEqual(BROKERS)
    const leader = cluster.log(cluster.image.leader)
    expect(leader.highWatermark).toBe(leader.logEndOffset)
    for (const log of BROKERS.map((id) => cluster.log(id))) {
      expect([log.failure, log.logEndOffset]).toEqual([undefined, leader.logEndOffset])
      expect(log.logStartOffset).toBeGreaterThanOrEqual(leader.logStartOffset)
      expect(await batchesFrom(log, log.logStartOffset)).toEqual(await batchesFrom(leader, log.logStartOffset))
      if (losesNothing) expect(producersOf(log)).toEqual(producersOf(leader))
    }
    expect(await batchesFrom(leader, leader.logStartOffset)).toEqual(expect.arrayContaining([...committed]))
  }
)
