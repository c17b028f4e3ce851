/** The data that the kernel may hold for one connection. */
export interface SocketLimits {
  readonly receiveBytes: number
  /** Whether the kernel may enlarge the receive buffer, which a fast and distant producer needs. */
  readonly mayGrow: boolean
  /** Bytes that are on their way to the client do not count, so this does not slow down a distant consumer. */
  readonly unsentBytes: number
}

/** Linux starts every connection with a receive buffer of this size. */
const RECEIVE_BYTES_MAX = 128 * 1024
const UNSENT_BYTES_MAX = 4 * 1024 * 1024
const BYTES_MIN = 8 * 1024

/**
 * Returns the limits for the next connection, given the memory that a container has left for the kernel's buffers.
 *
 * A receive window cannot be taken back, so a connection keeps the limits that it starts with. The n-th connection gets
 * 1/n of what the first one gets. The sum then grows only with the logarithm of the number of connections.
 */
export function socketLimitsFor(connections: number, spareBytes: number): SocketLimits {
  const bytes = Math.max(BYTES_MIN, Math.floor(spareBytes / 16 / (connections + 1)))
  return {
    receiveBytes: Math.min(bytes, RECEIVE_BYTES_MAX),
    mayGrow: bytes >= RECEIVE_BYTES_MAX,
    unsentBytes: Math.min(bytes, UNSENT_BYTES_MAX)
  }
}
