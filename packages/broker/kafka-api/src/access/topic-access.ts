import { TopicId } from '@gregor/base'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import type { Failure } from '../requests/handler.ts'
import { topicOperations } from '../metadata/authorized-operations.ts'
import type { TopicReference } from '../metadata/topic-reference.ts'
import type { GuardedCall } from './access.ts'
import type { ClientRights } from './client-rights.ts'
import { type Right, topic } from './rights.ts'

/**
 * Why the client may not do something with a topic. The right on a name is checked before anybody looks whether the topic exists.
 * An unknown id is refused as such, because the topic may appear before the handler looks for it.
 */
export function topicRefusal(
  { client, ports }: Pick<GuardedCall<never, never>, 'client' | 'ports'>,
  right: Right,
  reference: TopicReference
): Failure | undefined {
  if ('name' in reference) return client.check(right, reference.name)
  const name = ports.metadata.image.topics.get(TopicId(reference.id))?.name
  if (name === undefined) {
    return { errorCode: ErrorCode.UNKNOWN_TOPIC_ID, errorMessage: errorInfo(ErrorCode.UNKNOWN_TOPIC_ID).message }
  }
  // Who knows only the id does not learn the name.
  return client.may(right, name) ? undefined : client.refusal(right, reference.id)
}

/** The handlers name all operations where they are asked for; the client learns which of them it may do (KIP-430). */
export function withTopicOperations<
  Described extends {
    readonly name?: string | null | undefined
    readonly topicAuthorizedOperations?: number | undefined
  }
>(described: Described, client: ClientRights): Described {
  const { name, topicAuthorizedOperations: all } = described
  if (name == null || all === undefined) return described
  return { ...described, topicAuthorizedOperations: client.operations(topicOperations, topic, name) }
}
