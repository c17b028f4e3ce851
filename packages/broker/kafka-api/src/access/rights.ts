import { AclOperation, AclResourceType } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'

type Operation = Exclude<keyof typeof AclOperation, 'any' | 'all'>
type Resource = 'topic' | 'group' | 'cluster' | 'transactionalId' | 'delegationToken' | 'user'

export interface Right {
  /** In Kafka's spelling: 'DescribeConfigs'. */
  readonly name: string
  readonly resource: Resource
  readonly operation: number
  readonly resourceType: number
  /** The error code for a client that does not have this permission. */
  readonly errorCode: number
}

export type Rights = Readonly<Record<Operation, Right>>

function rightsOn(resource: Resource, errorCode: number): Rights {
  const resourceType = AclResourceType[resource]
  const operations = Object.entries(AclOperation).filter(([key]) => key !== 'any' && key !== 'all')
  return Object.fromEntries(
    operations.map(([key, operation]): [string, Right] => [
      key,
      { name: key[0]!.toUpperCase() + key.slice(1), resource, operation, resourceType, errorCode }
    ])
  ) as unknown as Rights
}

export const topic = rightsOn('topic', ErrorCode.TOPIC_AUTHORIZATION_FAILED)
export const group = rightsOn('group', ErrorCode.GROUP_AUTHORIZATION_FAILED)
export const cluster = rightsOn('cluster', ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
export const transactionalId = rightsOn('transactionalId', ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED)
export const delegationToken = rightsOn('delegationToken', ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED)
export const user = rightsOn('user', ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED)
