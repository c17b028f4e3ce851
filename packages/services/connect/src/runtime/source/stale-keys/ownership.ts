import { isSameTable } from './events.ts'

/** `unmarked` is a record that does not name its table, in the topic that is named after this table. */
export type Owner = 'own' | 'other' | 'unmarked' | 'unknown'

export interface Clues {
  /** The table in the header of a read. */
  readonly source: string | undefined
  /** The table in the change event. */
  readonly origin: string | undefined
  readonly keyName: string | undefined
}

/** Avro and Protobuf replace some characters of a name. */
const scrubbed = (name: string): string => name.replaceAll(/[^a-z\d]/gi, '_')

/** Tells which of a topic's records one table has written. */
export class Ownership {
  readonly #source: string
  readonly #origin: string
  readonly #keyName: string
  readonly #isOwnTopic: boolean
  #mayOwnUnmarked = true

  constructor(source: string, { topic, origin }: { readonly topic: string; readonly origin: string }) {
    this.#source = source
    this.#origin = origin
    this.#keyName = scrubbed(`${source}.Key`)
    this.#isOwnTopic = topic === source
  }

  of({ source, origin, keyName }: Clues): Owner {
    // An unmarked record may be anybody's if the topic has another table, or if this table writes change events.
    if (origin !== undefined || (source ?? this.#source) !== this.#source) this.#mayOwnUnmarked = false
    if (origin === this.#origin) return 'own'
    if (origin !== undefined) return source === this.#source || isSameTable(origin, this.#origin) ? 'unknown' : 'other'
    if (source !== undefined) return source === this.#source ? 'own' : 'other'
    if (keyName !== undefined && scrubbed(keyName) === this.#keyName) return 'own'
    return this.#isOwnTopic ? 'unmarked' : 'unknown'
  }

  /** Call this once all records have been seen. */
  settled(owner: Owner): Exclude<Owner, 'unmarked'> {
    if (owner !== 'unmarked') return owner
    return this.#mayOwnUnmarked ? 'own' : 'unknown'
  }
}
