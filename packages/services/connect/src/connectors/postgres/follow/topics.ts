import { createHash } from 'node:crypto'
import { fullName, type TableName } from '../settings.ts'

const TOPIC_LENGTH_MAX = 249
const SUFFIX_LENGTH = 8

const nameKey = ({ schema, name }: TableName): string => JSON.stringify([schema, name])
/** Kafka refuses topics that differ only in `.` and `_`. */
const withoutDots = (topic: string): string => topic.replaceAll('.', '_')
/** Some file systems and databases ignore case. */
const folded = (topic: string): string => withoutDots(topic).toLowerCase()

export const plainTopicOf = (prefix: string, table: TableName): string =>
  `${prefix}.${fullName(table)}`.replaceAll(/[^\w.-]/g, '_')

/** Gives each table name a topic of its own: PREFIX.SCHEMA.TABLE, or if that is taken, the same with a hash. */
export class Topics {
  readonly #prefix: string
  readonly #byName = new Map<string, string>()
  readonly #taken = new Set<string>()
  /** Set until the first assignment if the connector has written topics without recording them. */
  #hasUnrecorded: boolean

  constructor(prefix: string, known: Iterable<TableName & { readonly topic: string }> = [], hasUnrecorded = false) {
    this.#prefix = prefix
    this.#hasUnrecorded = hasUnrecorded
    for (const table of known) this.#give(table, table.topic)
  }

  /** Published tables whose topics were not recorded keep their plain topics, unless two of them had the same one. */
  assign<T extends TableName & { readonly oid: number }>(
    tables: readonly T[],
    isPublished: (table: T) => boolean
  ): void {
    // Names that need no replaced characters come first, and then older tables.
    const rank = ({ schema, name }: T) => Number(/[^\w-]/.test(schema + name))
    const sorted = tables.toSorted((a, b) => rank(a) - rank(b) || a.oid - b.oid)
    const written = new Set<string>()
    for (const table of this.#hasUnrecorded ? sorted.filter(isPublished) : []) {
      const topic = plainTopicOf(this.#prefix, table)
      if (topic.length <= TOPIC_LENGTH_MAX && !written.has(withoutDots(topic))) this.#give(table, topic)
      written.add(withoutDots(topic))
    }
    this.#hasUnrecorded = false
    for (const table of sorted) this.of(table)
  }

  of(table: TableName): string {
    const known = this.#byName.get(nameKey(table))
    if (known !== undefined) return known
    const plain = plainTopicOf(this.#prefix, table)
    let topic = plain
    for (let attempt = 0; topic.length > TOPIC_LENGTH_MAX || this.#taken.has(folded(topic)); attempt++) {
      const hash = createHash('sha256')
        .update(`${attempt}${nameKey(table)}`)
        .digest('hex')
      topic = `${plain.slice(0, TOPIC_LENGTH_MAX - SUFFIX_LENGTH - 1)}_${hash.slice(0, SUFFIX_LENGTH)}`
    }
    this.#give(table, topic)
    return topic
  }

  #give(table: TableName, topic: string): void {
    this.#byName.set(nameKey(table), topic)
    this.#taken.add(folded(topic))
  }
}
