import { totalmem } from 'node:os'
import { socketLimitsFor } from '@gregor/kafka-api'
import { limitSocketBuffers } from '@gregor/log'

/**
 * A container's memory limit includes the kernel's socket buffers. Returns a function that fits those of a listener into
 * what the limit leaves above `brokerBytes`. Returns undefined if there is no limit.
 */
export function socketLimiter(brokerBytes: number): ((descriptor: number, connections: number) => void) | undefined {
  const limit = process.constrainedMemory()
  // Without a limit, Node reports either 0 or a value larger than the host's memory.
  if (!(limit > 0 && limit < totalmem())) return undefined
  const spareBytes = Math.max(limit - brokerBytes, limit / 5)
  return (descriptor, connections) => limitSocketBuffers(descriptor, socketLimitsFor(connections, spareBytes))
}
