import { totalmem } from 'node:os'
import type { Logger } from '@gregor/base'
import { socketLimitsFor } from '@gregor/kafka-api'
import { limitSocketBuffers } from '@gregor/log'

/**
 * A container's memory limit includes the kernel's socket buffers. Returns a function that fits those of a listener into
 * what the limit leaves above `brokerBytes`. Returns undefined if there is no limit.
 */
export function socketLimiter(
  brokerBytes: number,
  logger: Logger
): ((descriptor: number, connections: number) => void) | undefined {
  const limit = process.constrainedMemory()
  // Without a limit, Node reports either 0 or a value larger than the host's memory.
  if (!(limit > 0 && limit < totalmem())) return undefined
  const spareBytes = Math.max(limit - brokerBytes, limit / 5)
  let hasWarned = false
  return (descriptor, connections) => {
    const refused = limitSocketBuffers(descriptor, socketLimitsFor(connections, spareBytes))
    if (refused.length === 0 || hasWarned) return
    hasWarned = true
    logger.warn(
      { refused },
      "The kernel refused to limit the socket buffers, so many connections can exceed the container's memory limit. See docs/operate/sizing.md#memory"
    )
  }
}
