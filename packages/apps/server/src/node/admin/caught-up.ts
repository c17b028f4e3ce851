import { type BrokerId, NO_BROKER } from '@gregor/base'
import { count } from '@gregor/base/format'
import type { ControllerNode } from '@gregor/controller'
import { addingReplicas, type PartitionImage } from '@gregor/metadata'
import type { Readiness } from '../node.ts'

type Controller = Pick<ControllerNode, 'image' | 'onDelta' | 'quorumStatus'>

const keyOf = ({ topicId, partition }: PartitionImage): string => `${topicId}-${partition}`

/**
 * Tracks whether a node has caught up since it was last started or fenced. Once the node has caught up, it is safe to
 * stop the next node. Readiness probes use the result, and clients bootstrap only from ready nodes. For that reason,
 * the check ignores anything that could make all nodes unready at the same time: replicas that fall behind after the
 * node has caught up, replicas that are being added, and leaderless partitions. A leaderless partition may be waiting
 * for a node that has not started yet.
 */
export class CaughtUp {
  readonly #controller: Controller
  readonly #nodeId: BrokerId
  /** The replicas that have not caught up since the broker's registration changed. Undefined means all replicas. */
  #pending: ReadonlySet<string> | undefined

  constructor(controller: Controller, nodeId: BrokerId) {
    this.#controller = controller
    this.#nodeId = nodeId
    controller.onDelta(({ brokers }) => {
      if (brokers.includes(nodeId)) this.#pending = undefined
    })
  }

  /** Call this only while the node is ready. At other times, its metadata may be stale. */
  check(): Readiness {
    const { image, quorumStatus } = this.#controller
    const shouldVote = image.quorumMembers.get(this.#nodeId)?.voter === true
    if (shouldVote && !(quorumStatus?.voting === true && quorumStatus.confState.voters.includes(this.#nodeId))) {
      return { ready: false, detail: 'catching up: has not rejoined the quorum as a voter yet' }
    }
    const behind = this.#stillPending().filter(({ leader }) => leader !== NO_BROKER)
    if (behind.length === 0) return { ready: true, detail: 'caught up' }
    return { ready: false, detail: `catching up: ${count(behind.length, 'replica')} (see gregor doctor)` }
  }

  #stillPending(): PartitionImage[] {
    if (this.#pending?.size === 0) return []
    const { image } = this.#controller
    const pending = [...image.partitionsOf(this.#nodeId)].filter((partition) => {
      if (partition.isr.includes(this.#nodeId) || this.#pending?.has(keyOf(partition)) === false) return false
      const move = image.reassignment(partition.topicId, partition.partition)
      return move === undefined || !addingReplicas(move).includes(this.#nodeId)
    })
    this.#pending = new Set(pending.map(keyOf))
    return pending
  }
}
