import { type Acl, AclPatternType } from '@gregor/metadata/acls'
import { table } from '../format/table.ts'
import type { Report } from '../report.ts'
import type { Session } from '../session.ts'
import { anyAcl, readAcls, withoutAuthorizer } from './read.ts'
import { operationText, permissionText, principalOf, resourceText } from './words.ts'

/** `gregor acls list`. */
export async function listAcls(session: Session, { principal }: { readonly principal?: string }): Promise<Report> {
  const filter = principal === undefined ? anyAcl : { ...anyAcl, principal: principalOf(principal) }
  const acls = await readAcls(session, filter)
  if (acls === undefined) return { json: { authorizer: false, acls: [] }, text: withoutAuthorizer }
  return { json: { authorizer: true, acls: acls.map(aclJson) }, text: acls.length === 0 ? none : aclTable(acls) }
}

const none = 'There are no ACLs. `gregor acls add` adds one.'

export function aclTable(acls: readonly Acl[]): string {
  const rows = acls.map((acl) => [
    resourceText(acl),
    acl.patternType === AclPatternType.prefixed ? 'names that begin so' : '',
    acl.principal,
    permissionText(acl.permission),
    operationText(acl.operation),
    acl.host === '*' ? 'any' : acl.host
  ])
  const sorted = rows.toSorted((a, b) => (a.join(' ') < b.join(' ') ? -1 : 1))
  return table(['resource', 'pattern', 'principal', 'permission', 'operation', 'host'], sorted)
}

/** An ACL with Kafka's words in place of codes. */
export function aclJson(acl: Acl) {
  const { resourceName, patternType, principal, host, operation, permission } = acl
  return {
    resource: resourceText({ ...acl, resourceName: '' }).trim(),
    name: resourceName,
    prefixed: patternType === AclPatternType.prefixed,
    principal,
    host,
    operation: operationText(operation),
    permission: permissionText(permission)
  }
}
