import type { PartitionData } from '@gregor/protocol/messages/fetch'
import type { CommittedPoll } from '../checker/history.ts'
import type { Stage } from './actor.ts'
import { takeCommitted } from './committed-records.ts'
import { IsolationLevel, type Position } from './fetch.ts'
import { followLeaders } from './follow-leaders.ts'
import { MortalActor } from './mortal-actor.ts'

const lookEveryMs = 1000
/** The average number of loop iterations between crashes of the reader. */
const restartOneIn = 15
/**
 * A restarted reader rewinds by at most this many offsets. Its new position is often in the middle of a transaction.
 */
const stepsBackMax = 500

/** A `read_committed` consumer that reads all partitions. It crashes occasionally. */
export class CommittedReader extends MortalActor {
  readonly positions: readonly Position[]
  readonly #mayCrash: () => boolean

  constructor(
    stage: Stage,
    options: {
      readonly name: string
      readonly before: CommittedReader | undefined
      readonly mayCrash: () => boolean
    }
  ) {
    super(stage, options.name)
    this.#mayCrash = options.mayCrash
    this.positions = Array.from({ length: stage.partitions }, (_, partition) => {
      const reached = options.before?.positions[partition]?.offset ?? 0
      return { partition, offset: Math.max(0, reached - stage.world.random.int(stepsBackMax)) }
    })
  }

  protected override async live(): Promise<void> {
    const { readCommitted: isolationLevel } = IsolationLevel
    const take = (position: Position, data: PartitionData): void => this.#take(position, data)
    await Promise.all([followLeaders(this, { positions: this.positions, isolationLevel, take }), this.#endanger()])
  }

  #take(position: Position, data: PartitionData): void {
    const poll = committedPoll(this.name, { position, data, readMs: this.stage.world.clock.monotonicMs() })
    if (poll.next === poll.from) return
    this.stage.history.committedPolls.push(poll)
    position.offset = poll.next
  }

  async #endanger(): Promise<void> {
    const { random } = this.stage.world
    while (this.running) {
      await this.pause(lookEveryMs)
      if (this.running && this.#mayCrash() && random.int(restartOneIn) === 0) this.crash()
    }
  }
}

/** Converts a fetch response into the poll that a `read_committed` reader sees. */
export function committedPoll(
  reader: string,
  { position, data, readMs }: { readonly position: Position; readonly data: PartitionData; readonly readMs: number }
): CommittedPoll {
  const { partition, offset: from } = position
  const { records: bytes, abortedTransactions, highWatermark, lastStableOffset } = data
  const taken = takeCommitted(bytes ?? Buffer.alloc(0), { from, aborted: abortedTransactions ?? [] })
  return { reader, partition, from, ...taken, highWatermark, lastStableOffset, readMs }
}
