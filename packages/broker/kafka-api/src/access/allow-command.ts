import { type Acl, AclPatternType, wildcard } from '@gregor/metadata'
import type { Permission } from './permissions.ts'

const options = {
  topic: '--topic',
  group: '--group',
  transactionalId: '--transactional-id',
  delegationToken: '--delegation-token',
  user: '--user-principal'
} as const

/** Returns the command that an administrator can run to grant a permission. */
export function allowCommand(principal: string, permission: Permission, name: string): string {
  const resource = permission.resource === 'cluster' ? '--cluster' : `${options[permission.resource]} ${quoted(name)}`
  return `To allow it: kafka-acls --add --allow-principal ${quoted(principal)} --operation ${permission.name} ${resource}`
}

/** Describes the deny ACL that must be removed before the operation can be allowed. */
export function denyingText({ principal, host, resourceName, patternType }: Acl): string {
  const pattern = patternType === AclPatternType.prefixed ? `names that start with ${resourceName}` : resourceName
  const where = host === wildcard ? '' : ` at ${host}`
  return `An ACL denies this operation to ${principal}${where} for ${pattern}. Remove the ACL with kafka-acls --remove --deny-principal`
}

function quoted(text: string): string {
  return /^[\w.:@%+=,/-]+$/.test(text) ? text : `'${text.replaceAll("'", String.raw`'\''`)}'`
}
