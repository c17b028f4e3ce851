import { ErrorCode, errorInfo } from '@gregor/protocol'
import { answerText } from '../checked.ts'
import { type FetchedPartition, type FetchedRecords, type FetchPosition, fetchRecords } from '../fetch.ts'
import { byLeader, leadersOf } from '../leaders.ts'
import { type TopicPartition, partitionText } from '../partitions.ts'
import { KafkaError } from '../errors.ts'
import type { ClientContext } from '../context.ts'

/** How long a leader waits for the first record. */
const WAIT_MS = 200
const BYTES_MAX = 4 << 20
/** How long partitions may be without an available leader. */
const RETRY_MS = 30_000

/** The result of one fetch for a partition. */
export interface Fetched {
  readonly place: TopicPartition
  readonly records: FetchedRecords
  /** Where to continue after these records. */
  readonly nextOffset: number
}

/** Reads partitions from given positions, and follows their leaders. */
export class PartitionReader {
  readonly #session: ClientContext
  readonly #readCommitted: boolean
  readonly #positions: Map<string, FetchPosition>
  #leaders: ReadonlyMap<string, number> | undefined
  #failingSince: number | undefined

  constructor(
    session: ClientContext,
    start: readonly FetchPosition[],
    { readCommitted }: { readonly readCommitted: boolean }
  ) {
    this.#session = session
    this.#readCommitted = readCommitted
    this.#positions = new Map(start.map((position) => [partitionText(position), position]))
  }

  /** The next position of each partition. */
  get positions(): readonly FetchPosition[] {
    return [...this.#positions.values()]
  }

  /** Adds partitions. */
  add(positions: readonly FetchPosition[]): void {
    if (positions.length > 0) this.#leaders = undefined
    for (const position of positions) this.#positions.set(partitionText(position), position)
  }

  /** Removes partitions. */
  remove(places: readonly TopicPartition[]): void {
    for (const place of places) this.#positions.delete(partitionText(place))
  }

  /** One round: the next records from each leader, perhaps none. */
  async next(wanted: (position: FetchPosition) => boolean): Promise<Fetched[]> {
    const positions = this.positions.filter(wanted)
    this.#leaders ??= await leadersOf(this.#session.cluster, positions)
    const groups = byLeader(positions, this.#leaders)
    const failures = positions.length > [...groups.values()].flat().length ? ['a partition has no leader'] : []
    const answers = await Promise.all(Array.from(groups, ([leader, own]) => this.#ask(leader, own)))
    failures.push(...answers.filter((answer) => typeof answer === 'string'))
    const fetched = answers.flatMap((answer) => (typeof answer === 'string' ? [] : answer))
    for (const answer of fetched) if (answer.errorCode !== ErrorCode.NONE) failures.push(failureText(answer))
    const taken = fetched.map((answer) => this.#take(answer))
    await this.#judge(failures)
    return taken
  }

  async #ask(leader: number, positions: readonly FetchPosition[]): Promise<FetchedPartition[] | string> {
    try {
      const connection = await this.#session.cluster.broker(leader)
      return await fetchRecords(connection, positions, {
        waitMs: WAIT_MS,
        bytesMax: BYTES_MAX,
        readCommitted: this.#readCommitted
      })
    } catch (error) {
      if (error instanceof KafkaError) return error.message
      throw error
    }
  }

  #take(answer: FetchedPartition): Fetched {
    const { topic, partition, errorCode, logStartOffset } = answer
    const name = partitionText(answer)
    const position = this.#positions.get(name)!
    if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) this.#moveToStart(position, logStartOffset)
    else if (errorCode !== ErrorCode.NONE && !errorInfo(errorCode).retriable)
      throw new KafkaError(`${name}: ${answerText(errorCode)}`)
    else this.#positions.set(name, { topic, partition, offset: answer.nextOffset })
    return { place: { topic, partition }, records: answer.records, nextOffset: this.#positions.get(name)!.offset }
  }

  #moveToStart(position: FetchPosition, logStartOffset: number): void {
    const name = partitionText(position)
    if (logStartOffset < 0 || position.offset >= logStartOffset)
      throw new KafkaError(`${name}: offset ${position.offset} is beyond the end; --from end waits for new records`)
    this.#session.remark(
      `${name}: offset ${position.offset} was deleted; continuing at ${logStartOffset}, the first available offset`
    )
    this.#positions.set(name, { ...position, offset: logStartOffset })
  }

  /** After a failure the leaders are looked up again; after too many failures it throws. */
  async #judge(failures: readonly string[]): Promise<void> {
    const { clock, pause } = this.#session
    if (failures.length === 0) {
      this.#failingSince = undefined
      return
    }
    this.#leaders = undefined
    this.#failingSince ??= clock.monotonicMs()
    if (clock.monotonicMs() - this.#failingSince > RETRY_MS) throw new KafkaError(failures[0]!)
    await pause(WAIT_MS)
  }
}

/** A fetch response has no message, so it cannot name a damaged file or object. */
export function failureText(answer: FetchedPartition): string {
  if (answer.errorCode !== ErrorCode.KAFKA_STORAGE_ERROR) return answerText(answer.errorCode)
  const name = partitionText(answer)
  return `${name}: the broker cannot read offset ${answer.nextOffset} (KAFKA_STORAGE_ERROR): its disk has failed, or the records are damaged or missing. \`gregor why ${name}\` names the cause`
}
