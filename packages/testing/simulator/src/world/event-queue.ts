export interface EventOwner {
  readonly name: string
  /** The host that the process runs on: a node id or a client host id. */
  readonly host: number
  readonly dead: boolean
  readonly frozen: boolean
  /** Events that became due while the process was frozen. */
  readonly held: SimEvent[]
}

/** An event in simulated time. It belongs to one process, or to the environment if `process` is undefined. */
export interface SimEvent {
  atMs: number
  /** Events with the same time run in the order in which they were scheduled. */
  readonly order: number
  readonly process: EventOwner | undefined
  readonly label: string
  readonly run: () => void
  cancelled: boolean
}

export class EventQueue {
  readonly #heap: SimEvent[] = []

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
