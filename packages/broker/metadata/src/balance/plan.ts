import type { BrokerLoad } from './broker-load.ts'
import type { BalancePartition, Move, MoveReason } from './cluster.ts'
import type { ClusterLoad } from './cluster-load.ts'

/** The moves planned so far. The load is updated as if these moves had finished. */
export class Plan {
  readonly moves: Move[] = []
  readonly #load: ClusterLoad
  readonly #movesMax: number
  readonly #moved = new Set<BalancePartition>()

  constructor(load: ClusterLoad, movesMax: number) {
    this.#load = load
    this.#movesMax = movesMax
  }

  get full(): boolean {
    return this.moves.length >= this.#movesMax
  }

  /** A partition moves at most once per plan, so that all moves of a plan can run concurrently. */
  hasMoved(partition: BalancePartition): boolean {
    return this.#moved.has(partition)
  }

  add(partition: BalancePartition, from: BrokerLoad, to: BrokerLoad, reason: MoveReason): void {
    const replicas = partition.replicas.map((id) => (id === from.id ? to.id : id))
    this.moves.push({ partition, from: from.id, to: to.id, replicas, reason })
    this.#moved.add(partition)
    this.#load.move(partition, from, to)
  }
}
