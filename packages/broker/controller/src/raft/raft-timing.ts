import type { BrokerConfigValues } from '@gregor/config'
import type { RaftTiming } from './raft-driver.ts'

/** The number of ticks per election timeout. More ticks stagger elections better but cause more idle wakeups. */
const TICKS_PER_ELECTION = 10
const tickMs = { least: 10, most: 100 }

/**
 * Derives the Raft timing from the election timeout in milliseconds. If a connection breaks, an election starts before
 * the timeout expires.
 */
export function raftTiming(values: Pick<BrokerConfigValues, 'controller.quorum.election.timeout.ms'>): RaftTiming {
  const electionMs = values['controller.quorum.election.timeout.ms']
  const tick = Math.min(Math.max(Math.floor(electionMs / TICKS_PER_ELECTION), tickMs.least), tickMs.most)
  const electionTicks = Math.max(Math.ceil(electionMs / tick), 5)
  // An election timeout spans several heartbeats, so that one lost or late heartbeat does no harm.
  return { tickMs: tick, electionTicks, heartbeatTicks: Math.max(Math.floor(electionTicks / 5), 1) }
}
