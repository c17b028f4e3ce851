import { ErrorCode } from '@gregor/protocol'
import {
  ListOffsetsApi,
  type ListOffsetsPartitionResponse,
  type ListOffsetsResponse
} from '@gregor/protocol/messages/list-offsets'
import { Violation } from '../../types.ts'
import { checkCode } from '../history/codes.ts'
import type { EndOffsetQuery } from '../history/offset-claims.ts'
import type { PartitionHistory } from '../history/partition-history.ts'
import { PeriodicClient } from './periodic-client.ts'

const LATEST = -1
const EARLIEST = -2
const MAX_TIMESTAMP = -3
/** Most queries ask for the latest offset, because that kind of query is the most likely to reveal a bug. */
const QUERIES: readonly number[] = [LATEST, LATEST, LATEST, EARLIEST, MAX_TIMESTAMP]

export class OffsetQuerier extends PeriodicClient {
  readonly #version = 7 + this.client.world.random.int(5)
  readonly counts = { asked: 0, answered: 0 }

  protected act(partition: PartitionHistory): void {
    const { random } = this.client.world
    const timestamp = QUERIES[random.int(QUERIES.length)]!
    const leadership = this.client.view.leadership(partition.topic, partition.index)
    this.busy = true
    if (leadership === undefined || leadership.leaderId < 0) return this.#recover()
    // The epoch lets a broker detect that the request was meant for a different leader. Clients are allowed to omit it.
    const currentLeaderEpoch = random.int(2) === 0 ? leadership.leaderEpoch : -1
    const partitions = [{ partitionIndex: partition.index, currentLeaderEpoch, timestamp }]
    const message = { replicaId: -1, topics: [{ name: partition.topic, partitions }], timeoutMs: 1000 }
    const end = partition.claims.ask()
    this.counts.asked++
    this.client.request(leadership.leaderId, { api: ListOffsetsApi, version: this.#version, message }, (response) =>
      this.#receive({ partition, timestamp, end }, response)
    )
  }

  #receive(
    { partition, timestamp, end }: { partition: PartitionHistory; timestamp: number; end: EndOffsetQuery },
    response: ListOffsetsResponse | undefined
  ): void {
    const result = response?.topics[0]?.partitions[0]
    if (result === undefined) return this.#recover()
    checkCode('ListOffsets', result.errorCode, `${this.client.name}, ${partition.name}`)
    if (result.errorCode !== ErrorCode.NONE) return this.#recover()
    this.counts.answered++
    this.busy = false
    this.#check(partition, { result, timestamp, end })
  }

  #check(
    { name, claims, deletions }: PartitionHistory,
    options: { readonly result: ListOffsetsPartitionResponse; readonly timestamp: number; readonly end: EndOffsetQuery }
  ): void {
    const { result, timestamp, end } = options
    const { offset, leaderEpoch } = result
    const who = this.client.name
    if (timestamp === LATEST) {
      if (offset < 0)
        throw new Violation('B29', `${name}: ${who} received a response saying that the latest offset is ${offset}`)
      return claims.answer(end, { leaderEpoch, claimed: offset, who })
    }
    if (timestamp === EARLIEST && (offset < 0 || offset > deletions.most)) {
      const most = `at most ${deletions.most} records were deleted`
      throw new Violation('P15', `${name}: ${who} received a response saying that the log starts at ${offset}; ${most}`)
    }
  }

  #recover(): void {
    this.client.backOff(() => (this.busy = false))
  }
}
