import { ErrorCode } from '@gregor/protocol'
import type { PartitionData } from '@gregor/protocol/messages/fetch'
import { type IsolationLevel, type Position, fetchFrom } from './fetch.ts'
import type { MortalActor } from './mortal-actor.ts'

export interface Following {
  readonly positions: readonly Position[]
  readonly isolationLevel: IsolationLevel
  /** Handles the leader's response to a fetch from `position`, and advances that position. */
  readonly take: (position: Position, data: PartitionData) => void
}

/** Fetches continuously from the current leaders until the reader stops. */
export async function followLeaders(reader: MortalActor, following: Following): Promise<void> {
  await Promise.all(reader.stage.world.brokerIds.map((nodeId) => followOne(reader, nodeId, following)))
}

/** Fetches the partitions that one broker leads. */
async function followOne(reader: MortalActor, nodeId: number, following: Following): Promise<void> {
  const { positions, isolationLevel } = following
  for (let failures = 0; reader.running;) {
    const led = positions.flatMap((position) => {
      const leader = reader.leaderOf(position.partition)
      return leader?.leaderId === nodeId ? [{ position, leaderEpoch: leader.leaderEpoch }] : []
    })
    const asked = led.map(({ position, leaderEpoch }) => ({ ...position, leaderEpoch }))
    const response = led.length === 0 ? undefined : await fetchFrom(reader, nodeId, asked, isolationLevel)
    // If this broker was frozen, a newer leader may have responded first. Clients then ignore the stale response.
    const isStale = (position: Position, index: number): boolean => position.offset !== asked[index]!.offset
    const good = led.filter(
      ({ position }, index) =>
        isStale(position, index) || takeGood(reader, position, { data: response?.get(position.partition), following })
    )
    if (good.length === led.length && led.length > 0) failures = 0
    else if (reader.running) await reader.backOff(failures++)
  }
}

/** Returns true if the leader responded successfully, even if the response has no records. */
function takeGood(
  reader: MortalActor,
  position: Position,
  { data, following }: { readonly data: PartitionData | undefined; readonly following: Following }
): boolean {
  if (data === undefined || reader.crashed) return false
  const { errorCode, currentLeader } = data
  const { topic, complain } = reader.stage
  const { partition, offset } = position
  if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
    complain(`${reader.name}, partition ${partition}: offset ${offset}, which was read up to, is out of range`)
  }
  if (currentLeader.leaderId >= 0) reader.client.view.hint(topic, partition, currentLeader)
  if (errorCode !== ErrorCode.NONE) return false
  following.take(position, data)
  return true
}
