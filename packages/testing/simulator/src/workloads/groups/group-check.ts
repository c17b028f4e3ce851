import { ErrorCode } from '@gregor/protocol'
import { Violation, type ClientWorld } from '../../types.ts'
import { GroupClient } from './group-client.ts'
import type { GroupHistory } from './group-history.ts'
import type { GroupMember } from './group-member.ts'
import { readOffset } from './group-offsets.ts'

const ATTEMPTS_MAX = 200
/** The extra time that a group may take to stabilize after its timeouts have expired (C5). */
const GRACE_MS = 5000
const POLL_INTERVAL_MS = 50

/** C3: reads back every committed offset from the coordinator. A Violation is thrown from the response handler. */
export async function checkOffsets(world: ClientWorld, history: GroupHistory): Promise<void> {
  const client = new GroupClient(world, { name: `final-${history.groupId}`, groupId: history.groupId })
  for (const partition of history.partitions) await readWithRetries(client, history, partition)
  client.die()
}

function readWithRetries(client: GroupClient, history: GroupHistory, partition: string): Promise<void> {
  let attemptsLeft = ATTEMPTS_MAX
  return new Promise((resolve, reject) => {
    const attempt = (): void => client.find(() => readOffset({ client, history, partition, isFinal: true }, settle))
    const settle = (errorCode: number | undefined): void => {
      if (errorCode === ErrorCode.NONE) return resolve()
      if (attemptsLeft-- > 0) return client.pause(attempt)
      const message = `group ${history.groupId}: the committed offset of ${partition} cannot be read, code ${errorCode}`
      reject(new Violation('C5', message))
    }
    attempt()
  })
}

/**
 * C5: new members must form a stable group before the deadline, and all partitions must be assigned to them. After the
 * check, the members leave the group.
 */
export function checkStable(
  world: ClientWorld,
  history: GroupHistory,
  members: readonly GroupMember[],
  settleMs: number
): Promise<void> {
  const deadlineMs = world.clock.monotonicMs() + settleMs + GRACE_MS
  for (const member of members) member.start()
  return new Promise((resolve, reject) => {
    const poll = (): void => {
      if (isStable(history, members)) {
        let left = members.length
        for (const member of members) member.retire(() => --left === 0 && resolve())
        return
      }
      if (world.clock.monotonicMs() < deadlineMs) return void world.scheduler.after(POLL_INTERVAL_MS, poll)
      const seen = members.map(({ generation, owned }) => `${generation} with ${owned.length}`).join(', ')
      const message = `group ${history.groupId} did not stabilize within ${settleMs + GRACE_MS} ms: ${seen}`
      reject(new Violation('C5', message))
    }
    poll()
  })
}

function isStable({ partitions }: GroupHistory, members: readonly GroupMember[]): boolean {
  const generation = members[0]?.generation ?? -1
  if (generation < 0 || members.some((member) => member.generation !== generation)) return false
  const owned = new Set(members.flatMap((member) => member.owned))
  return owned.size === partitions.length
}
