import type { Stage } from './actor.ts'
import { OffsetAsker } from './offset-asker.ts'
import { Producer } from './producer.ts'
import { Seat } from './seat.ts'
import { TailReader } from './tail-reader.ts'

const readers = ['reader-1', 'reader-2'] as const
const producers = [
  { name: 'idempotent-1', idempotent: true },
  { name: 'idempotent-2', idempotent: true },
  { name: 'plain-1', idempotent: false },
  { name: 'plain-2', idempotent: false }
] as const

/** Runs producers, readers and a ListOffsets client until the load is stopped. Restarts any client that crashes. */
export class LogLoad {
  readonly #producers: readonly Seat<Producer>[]
  readonly #readers: readonly Seat<TailReader>[]
  readonly #asker: Seat<OffsetAsker>
  #writing = true

  constructor(stage: Stage) {
    this.#producers = producers.map(
      ({ name, idempotent }) => new Seat((life) => new Producer(stage, { name: `${name}#${life}`, idempotent }))
    )
    // Clients stop crashing near the end of the run, because a crashed reader would have to start over.
    const mayCrash = (): boolean => this.#writing
    this.#readers = readers.map(
      (name) =>
        new Seat((life) => new TailReader(stage, { name: `${name}#${life}`, group: `offsets-of-${name}`, mayCrash }))
    )
    this.#asker = new Seat(() => new OffsetAsker(stage, 'asker'))
  }

  /** The group ids under which readers commit offsets. */
  readonly groups = readers.map((name) => `offsets-of-${name}`)

  /** Stops the producers and waits until all their batches are acknowledged. */
  async stopWriting(): Promise<void> {
    this.#writing = false
    await Promise.all(this.#producers.map((seat) => seat.stop()))
  }

  /** Returns whether all readers have reached these end offsets. */
  hasRead(ends: readonly number[]): boolean {
    return this.#readers.every(({ present }) =>
      ends.every((end, partition) => (present?.positions[partition]?.offset ?? -1) >= end)
    )
  }

  async stopReading(): Promise<void> {
    await Promise.all([this.#asker, ...this.#readers].map((seat) => seat.stop()))
  }

  /** Stops all remaining clients without waiting for requests in flight. */
  abandon(): void {
    this.#writing = false
    for (const seat of [this.#asker, ...this.#producers, ...this.#readers]) seat.abandon()
  }
}
