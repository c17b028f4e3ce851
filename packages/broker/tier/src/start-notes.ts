import { Semaphore } from '@gregor/base'
import type { PartitionLog } from '@gregor/log'
import type { TopicHistory } from '@gregor/metadata'
import { bodyOf, type Bucket, getIfExists, listAll } from '@gregor/s3'
import { lineageOf } from './core/lineage.ts'
import { parseStartNote, startKey, type StartNote, startNoteKey, startNotePrefix } from './core/object-keys.ts'
import type { TierServices } from './services.ts'

type Place = Parameters<typeof startKey>[0]

export interface NotedStart {
  /** The notes of the topic's history. The first one is valid: it has the highest offset of the latest leader. */
  readonly notes: readonly StartNote[]
  /** The offset under the plain key, or 0. It may stem from a late request or from a discarded history. */
  readonly plainOffset: number
}

export async function readStart(
  bucket: Pick<Bucket, 'get' | 'list'>,
  place: Place,
  history: TopicHistory
): Promise<NotedStart> {
  const [listed, plain] = await Promise.all([
    listAll(bucket, startNotePrefix(place)),
    getIfExists(bucket, startKey(place))
  ])
  const notes = listed
    .flatMap(({ key }) => parseStartNote(key) ?? [])
    .filter((note) => lineageOf(note, history) !== 'discarded')
    .sort((left, right) => right.lastEpoch - left.lastEpoch || right.offset - left.offset)
  const plainOffset = Number(plain?.toString())
  return { notes, plainOffset: Number.isSafeInteger(plainOffset) ? plainOffset : 0 }
}

export const startOffsetOf = ({ notes, plainOffset }: NotedStart): number =>
  Math.max(notes[0]?.offset ?? 0, plainOffset)

/** Keeps the log start offset of one leader in the bucket. */
export class StartNotes {
  readonly #services: TierServices
  readonly #log: PartitionLog
  readonly #author: Omit<StartNote, 'offset'>
  readonly #turn = new Semaphore(1)
  #noted: NotedStart | undefined

  constructor(services: TierServices, log: PartitionLog, author: Omit<StartNote, 'offset'>) {
    this.#services = services
    this.#log = log
    this.#author = author
  }

  async read(): Promise<NotedStart> {
    const { ports, lists, histories } = this.#services
    const bucket = { ...lists, get: (key: string) => ports.bucket.get(key) }
    const noted = this.#noted ?? (await readStart(bucket, this.#log.identity, histories.of(this.#log.identity.topicId)))
    return (this.#noted ??= noted)
  }

  /** Whether the bucket has exactly this offset. */
  async has(offset: number): Promise<boolean> {
    const { notes, plainOffset } = await this.read()
    return (notes[0]?.offset ?? 0) === offset && plainOffset === offset
  }

  /**
   * Stores an offset that every electable replica has reached. The stored offset falls only if it is above the log start
   * offset, which happens when a mirror or a restored backup uses offsets again.
   */
  save(wanted: number): Promise<void> {
    return this.#turn.run(async () => {
      const { ports, histories } = this.#services
      const { identity } = this.#log
      const noted = await this.read()
      const { notes } = noted
      if (notes.some(({ lastEpoch }) => lastEpoch > this.#author.lastEpoch))
        throw new Error('another broker has become the leader')
      const offset = Math.max(wanted, Math.min(startOffsetOf(noted), this.#log.logStartOffset))
      if (await this.has(offset)) return
      // A restore accepts the note only if the topic's history has its term.
      await histories.note(identity.topicId)
      const note = { ...this.#author, offset }
      const key = startNoteKey(identity, note)
      const body = bodyOf(Buffer.from(String(offset)))
      await Promise.all([ports.bucket.put(key, body), ports.bucket.put(startKey(identity), body)])
      this.#noted = { notes: [note], plainOffset: offset }
      const superseded = notes.map((one) => startNoteKey(identity, one)).filter((one) => one !== key)
      // A superseded note is harmless, and the next leader deletes it.
      await Promise.allSettled(superseded.map((one) => ports.bucket.delete(one)))
    })
  }
}
