import { type FetchPosition, partitionText } from '@gregor/client'

/**
 * If the range is known, progress is measured in offsets, which accounts for records that were compacted away.
 * Otherwise, it is measured in printed records.
 */
export class ConsumeProgress {
  readonly total: number | undefined
  readonly #positions: Map<string, number> | undefined
  #done = 0

  constructor(options: {
    readonly count?: number
    readonly start?: readonly FetchPosition[]
    readonly ends: readonly FetchPosition[] | undefined
  }) {
    const { count, start, ends } = options
    this.total = count
    if (count !== undefined || start === undefined || ends === undefined) return
    const starts = new Map(start.map((position) => [partitionText(position), position.offset]))
    this.total = ends.reduce((sum, end) => sum + Math.max(0, end.offset - starts.get(partitionText(end))!), 0)
    this.#positions = starts
  }

  get done(): number {
    return this.#done
  }

  reached(position: FetchPosition, printed: number): void {
    const name = partitionText(position)
    const before = this.#positions?.get(name)
    if (before === undefined) {
      this.#done += printed
      return
    }
    this.#positions!.set(name, position.offset)
    this.#done += Math.max(0, position.offset - before)
  }
}
