import * as s from '@gregor/admin/schema'
import type { BrokerId } from '@gregor/base'
import { type Cluster, unlessFailed } from '@gregor/client'
import { epochSumOf, internalTopics, type MetadataImage } from '@gregor/metadata'
import { type NodeCall, nodeCall } from '@gregor/runtime/calls'
import type { LinkPorts } from '../ports.ts'
import { type GroupOffsets, readGroupsAt } from '../state/offsets/read-offsets.ts'
import { type SourceTopicState, topicStatesOf } from '../state/offsets/source-ends.ts'

type CutPorts = Pick<LinkPorts, 'image' | 'clock' | 'call' | 'coordinators'>

/** The state of a cluster at a moment when each transaction was committed in all of its partitions or in none. */
export interface Cut {
  readonly topics: ReadonlyMap<string, SourceTopicState>
  /**
   * Only the groups that commit offsets in transactions, so that many other groups do not lengthen the hold. Read the
   * others before the cut.
   */
  readonly groups: readonly GroupOffsets[]
  /** How long commits had to wait. */
  readonly heldMs: number
}

/**
 * Changes with every election and every new partition. If all brokers have the same value throughout a hold, they agree
 * on who coordinates each transaction and who leads each partition.
 */
function leadersDigest({ topics }: MetadataImage): number {
  let sum = 0
  for (const topic of topics.values()) sum += epochSumOf(topic) + topic.partitions.length
  return sum
}

/** Takes cuts of this cluster. */
export class CutTaker {
  readonly #ports: CutPorts

  readonly #hold = nodeCall({
    name: 'links.hold-commits',
    runsOn: 'named broker',
    permission: 'brokers',
    timeoutMs: 500,
    input: s.object({ broker: s.integer(), digest: s.integer() }),
    result: s.nullable(s.object({ hold: s.integer(), groups: s.array(s.string()) })),
    run: async (_, { digest }) => {
      const { image, coordinators } = this.#ports
      const hold = leadersDigest(image) === digest ? await coordinators.transactions.holdCommits() : undefined
      return hold === undefined ? null : { hold, groups: coordinators.groups.transactionalGroups() }
    }
  })

  readonly #release = nodeCall({
    name: 'links.release-commits',
    runsOn: 'named broker',
    permission: 'brokers',
    timeoutMs: 500,
    input: s.object({ broker: s.integer(), digest: s.integer(), hold: s.integer() }),
    result: s.boolean(),
    run: (_, { digest, hold }) =>
      this.#ports.coordinators.transactions.releaseCommits(hold) && leadersDigest(this.#ports.image) === digest
  })

  readonly calls: readonly NodeCall[] = [this.#hold, this.#release]

  constructor(ports: CutPorts) {
    this.#ports = ports
  }

  /** Reads what the user of `cluster` may see. Resolves with undefined if a broker could not hold its commits. */
  async take(cluster: Cluster, isTopicWanted: (topic: string) => boolean): Promise<Cut | undefined> {
    const { image, clock, call } = this.#ports
    const digest = leadersDigest(image)
    const brokers = [...image.brokers.values()].flatMap(({ id, fenced }) => (fenced ? [] : id))
    // A coordinator that is down may have written only some markers of a transaction.
    const coordinators = image.topicByName(internalTopics.transactionState)?.partitions ?? []
    if (coordinators.some(({ leader }) => !brokers.includes(leader))) return undefined
    const metadata = await cluster.metadata(null)
    const wanted = { ...metadata, topics: metadata.topics.filter(({ name }) => isTopicWanted(name!)) }
    // Connect first, so that commits do not wait for that.
    await Promise.all(brokers.map((broker) => cluster.broker(broker)))

    const startMs = clock.monotonicMs()
    const holdAt = async (broker: BrokerId) => {
      const held = await unlessFailed(call(this.#hold, { broker, digest }))
      return held ? [{ broker, ...held }] : []
    }
    const holds = (await Promise.all(brokers.map(holdAt))).flat()
    const read = async () => {
      const found = holds.map(async ({ broker, groups }) => readGroupsAt(await cluster.broker(broker), groups))
      // The offsets come first, so that none is beyond its partition's end.
      const groups = (await Promise.all(found)).flat()
      return { groups, topics: await topicStatesOf(cluster, wanted) }
    }
    const state = holds.length === brokers.length ? await unlessFailed(read()) : undefined
    const released = await Promise.all(
      holds.map(({ broker, hold }) => unlessFailed(call(this.#release, { broker, digest, hold })))
    )
    if (state === undefined || !released.every(Boolean)) return undefined
    return { ...state, heldMs: clock.monotonicMs() - startMs }
  }
}
