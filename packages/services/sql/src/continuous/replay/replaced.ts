import { partitionText } from '@gregor/client'
import { mayHavePlaceholder } from '../../tables/decode/change-reader.ts'
import type { Plan } from '../plan/plan.ts'
import { recordsOf } from '../run/input-partition.ts'
import type { Copy } from '../run/rejected.ts'
import type { Progress } from '../run/running-query.ts'

/** Further records are not watched, so they stay counted. */
const WATCHED_MAX = 200_000

export type RejectedRow = Pick<Copy, 'origin' | 'cause' | 'timestamp'>

/** Names the inputs in which a rejected record leaves the earlier value of its key in use. */
export const tablesText = ({ inputs }: Pick<Plan, 'inputs'>): string =>
  inputs.flatMap(({ role, table }) => (role === 'table' ? table.topic : [])).join(', ')

/**
 * Finds the rejected records of a view's tables whose key has since had an accepted record. The view is then what it
 * would be without the rejection. That is not so for a stream, which has written results with the old value meanwhile.
 */
export class ReplacedRows {
  /** The topics of which only the last value of each key matters. */
  readonly #topics: ReadonlySet<string>
  /** By partition and key. */
  readonly #watched = new Map<string, Map<string, RejectedRow[]>>()
  #size = 0

  constructor({ inputs }: Pick<Plan, 'inputs'>) {
    const histories = inputs.filter(({ role, readsVersions }) => role === 'stream' || readsVersions)
    const topics = inputs.map(({ table }) => table.topic)
    this.#topics = new Set(topics.filter((topic) => histories.every(({ table }) => table.topic !== topic)))
  }

  get hasTables(): boolean {
    return this.#topics.size > 0
  }

  watch(key: Buffer | null, { origin, cause, timestamp }: RejectedRow): void {
    if (key === null || !this.#topics.has(origin.topic) || this.#size >= WATCHED_MAX) return
    const [place, text] = [partitionText(origin), key.toString('latin1')]
    const keys = this.#watched.get(place) ?? new Map<string, RejectedRow[]>()
    const rows = keys.get(text) ?? []
    rows.push({ origin, cause, timestamp })
    this.#watched.set(place, keys.set(text, rows))
    this.#size++
  }

  clear(): void {
    this.#watched.clear()
    this.#size = 0
  }

  /** Returns the rejected records that a step has replaced, which may include some of its own. */
  after({ portions, rejections }: Pick<Progress, 'portions' | 'rejections'>): RejectedRow[] {
    return portions.flatMap((portion) => {
      const { place, input } = portion.partition
      if (!this.#topics.has(place.topic)) return []
      const own = rejections.filter((rejection) => rejection.portion.partition === portion.partition)
      const name = partitionText(place)
      if (own.length === 0 && !this.#watched.get(name)?.size) return []
      const causes = new Map(own.map(({ offset, cause }) => [offset, cause]))
      const replaced: RejectedRow[][] = []
      for (const { key, value, offset, timestamp } of recordsOf(portion)) {
        const cause = causes.get(offset)
        if (cause !== undefined) this.watch(key, { origin: { ...place, offset }, cause, timestamp })
        if (cause !== undefined || key === null) continue
        const [keys, text] = [this.#watched.get(name), key.toString('latin1')]
        const rows = keys?.get(text)
        // An update that leaves out a large value needs it from the record before, which the view does not have.
        if (rows === undefined || (input.table.envelope && value && mayHavePlaceholder(value))) continue
        keys!.delete(text)
        this.#size -= rows.length
        replaced.push(rows)
      }
      return replaced.flat()
    })
  }
}
