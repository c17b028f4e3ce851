import { asError, TopicId } from '@gregor/base'
import { isInternalTopic, isTieredTopic } from '@gregor/metadata'
import { bodyOf } from '@gregor/s3'
import { latestTails, placeOf, type Tail, type TailNote, type UntieredWriter } from '../core/tails.ts'
import type { TierServices } from '../services.ts'
import type { Leadership, TieredPartition } from '../tiered-partition.ts'
import { readTailNotes, tailNoteKey } from './tail-notes.ts'
import { isTransactionalProducer, TailReader } from './tail-reader.ts'

interface Led {
  readonly leadership: Leadership
  readonly tiered: TieredPartition | undefined
}

/**
 * Tells the bucket which transactions it lacks, so that a restore can leave out their other parts. One object covers all
 * partitions that this broker leads.
 */
export class TailReporter {
  readonly #services: TierServices
  readonly #led: () => readonly Led[]
  readonly #readers = new WeakMap<Leadership, TailReader>()
  /** The time at which each leadership was last examined. */
  readonly #seenMs = new WeakMap<Leadership, number>()
  /** The notes of all brokers, as of the last time that this broker got a new partition. */
  #earlier: readonly TailNote[] = []
  #last: TailNote | undefined
  #isStored = true
  #running: Promise<void> | undefined
  #waiting: Promise<void> | undefined
  #isFailing = false
  #isClosed = false

  constructor(services: TierServices, led: () => readonly Led[]) {
    this.#services = services
    this.#led = led
  }

  /** Resolves after a report that began after this call. Never rejects. */
  report(): Promise<void> {
    if (this.#running === undefined) return (this.#running = this.#run())
    this.#waiting ??= this.#running.then(() => {
      this.#waiting = undefined
      return this.report()
    })
    return this.#waiting
  }

  /** Without a new report, a restore would still consider the uploaded transactions incomplete. */
  async uploaded(leadership: Leadership): Promise<void> {
    const { log } = leadership
    if (this.#readers.get(leadership)?.hasCommits === true || log.activeProducers().some(isTransactionalProducer))
      await this.report()
  }

  close(): void {
    this.#isClosed = true
  }

  async #run(): Promise<void> {
    try {
      await this.#write()
      this.#isFailing = false
    } catch (error) {
      const message = `tiered storage cannot note which transactions are not uploaded yet: ${asError(error).message}`
      if (!this.#isFailing && !this.#isClosed) this.#services.ports.logger.warn({}, message)
      this.#isFailing = true
    }
    this.#running = undefined
  }

  async #write(): Promise<void> {
    const { bucket, image, nodeId, clock, clockSkewMs } = this.#services.ports
    const { clusterId } = image
    const atMs = Math.floor(clock.wallMs())
    const topics = [...image.topics.values()].filter(({ name }) => isTieredTopic(image, name))
    const partitions = Object.fromEntries(topics.map((topic) => [topic.id, topic.partitions.length]))
    const hasTiered = topics.length > 0
    if (clusterId === undefined || (!hasTiered && (this.#last === undefined || !this.#isStored))) return
    const led = this.#led().filter(({ leadership }) => !isInternalTopic(leadership.log.identity.topic))
    if (this.#last === undefined || led.some(({ leadership }) => !this.#seenMs.has(leadership)))
      this.#earlier = (await readTailNotes(bucket, clusterId)).get(clusterId) ?? []
    const known = [...this.#earlier, ...(this.#last === undefined ? [] : [this.#last])]
    const untiered = hasTiered ? this.#untiered(led, known) : []
    const note = { atMs, partitions, untiered, tails: await this.#tails(led, known), skewMs: clockSkewMs() }
    this.#last = note
    if (this.#isClosed) return
    const key = tailNoteKey(clusterId, nodeId)
    // A broker without tails can still be a coordinator, so a restore needs to know about its clock.
    if (hasTiered || note.tails.length > 0) {
      this.#isStored = true
      await bucket.put(key, bodyOf(Buffer.from(JSON.stringify(note))))
    } else if (this.#isStored) {
      await bucket.delete(key)
      this.#isStored = false
    }
  }

  /** The transactions in these topics are not followed one by one, because they never reach the bucket. */
  #untiered(led: readonly Led[], known: readonly TailNote[]): UntieredWriter[] {
    const nowMs = Math.floor(this.#services.ports.clock.wallMs())
    const earlier = new Map(known.flatMap(({ untiered }) => untiered).map((one) => [`${one[0]} ${one[2]}`, one]))
    const writers = new Map<string, UntieredWriter>()
    for (const { leadership, tiered } of led) {
      const { log } = leadership
      for (const { producerId } of tiered === undefined ? log.activeProducers().filter(isTransactionalProducer) : []) {
        const key = `${producerId} ${log.identity.topic}`
        writers.set(key, earlier.get(key) ?? [producerId, this.#seenMs.get(leadership) ?? 0, log.identity.topic])
      }
      this.#seenMs.set(leadership, nowMs)
    }
    return [...writers.values()]
  }

  /** A partition that this broker no longer leads stays in the note until a later report or its deletion is seen. */
  async #tails(led: readonly Led[], known: readonly TailNote[]): Promise<Tail[]> {
    const { ports, histories } = this.#services
    const { image, clock, nodeId } = ports
    const latest = latestTails(known)
    const isNeeded = ({ topicId, nodeId: author }: Tail): boolean => {
      if (author !== nodeId) return false
      const topic = image.topics.get(TopicId(topicId))
      if (topic === undefined) return image.leftovers.get(TopicId(topicId))?.state === 'kept'
      return isTieredTopic(image, topic.name)
    }
    const tails = new Map([...latest].filter(([, tail]) => isNeeded(tail)))
    for (const { leadership, tiered } of led) {
      if (tiered === undefined) continue
      const { identity } = leadership.log
      const origin = image.origins.get(identity.topicId)
      // This report replaces the one from before the restore, so the bucket must first know what was left out.
      if (origin?.history?.leftOut !== undefined) await histories.note(identity.topicId)
      const earlier = latest.get(placeOf(identity))
      const reader =
        this.#readers.get(leadership) ??
        new TailReader(leadership, (earlier?.leaderEpoch ?? -1) >= (origin?.epoch ?? 0) ? earlier : undefined)
      this.#readers.set(leadership, reader)
      // A log that cannot be read keeps its earlier report. The log reports the failure itself.
      const tail = await reader
        .read(tiered.tierEndOffset, { nodeId, atMs: Math.floor(clock.wallMs()) })
        .catch(() => undefined)
      if (tail !== undefined) tails.set(placeOf(identity), tail)
    }
    return [...tails.values()]
  }
}
