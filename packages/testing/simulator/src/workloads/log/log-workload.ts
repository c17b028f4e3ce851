import type { ClientWorld, Workload, WorkloadShape } from '../../types.ts'
import { LogHistory } from '../history/log-history.ts'
import type { SendKind } from '../history/sends.ts'
import { readFinally } from './final-reader.ts'
import { OffsetQuerier } from './offset-querier.ts'
import { Producer } from './producer.ts'
import { RecordDeleter } from './record-deleter.ts'
import { drawLogSettings, type LogWorkloadSettings } from './settings.ts'
import { sumCounts } from '../sum-counts.ts'
import type { WorldOf } from '../world-of.ts'
import { TailReader } from './tail-reader.ts'

/** The number of client hosts. Each host can be cut off from the brokers independently. */
const HOSTS = 2

/**
 * Creates producers and consumers, as well as clients that query offsets or occasionally delete records. The topics
 * must already exist.
 */
export function createLogWorkload(
  worldOf: WorldOf,
  shape: WorkloadShape,
  settings: Partial<LogWorkloadSettings> = {}
): Workload {
  const worlds = Array.from({ length: HOSTS }, (_, index) => worldOf(`log-${index}`))
  return new LogWorkload(worlds, shape, { ...drawLogSettings(worlds[0]!.random), ...settings })
}

class LogWorkload implements Workload {
  readonly name = 'log'
  readonly #world: ClientWorld
  readonly #history: LogHistory
  readonly #producers: readonly Producer[]
  readonly #readers: readonly TailReader[]
  readonly #querier: OffsetQuerier
  readonly #deleter: RecordDeleter | undefined

  constructor(worlds: readonly ClientWorld[], shape: WorkloadShape, settings: LogWorkloadSettings) {
    this.#world = worlds[0]!
    this.#history = new LogHistory(shape)
    const topics = shape.topics.map(({ name }) => name)
    this.#producers = createProducers(worlds, this.#history, { topics, settings })
    this.#readers = Array.from(
      { length: settings.readers },
      (_, index) => new TailReader(worlds[index % HOSTS]!, this.#history, { name: `reader-${index}`, topics })
    )
    const intervalMs = Math.ceil(1000 / settings.queriesPerSecond)
    this.#querier = new OffsetQuerier(worlds[HOSTS - 1]!, this.#history, { name: 'asker', topics, intervalMs })
    if (settings.deletionsPerSecond === 0) return
    const pauseMs = Math.ceil(1000 / settings.deletionsPerSecond)
    this.#deleter = new RecordDeleter(worlds[0]!, this.#history, { name: 'deleter', topics, intervalMs: pauseMs })
  }

  get idle(): boolean {
    return this.#clients.every(({ idle }) => idle)
  }

  start(): void {
    for (const client of this.#clients) client.start()
  }

  stopAllButProducers(): void {
    for (const client of this.#clients) if (!(client instanceof Producer)) client.stop()
  }

  stop(): void {
    for (const client of this.#clients) client.stop()
  }

  counts(): Readonly<Record<string, number>> {
    const staleEnds = this.#history.partitions.reduce((sum, { claims }) => sum + claims.shortfallCount, 0)
    return { ...sumCounts(this.#clients.map(({ counts }) => counts)), staleEnds }
  }

  async check(): Promise<void> {
    for (const { client } of this.#clients) client.close()
    await readFinally(this.#world, this.#history.partitions)
    await this.#deleter?.settle()
  }

  get #clients(): readonly (Producer | TailReader | OffsetQuerier | RecordDeleter)[] {
    const deleters = this.#deleter === undefined ? [] : [this.#deleter]
    return [...this.#producers, ...this.#readers, this.#querier, ...deleters]
  }
}

function createProducers(
  worlds: readonly ClientWorld[],
  history: LogHistory,
  { topics, settings }: { readonly topics: readonly string[]; readonly settings: LogWorkloadSettings }
): Producer[] {
  const { idempotentProducers, allProducers, oneProducers, batchesPerSecond, deliveryTimeoutMs, valueBytesMin } =
    settings
  const kinds: SendKind[] = [
    ...Array.from({ length: idempotentProducers }, () => 'idempotent' as const),
    ...Array.from({ length: allProducers }, () => 'all' as const),
    ...Array.from({ length: oneProducers }, () => 'one' as const)
  ]
  const intervalMs = Math.ceil((1000 * kinds.length) / batchesPerSecond)
  return kinds.map(
    (kind, index) =>
      new Producer(worlds[index % HOSTS]!, history, {
        name: `${kind}-${index}`,
        kind,
        topics,
        intervalMs,
        deliveryTimeoutMs,
        valueBytesMin
      })
  )
}
