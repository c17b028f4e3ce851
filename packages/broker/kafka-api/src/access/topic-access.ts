import { TopicId } from '@gregor/base'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import type { Failure } from '../requests/handler.ts'
import { topicOperations } from '../metadata/authorized-operations.ts'
import type { TopicReference } from '../metadata/topic-reference.ts'
import type { GuardedCall } from './access.ts'
import type { ClientPermissions } from './client-permissions.ts'
import { type Permission, topic } from './permissions.ts'

/**
 * Returns an error if the client is not allowed to perform the operation on the topic. If the topic is given by name,
 * the permission check comes before the existence check. An unknown topic id is rejected right away. Otherwise, the
 * topic could appear between this check and the handler's lookup.
 */
export function topicRefusal(
  { client, ports }: Pick<GuardedCall<never, never>, 'client' | 'ports'>,
  permission: Permission,
  reference: TopicReference
): Failure | undefined {
  if ('name' in reference) return client.check(permission, reference.name)
  const name = ports.metadata.image.topics.get(TopicId(reference.id))?.name
  if (name === undefined) {
    return { errorCode: ErrorCode.UNKNOWN_TOPIC_ID, errorMessage: errorInfo(ErrorCode.UNKNOWN_TOPIC_ID).message }
  }
  // Do not reveal the topic name to a client that sent only the id.
  return client.may(permission, name) ? undefined : client.refusal(permission, reference.id)
}

/** If the client asked for its authorized operations, this removes the ones that it may not perform (KIP-430). */
export function withTopicOperations<
  Described extends {
    readonly name?: string | null | undefined
    readonly topicAuthorizedOperations?: number | undefined
  }
>(described: Described, client: ClientPermissions): Described {
  const { name, topicAuthorizedOperations: all } = described
  if (name == null || all === undefined) return described
  return { ...described, topicAuthorizedOperations: client.operations(topicOperations, topic, name) }
}
