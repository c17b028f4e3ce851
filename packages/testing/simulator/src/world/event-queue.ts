/** The process to which an event happens. */
export interface EventOwner {
  readonly name: string
  /** Where it runs: a node id, or a host of clients. */
  readonly host: number
  readonly dead: boolean
  readonly frozen: boolean
  /** Events that happened while it was frozen. */
  readonly held: SimEvent[]
}

/** Something that happens at a moment of simulated time, to one process or (undefined) to the world around them. */
export interface SimEvent {
  atMs: number
  /** Events of one moment happen in the order in which they were planned. */
  readonly order: number
  readonly process: EventOwner | undefined
  /** For the trace. */
  readonly label: string
  readonly run: () => void
  cancelled: boolean
}

/** Events by time: a binary heap. */
export class EventQueue {
  readonly #heap: SimEvent[] = []

  get size(): number {
    return this.#heap.length
  }

  push(event: SimEvent): void {
    const heap = this.#heap
    let at = heap.length
    heap.push(event)
    while (at > 0) {
      const parent = (at - 1) >> 1
      if (before(heap[parent]!, event)) break
      heap[at] = heap[parent]!
      at = parent
    }
    heap[at] = event
  }

  peek(): SimEvent | undefined {
    while (this.#heap[0]?.cancelled === true) this.#removeFirst()
    return this.#heap[0]
  }

  pop(): SimEvent | undefined {
    const first = this.peek()
    if (first !== undefined) this.#removeFirst()
    return first
  }

  #removeFirst(): void {
    const heap = this.#heap
    const last = heap.pop()!
    if (heap.length === 0) return
    let at = 0
    for (;;) {
      let child = 2 * at + 1
      if (child >= heap.length) break
      if (child + 1 < heap.length && before(heap[child + 1]!, heap[child]!)) child++
      if (before(last, heap[child]!)) break
      heap[at] = heap[child]!
      at = child
    }
    heap[at] = last
  }
}

function before(one: SimEvent, other: SimEvent): boolean {
  return one.atMs < other.atMs || (one.atMs === other.atMs && one.order < other.order)
}
