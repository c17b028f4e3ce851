import {
  Consumer,
  endOffsets,
  type FetchPosition,
  KafkaError,
  logPlace,
  neverAborted,
  offsetsAt,
  partitionText,
  retry,
  type TopicPartition
} from '@gregor/client'
import { type KafkaRecord, redriveGroupOf } from '@gregor/protocol'
import type { Session } from '../session.ts'
import { offsetsByPartition } from '../groups/committed.ts'
import { withCoordinator } from '../groups/coordinator.ts'
import { setStartOffsets } from '../groups/share-offsets.ts'
import { findShareGroup, unknownGroup } from '../groups/state.ts'
import { type DeadLetter, letterOf } from './letters.ts'
import { deadLetterTopicIn, findPartitions, recordText, settingsOf } from './queue.ts'
import { everyRecord } from './read-records.ts'
import { markedOffset } from './redrive-markers.ts'
import { redrivePositions } from './redrive-positions.ts'

/** Reads the dead letters that a group had when the reader was opened. The topic may be shared with other groups. */
export class DeadLetterReader {
  readonly group: string
  readonly topic: string
  /** The offsets at which unfinished redrives started writing to the queue's topics. See `RedriveProgress`. */
  checkpoints: readonly FetchPosition[] = []
  readonly #session: Session
  #starts: readonly FetchPosition[] = []
  #ends: ReadonlyMap<string, number> = new Map()
  #marks: ReadonlyMap<string, number> = new Map()
  /** The positions of the dead letters that were resent individually. See `redriveMarker`. */
  readonly #marked = new Set<string>()

  private constructor(session: Session, group: string, topic: string) {
    this.#session = session
    this.group = group
    this.topic = topic
  }

  /** Throws if the group has no dead-letter topic. */
  static async open(session: Session, group: string): Promise<DeadLetterReader> {
    const topic = deadLetterTopicIn(await settingsOf(session.cluster, { kind: 'group', name: group }))
    if (topic === undefined) {
      const found = await withCoordinator(session, group, (coordinator) => findShareGroup(coordinator, group))
      if (found === undefined) throw unknownGroup(group)
      throw new KafkaError(
        `group ${group} has no dead-letter topic; specify one with \`gregor queue setup --dead-letters TOPIC\``
      )
    }
    const deadLetters = new DeadLetterReader(session, group, topic)
    await deadLetters.#load()
    return deadLetters
  }

  wasRedriven({ place }: DeadLetter): boolean {
    return place.offset < (this.#marks.get(partitionText(place)) ?? 0) || this.#marked.has(recordText(place))
  }

  /** Yields the dead letters ordered by partition and offset, so that a list can be read in pages. */
  async *letters({ withRedriven }: { readonly withRedriven: boolean }): AsyncGenerator<DeadLetter> {
    for await (const { place, records } of this.#read(withRedriven))
      for (const record of records) {
        const letter = letterOf(place, record)
        if (letter?.group === this.group && (withRedriven || !this.wasRedriven(letter))) yield letter
      }
  }

  async *#read(withRedriven: boolean): AsyncGenerator<{ place: TopicPartition; records: Iterable<KafkaRecord> }> {
    const from = this.#starts.map((start) => ({
      ...start,
      offset: Math.max(start.offset, withRedriven ? 0 : (this.#marks.get(partitionText(start)) ?? 0))
    }))
    const endOf = (place: TopicPartition): number => this.#ends.get(partitionText(place))!
    for (const start of from.filter((at) => at.offset < endOf(at)))
      for await (const fetched of new Consumer(this.#session, { endOf }).readToEnd([start]))
        yield { place: fetched.place, records: everyRecord(this.#session, fetched, endOf(start)) }
  }

  /** Marks the given dead letters as resent, along with all earlier dead letters in the same partitions. */
  async markRedriven(letters: readonly DeadLetter[]): Promise<void> {
    const next = new Map(letters.map(({ place }) => [place.partition, { ...place, offset: place.offset + 1 }]))
    await this.save([...next.values()])
  }

  /** Call this once no dead letter is pending. Otherwise, markers would count as lag of the redrive group forever. */
  async skipMarkers(): Promise<void> {
    if (this.#marked.size > 0)
      await this.save(this.#starts.map((at) => ({ ...at, offset: this.#ends.get(partitionText(at))! })))
  }

  /** Throws if dead letters cannot be marked as resent, because every run would then send them again. */
  async checkMarking(): Promise<void> {
    await this.save(this.#starts.map((at) => ({ ...at, offset: this.#marks.get(partitionText(at)) ?? at.offset })))
  }

  async save(positions: readonly FetchPosition[]): Promise<void> {
    // Even after Ctrl-C, the dead letters that were already resent must be marked as resent.
    const pause = (delayMs: number) => this.#session.pause(delayMs, neverAborted)
    const session = { ...this.#session, stopping: neverAborted, pause }
    await retry(session, () => setStartOffsets(session, redriveGroupOf(this.group), positions))
  }

  async #load(): Promise<void> {
    const { cluster } = this.#session
    const partitions = (await findPartitions(cluster, this.topic)) ?? []
    const marker = redriveGroupOf(this.group)
    this.#starts = await offsetsAt(cluster, partitions, logPlace.earliest)
    this.#ends = offsetsByPartition(await endOffsets(cluster, partitions))
    const saved = await retry(this.#session, () => redrivePositions(this.#session, marker))
    this.#marks = offsetsByPartition(saved)
    this.checkpoints = saved.filter(({ topic }) => topic !== this.topic)
    for await (const { place, records } of this.#read(false))
      for (const record of records) {
        const offset = markedOffset(this.group, record)
        if (offset !== undefined) this.#marked.add(recordText({ ...place, offset }))
      }
  }
}
