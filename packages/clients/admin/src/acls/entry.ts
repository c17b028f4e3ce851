import {
  type Acl,
  AclPatternType,
  AclPermission,
  AclResourceType,
  clusterResourceName,
  wildcard
} from '@gregor/metadata/acls'
import { InvalidInputError } from '@gregor/client'
import * as s from '../schema.ts'
import { operationOf, operationText, principalOf } from './words.ts'

const kinds = ['topic', 'group', 'cluster', 'transactionalId', 'delegationToken', 'user'] as const

export const accessFields = {
  principal: s.name('For example User:alice. A name without a type means a user.'),
  operation: s.name('For example Read, DescribeConfigs or All. Case-insensitive.'),
  resource: s.oneOf(kinds),
  name: s.optional(s.name('The name of the resource, or * for all. Required unless the resource is the cluster.'))
}

/** An input identifies exactly one ACL, even for removal. Omitted fields take their defaults and are not wildcards. */
export const aclInput = s.object({
  ...accessFields,
  prefixed: s.optional(s.boolean('Apply the ACL to all resources whose names start with the given name.')),
  host: s.optional(s.name('An IP address or a range such as 10.0.0.0/8. Default: * (any host).')),
  deny: s.optional(s.boolean('Deny the operation instead of allowing it.'))
})

/** This schema lets an ACL from a result be reused as an input. */
export const aclEntry = s.object({
  principal: s.string(),
  operation: s.string(),
  resource: s.oneOf(kinds),
  name: s.string(),
  prefixed: s.boolean(),
  host: s.string(),
  deny: s.boolean()
})

export type AclInput = s.Infer<typeof aclInput>
export type AclEntry = s.Infer<typeof aclEntry>

export const entryOf = (acl: Acl): AclEntry => ({
  principal: acl.principal,
  operation: operationText(acl.operation),
  resource: kinds.find((kind) => AclResourceType[kind] === acl.resourceType)!,
  name: acl.resourceName,
  prefixed: acl.patternType === AclPatternType.prefixed,
  host: acl.host,
  deny: acl.permission === AclPermission.deny
})

export function aclOf({ principal, operation, resource, name, prefixed, host = wildcard, deny }: AclInput): Acl {
  if (name === undefined && resource !== 'cluster')
    throw new InvalidInputError(`the name of the ${resource} is missing`)
  return {
    resourceType: AclResourceType[resource],
    resourceName: name ?? clusterResourceName,
    patternType: prefixed === true ? AclPatternType.prefixed : AclPatternType.literal,
    principal: principalOf(principal),
    host,
    operation: operationOf(operation),
    permission: deny === true ? AclPermission.deny : AclPermission.allow
  }
}
