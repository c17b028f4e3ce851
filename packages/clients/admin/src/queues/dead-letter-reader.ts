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
import type { Session } from '../session.ts'
import { offsetsByPartition } from '../groups/committed.ts'
import { setStartOffsets, shareStarts } from '../groups/share-offsets.ts'
import { findShareGroup, unknownGroup } from '../groups/state.ts'
import { type DeadLetter, letterOf } from './letters.ts'
import { deadLetterTopicIn, findPartitions, settingsOf } from './queue.ts'

/**
 * Returns the name of a queue's redrive group, which is a share group with no members. The group's start offsets track
 * which of the queue's dead letters have been resent. A consumer group would not work here, because its offsets expire.
 * The same dead letters would then be resent a second time.
 */
const redriveGroupOf = (group: string): string => `${group}.redrive`
export const isRedriveGroup = (group: string): boolean => group.endsWith(redriveGroupOf(''))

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

  private constructor(session: Session, group: string, topic: string) {
    this.#session = session
    this.group = group
    this.topic = topic
  }

  /** Throws if the group has no dead-letter topic. */
  static async open(session: Session, group: string): Promise<DeadLetterReader> {
    const { cluster, pause } = session
    const topic = deadLetterTopicIn(await settingsOf(cluster, { kind: 'group', name: group }))
    if (topic === undefined) {
      if ((await findShareGroup(await cluster.coordinator(group, pause), group)) === undefined)
        throw unknownGroup(group)
      throw new KafkaError(
        `group ${group} has no dead-letter topic; name one with \`gregor queue setup --dead-letters TOPIC\``
      )
    }
    const deadLetters = new DeadLetterReader(session, group, topic)
    await deadLetters.#load()
    return deadLetters
  }

  wasRedriven({ place }: DeadLetter): boolean {
    return place.offset < (this.#marks.get(partitionText(place)) ?? 0)
  }

  /** Yields the dead letters in offset order within each partition. */
  async *letters({ withRedriven }: { readonly withRedriven: boolean }): AsyncGenerator<DeadLetter> {
    const from = this.#starts.map((start) => ({
      ...start,
      offset: Math.max(start.offset, withRedriven ? 0 : (this.#marks.get(partitionText(start)) ?? 0))
    }))
    const endOf = (place: TopicPartition): number => this.#ends.get(partitionText(place))!
    for await (const { place, records } of new Consumer(this.#session, { endOf }).readToEnd(from))
      for (const record of records) {
        const letter = letterOf(place, record)
        if (letter?.group === this.group && record.offset < endOf(place)) yield letter
      }
  }

  /** Marks the given dead letters as resent, along with all earlier dead letters in the same partitions. */
  async markRedriven(letters: readonly DeadLetter[]): Promise<void> {
    const next = new Map(letters.map(({ place }) => [place.partition, { ...place, offset: place.offset + 1 }]))
    await this.save([...next.values()])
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
    const { cluster, pause } = this.#session
    const partitions = (await findPartitions(cluster, this.topic)) ?? []
    const marker = redriveGroupOf(this.group)
    this.#starts = await offsetsAt(cluster, partitions, logPlace.earliest)
    this.#ends = offsetsByPartition(await endOffsets(cluster, partitions))
    const saved = await retry(this.#session, async () => shareStarts(await cluster.coordinator(marker, pause), marker))
    this.#marks = offsetsByPartition(saved)
    this.checkpoints = saved.filter(({ topic }) => topic !== this.topic)
  }
}
