import {
  Consumer,
  endOffsets,
  type FetchPosition,
  KafkaError,
  logPlace,
  offsetsAt,
  partitionText,
  retry,
  type TopicPartition
} from '@gregor/client'
import type { Session } from '../session.ts'
import { offsetsByPartition } from '../groups/committed.ts'
import { setStartOffsets, shareOffsets, startsIn } from '../groups/share-offsets.ts'
import { findShareGroup, unknownGroup } from '../groups/state.ts'
import { type DeadLetter, letterOf } from './letters.ts'
import { deadLetterTopicIn, findPartitions, settingsOf } from './queue.ts'

/**
 * The start offsets of this share group tell how far the dead letters of a queue have been sent again. It never has members. The
 * offsets of a consumer group would expire, and the letters would then be sent once more.
 */
const redriveGroupOf = (group: string): string => `${group}.redrive`
export const isRedriveGroup = (group: string): boolean => group.endsWith(redriveGroupOf(''))

/** The dead letters of one group, up to the moment at which it was opened. Other groups may use the same topic. */
export class DeadLetterReader {
  readonly group: string
  readonly topic: string
  /** Where unfinished runs of redrive began to write to the topics of the queue. See `RedriveProgress`. */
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

  /** Throws when the group has no topic for dead letters. */
  static async open(session: Session, group: string): Promise<DeadLetterReader> {
    const { cluster, pause } = session
    const topic = deadLetterTopicIn(await settingsOf(cluster, { kind: 'group', name: group }))
    if (topic === undefined) {
      if ((await findShareGroup(await cluster.coordinator(group, pause), group)) === undefined)
        throw unknownGroup(group)
      throw new KafkaError(
        `group ${group} keeps no dead letters; \`gregor queue setup\` with --dead-letters TOPIC changes that`
      )
    }
    const deadLetters = new DeadLetterReader(session, group, topic)
    await deadLetters.#load()
    return deadLetters
  }

  wasRedriven({ place }: DeadLetter): boolean {
    return place.offset < (this.#marks.get(partitionText(place)) ?? 0)
  }

  /** In the order of each partition. */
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

  /** These letters, and all before them in their partitions, are not sent again. */
  async markRedriven(letters: readonly DeadLetter[]): Promise<void> {
    const next = new Map(letters.map(({ place }) => [place.partition, { ...place, offset: place.offset + 1 }]))
    await this.save([...next.values()])
  }

  /** Throws unless letters can be marked. Otherwise they would be sent, and the next run would send them again. */
  async checkMarking(): Promise<void> {
    await this.save(this.#starts.map((at) => ({ ...at, offset: this.#marks.get(partitionText(at)) ?? at.offset })))
  }

  /** Sets offsets of the redrive group. */
  async save(positions: readonly FetchPosition[]): Promise<void> {
    // What was sent has to be marked, even after Ctrl-C.
    const stopping = new AbortController().signal
    const session = { ...this.#session, stopping, pause: (delayMs: number) => this.#session.pause(delayMs, stopping) }
    await retry(session, () => setStartOffsets(session, redriveGroupOf(this.group), positions))
  }

  async #load(): Promise<void> {
    const { cluster, pause } = this.#session
    const partitions = (await findPartitions(cluster, this.topic)) ?? []
    const marker = redriveGroupOf(this.group)
    this.#starts = await offsetsAt(cluster, partitions, logPlace.earliest)
    this.#ends = offsetsByPartition(await endOffsets(cluster, partitions))
    const saved = await retry(this.#session, async () =>
      startsIn(await shareOffsets(await cluster.coordinator(marker, pause), marker))
    )
    this.#marks = offsetsByPartition(saved)
    this.checkpoints = saved.filter(({ topic }) => topic !== this.topic)
  }
}
