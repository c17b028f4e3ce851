import { AclOperation, AclResourceType } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'

type Operation = Exclude<keyof typeof AclOperation, 'any' | 'all'>
type Resource = 'topic' | 'group' | 'cluster' | 'transactionalId' | 'delegationToken' | 'user'

export interface Permission {
  /** The name as Kafka spells it, such as 'DescribeConfigs'. */
  readonly name: string
  readonly resource: Resource
  readonly operation: number
  readonly resourceType: number
  /** The error code for a client that does not have this permission. */
  readonly errorCode: number
}

export type Permissions = Readonly<Record<Operation, Permission>>

function permissionsOn(resource: Resource, errorCode: number): Permissions {
  const resourceType = AclResourceType[resource]
  const operations = Object.entries(AclOperation).filter(([key]) => key !== 'any' && key !== 'all')
  return Object.fromEntries(
    operations.map(([key, operation]): [string, Permission] => [
      key,
      { name: key[0]!.toUpperCase() + key.slice(1), resource, operation, resourceType, errorCode }
    ])
  ) as unknown as Permissions
}

export const topic = permissionsOn('topic', ErrorCode.TOPIC_AUTHORIZATION_FAILED)
export const group = permissionsOn('group', ErrorCode.GROUP_AUTHORIZATION_FAILED)
export const cluster = permissionsOn('cluster', ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
export const transactionalId = permissionsOn('transactionalId', ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED)
export const delegationToken = permissionsOn('delegationToken', ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED)
export const user = permissionsOn('user', ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED)
