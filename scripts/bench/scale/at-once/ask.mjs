import { setTimeout as pause } from 'node:timers/promises'
import { FindCoordinatorApi } from '../../../../packages/shared/protocol/dist/messages/find-coordinator.js'
import { withConnection } from '../../connection.mjs'

/**
 * All Kafka clients retry on these errors. They mean that the coordinator is loading or has moved, or that a
 * transaction is still completing.
 */
const AGAIN = new Set([14, 15, 16, 51])
const AGAIN_MS = 20
const SECONDS_MAX = 60

/** Sends a request, retrying as a client would, and returns the response. */
export async function askUntilAnswered(ask) {
  for (const deadline = performance.now() + SECONDS_MAX * 1000; ; await pause(AGAIN_MS)) {
    const response = await ask()
    if (!AGAIN.has(response.errorCode) || performance.now() > deadline) return response
  }
}

/** Returns the port of each key's coordinator. `keyType` is 0 for groups and 1 for transactional ids. */
export async function coordinatorsOf(port, keys, keyType) {
  const find = () =>
    withConnection(port, (connection) => connection.request(FindCoordinatorApi, 4, { keyType, coordinatorKeys: keys }))
  for (const deadline = performance.now() + SECONDS_MAX * 1000; ; await pause(100)) {
    const { coordinators } = await find()
    if (coordinators.every(({ errorCode }) => errorCode === 0)) {
      return new Map(coordinators.map((coordinator) => [coordinator.key, coordinator.port]))
    }
    if (performance.now() > deadline) throw new Error('some keys have no coordinator')
  }
}
