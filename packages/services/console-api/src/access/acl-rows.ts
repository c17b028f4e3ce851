import { operationOf, operationText, principalOf } from '@gregor/admin/acls'
import {
  type Acl,
  AclPatternType,
  AclPermission,
  AclResourceType,
  clusterResourceName,
  wildcard
} from '@gregor/metadata/acls'
import type { Fields } from '../fields.ts'
import type { AclResourceKind, AclRow } from './answers.ts'

const kinds: readonly AclResourceKind[] = ['topic', 'group', 'cluster', 'transactionalId', 'delegationToken', 'user']

export function aclRow({
  principal,
  operation,
  resourceType,
  resourceName,
  patternType,
  host,
  permission
}: Acl): AclRow {
  return {
    principal,
    operation: operationText(operation),
    resource: kinds.find((kind) => AclResourceType[kind] === resourceType)!,
    name: resourceName,
    prefixed: patternType === AclPatternType.prefixed,
    host,
    deny: permission === AclPermission.deny
  }
}

/** The ACL of an `AclRow`. It names exactly one ACL, also when it serves as a filter. */
export function aclIn(row: Fields): Acl {
  const kind = row.oneOf('resource', kinds)
  return {
    resourceType: AclResourceType[kind],
    resourceName: kind === 'cluster' && !row.has('name') ? clusterResourceName : row.text('name'),
    patternType: row.flag('prefixed') ? AclPatternType.prefixed : AclPatternType.literal,
    principal: principalOf(row.text('principal')),
    host: row.has('host') ? row.text('host') : wildcard,
    operation: operationOf(row.text('operation')),
    permission: row.flag('deny') ? AclPermission.deny : AclPermission.allow
  }
}
