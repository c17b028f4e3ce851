/** The offsets that a partition's leader reported. */
export interface LogRange {
  readonly start: number
  /** The last stable offset. */
  readonly end: number
  readonly highWatermark: number
}

interface PartitionProgress {
  /** The store contains all records before this offset. */
  position: number
  start: number
  highWatermark: number
  /** The store contains all records that were committed before this time. */
  completeAsOfMs: number
  /** The end offsets that the position has not reached yet, oldest first. */
  targets: { readonly end: number; readonly asOfMs: number }[]
  isReachable: boolean
}

export interface ProgressSnapshot {
  readonly positionOf: (partition: number) => number
  /** Returns a partition whose record at this offset is not in the store yet, usually because a transaction is open. */
  readonly pendingAt: (offset: number) => number | undefined
  /**
   * True if a lookup reflects all records that were committed before the given time. `found` is the partition in which
   * the key was found. Other partitions are ignored while they have no leader, because otherwise one offline partition
   * would make the whole table unavailable.
   */
  readonly covers: (found: number | undefined) => boolean
}

/** While a table is loading, only the oldest and the most recent target end offsets need to be kept. */
const TARGETS_MAX = 16

/** Tracks how current each partition of a table is, by comparing its position with the leader's end offset. */
export class Progress {
  readonly #partitions: PartitionProgress[] = []

  get partitionCount(): number {
    return this.#partitions.length
  }

  /** The number of offsets between the positions and the last known end offsets. */
  get lag(): number {
    return this.#partitions.reduce(
      (sum, { position, targets }) => sum + (targets.at(-1)?.end ?? position) - position,
      0
    )
  }

  /** True until every partition that has a leader has been read to its end once. */
  get isLoading(): boolean {
    return this.#partitions.some(({ completeAsOfMs, isReachable }) => isReachable && completeAsOfMs === -Infinity)
  }

  get unreachable(): number[] {
    return this.#partitions.flatMap(({ isReachable }, partition) => (isReachable ? [] : [partition]))
  }

  grow(partitionCount: number): void {
    while (this.#partitions.length < partitionCount)
      this.#partitions.push({
        position: 0,
        start: 0,
        highWatermark: 0,
        completeAsOfMs: -Infinity,
        targets: [],
        isReachable: true
      })
  }

  /** True if retention or DeleteRecords has removed the record. */
  isDeleted({ partition, offset }: { readonly partition: number; readonly offset: number }): boolean {
    return offset < this.#partitions[partition]!.start
  }

  /** True if a partition caught up earlier, but has not been confirmed to be up to date since `sinceMs`. */
  isStalled(sinceMs: number): boolean {
    return this.#partitions.some(({ completeAsOfMs }) => completeAsOfMs > -Infinity && completeAsOfMs < sinceMs)
  }

  advance(partition: number, position: number): void {
    const progress = this.#partitions[partition]!
    progress.position = position
    while (progress.targets[0] !== undefined && progress.targets[0].end <= position)
      progress.completeAsOfMs = progress.targets.shift()!.asOfMs
  }

  /** `asOfMs` is the time at which the leader was asked. `range` is undefined if the leader did not respond. */
  checked(partition: number, range: LogRange | undefined, asOfMs: number): void {
    const progress = this.#partitions[partition]!
    progress.isReachable = range !== undefined
    if (range === undefined) return
    progress.start = Math.max(progress.start, range.start)
    progress.highWatermark = range.highWatermark
    if (progress.targets.length === TARGETS_MAX) progress.targets.pop()
    progress.targets.push({ end: range.end, asOfMs })
    this.advance(partition, progress.position)
  }

  /**
   * True if the last known end offset of some partition was requested before `sinceMs`, so that a newer one is needed.
   */
  needsCheck(sinceMs: number): boolean {
    return this.#partitions.some(({ completeAsOfMs, targets }) => (targets.at(-1)?.asOfMs ?? completeAsOfMs) < sinceMs)
  }

  snapshot(sinceMs: number): ProgressSnapshot {
    const positions = this.#partitions.map(({ position }) => position)
    const written = this.#partitions.map(({ highWatermark, isReachable }) => (isReachable ? highWatermark : 0))
    const behind = this.#partitions.flatMap(({ completeAsOfMs, isReachable }, partition) =>
      completeAsOfMs >= sinceMs ? [] : [{ partition, isReachable }]
    )
    return {
      positionOf: (partition) => positions[partition] ?? 0,
      pendingAt(offset) {
        const partition = positions.findIndex((position, index) => position <= offset && offset < written[index]!)
        return partition < 0 ? undefined : partition
      },
      covers: (found) =>
        behind.every(({ partition, isReachable }) => !isReachable && found !== undefined && found !== partition)
    }
  }
}
