import { ErrorCode } from '@gregor/protocol'
import type { LinkedTopics, MetadataSource } from '../ports.ts'
import type { Failure } from '../requests/handler.ts'

export interface LinkedTopicPorts {
  readonly metadata: MetadataSource
  readonly linkedTopics?: LinkedTopics | undefined
}

/** Whether a link may claim the names of new topics. If not, the code for links need not be loaded. */
export const hasForwardingLink = ({ metadata, linkedTopics }: LinkedTopicPorts): boolean =>
  linkedTopics !== undefined &&
  metadata.image.links.values().some(({ forwardsWrites, state }) => forwardsWrites && state !== 'ended')

/** Returns a failure for each topic that only the source of a link may create. */
export async function refuseLinkedTopics(
  { linkedTopics }: LinkedTopicPorts,
  names: readonly string[],
  { isAutomatic = false } = {}
): Promise<Map<string, Failure>> {
  const claimed = (await linkedTopics?.(names, { isAutomatic })) ?? []
  return new Map(
    claimed.map(({ name, reason, isCreated }) => {
      // A client keeps asking for a topic that is created on first use, until its mirror exists.
      const pending = isCreated ? ErrorCode.LEADER_NOT_AVAILABLE : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
      return [name, { errorCode: isAutomatic ? pending : ErrorCode.POLICY_VIOLATION, errorMessage: reason }]
    })
  )
}
