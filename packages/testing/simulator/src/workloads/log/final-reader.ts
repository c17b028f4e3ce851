import { asError } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { FetchApi, type FetchResponse } from '@gregor/protocol/messages/fetch'
import { ListOffsetsApi, type ListOffsetsResponse } from '@gregor/protocol/messages/list-offsets'
import { Violation, type ClientWorld } from '../../types.ts'
import { Client } from '../client/client.ts'
import { checkCode } from '../history/codes.ts'
import { checkFinal } from '../history/final-check.ts'
import type { PartitionHistory } from '../history/partition-history.ts'
import { advance, ask, startOf, type ReadPosition } from './read-position.ts'

/** The reader reports a partition as unreadable after this many attempts. */
const ATTEMPTS_MAX = 200

/** Reads a whole partition from its leader. Stops at the first end offset that the leader reports. */
class FinalReader {
  readonly #client: Client
  readonly #position: ReadPosition
  readonly #done: (failure: Error | undefined) => void
  #start = 0
  #end: number | undefined
  #attemptsLeft = ATTEMPTS_MAX

  constructor(world: ClientWorld, history: PartitionHistory, done: (failure: Error | undefined) => void) {
    this.#client = new Client(world, { name: `final-${history.name}`, topics: [history.topic] })
    this.#position = startOf(history)
    this.#done = done
  }

  start(): void {
    this.#client.refresh(() => this.#guard(() => this.#next()))
  }

  /** Runs `step`. If it throws a violation, the violation is passed to `done`. */
  #guard(step: () => void): void {
    try {
      step()
    } catch (error) {
      this.#finish(asError(error))
    }
  }

  #finish(failure: Error | undefined): void {
    this.#client.close()
    this.#done(failure)
  }

  #next(): void {
    const { history, offset } = this.#position
    const leadership = this.#client.view.leadership(history.topic, history.index)
    if (leadership === undefined || leadership.leaderId < 0) return this.#retry('it has no leader')
    this.#position.leaderEpoch = leadership.leaderEpoch
    if (this.#end === undefined) return this.#askEnd(leadership.leaderId)
    if (offset < this.#end) return this.#fetch(leadership.leaderId)
    checkFinal(history, { start: this.#start, end: offset })
    this.#finish(undefined)
  }

  #retry(why: string): void {
    if (this.#attemptsLeft-- === 0) {
      const { history, offset } = this.#position
      throw new Violation('L1', `${history.name} cannot be read beyond offset ${offset}: ${why}`)
    }
    this.#client.backOff(() => this.#guard(() => this.#next()))
  }

  #askEnd(leaderId: number): void {
    const { history, leaderEpoch } = this.#position
    const partitions = [{ partitionIndex: history.index, currentLeaderEpoch: leaderEpoch, timestamp: -1 }]
    const message = { replicaId: -1, topics: [{ name: history.topic, partitions }], timeoutMs: 1000 }
    const end = history.claims.ask()
    const receive = (response: ListOffsetsResponse | undefined): void => {
      const result = response?.topics[0]?.partitions[0]
      if (result === undefined) return this.#retry('the leader did not return the end offset')
      checkCode('ListOffsets', result.errorCode, `${this.#client.name}, ${history.name}`)
      if (result.errorCode !== ErrorCode.NONE) return this.#retry(`ListOffsets failed with ${result.errorCode}`)
      history.claims.answer(end, { leaderEpoch, claimed: result.offset, who: this.#client.name })
      this.#end = result.offset
      this.#next()
    }
    this.#client.request(leaderId, { api: ListOffsetsApi, version: 10, message }, (response) =>
      this.#guard(() => receive(response))
    )
  }

  #fetch(leaderId: number): void {
    const position = this.#position
    const { history, offset: fetchOffset, leaderEpoch, lastEpoch } = position
    const was = ask(this.#client.name, position)
    const requested = { partition: history.index, fetchOffset, partitionMaxBytes: 1 << 20 }
    const partitions = [{ ...requested, currentLeaderEpoch: leaderEpoch, lastFetchedEpoch: lastEpoch }]
    const topicId = this.#client.view.topicId(history.topic)
    const message = {
      maxWaitMs: 500,
      minBytes: 1,
      sessionId: 0,
      sessionEpoch: -1,
      topics: [{ topic: history.topic, topicId, partitions }]
    }
    const receive = (response: FetchResponse | undefined): void => {
      const data = response?.responses[0]?.partitions[0]
      if (response === undefined || data === undefined) return this.#retry('the leader did not respond')
      checkCode('FetchTop', response.errorCode, this.#client.name)
      checkCode('Fetch', data.errorCode, `${this.#client.name}, ${history.name}`)
      advance(position, was, data)
      if (data.errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) this.#start = position.offset
      if (position.offset === fetchOffset)
        return this.#retry(`Fetch returned no records, with error code ${data.errorCode}`)
      this.#next()
    }
    this.#client.request(leaderId, { api: FetchApi, version: 13, message }, (response) =>
      this.#guard(() => receive(response))
    )
  }
}

/** Reads and checks all partitions concurrently. Rejects with the first Violation. */
export async function readFinally(world: ClientWorld, partitions: readonly PartitionHistory[]): Promise<void> {
  await Promise.all(
    partitions.map(
      (history) =>
        new Promise<void>((resolve, reject) => {
          const done = (failure: Error | undefined): void => (failure === undefined ? resolve() : reject(failure))
          new FinalReader(world, history, done).start()
        })
    )
  )
}
