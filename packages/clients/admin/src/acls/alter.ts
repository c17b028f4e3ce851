import { checked, type Cluster, KafkaError } from '@gregor/client'
import { type Acl, AclPatternType, AclPermission } from '@gregor/metadata/acls'
import { ErrorCode } from '@gregor/protocol'
import { CreateAclsApi } from '@gregor/protocol/messages/create-acls'
import { DeleteAclsApi } from '@gregor/protocol/messages/delete-acls'
import type { Report } from '../report.ts'
import type { Session } from '../session.ts'
import { aclJson, aclTable } from './list.ts'
import { askedAcls, withoutAuthorizer } from './read.ts'
import { operationOf, principalOf, type ResourceOptions, resourceOf } from './words.ts'

export interface AclOptions extends ResourceOptions {
  readonly prefix?: true
  readonly host: string
  readonly deny?: true
}

/** `gregor acls add`. */
export async function addAcls(
  { cluster }: Session,
  principal: string,
  operations: readonly string[],
  options: AclOptions
): Promise<Report> {
  const acls = aclsOf(principal, operations, options)
  await createAcls(cluster, acls)
  return { json: { added: acls.map(aclJson) }, text: `added:\n${aclTable(acls)}` }
}

export async function createAcls(cluster: Cluster, acls: readonly Acl[]): Promise<void> {
  const connection = await cluster.any()
  const { results } = await connection.request(CreateAclsApi, {
    creations: acls.map(({ patternType: resourcePatternType, permission: permissionType, ...acl }) => ({
      ...acl,
      resourcePatternType,
      permissionType
    }))
  })
  for (const { errorCode, errorMessage } of results) checkedChange(errorCode, 'the ACLs were not added', errorMessage)
}

/** `gregor acls remove`. */
export async function removeAcls(
  { cluster }: Session,
  principal: string,
  operations: readonly string[],
  options: AclOptions
): Promise<Report> {
  const removed = await deleteAcls(cluster, aclsOf(principal, operations, options))
  if (removed.length === 0) throw new KafkaError('there is no such ACL; `gregor acls list` lists all')
  return { json: { removed: removed.map(aclJson) }, text: `removed:\n${aclTable(removed)}` }
}

/** Resolves with those that were there. */
export async function deleteAcls(cluster: Cluster, acls: readonly Acl[]): Promise<Acl[]> {
  const connection = await cluster.any()
  const { filterResults } = await connection.request(DeleteAclsApi, { filters: acls.map(askedAcls) })
  const removed: Acl[] = []
  for (const [index, { errorCode, errorMessage, matchingAcls }] of filterResults.entries()) {
    checkedChange(errorCode, 'the ACLs were not removed', errorMessage)
    if (matchingAcls.length > 0) removed.push(acls[index]!)
  }
  return removed
}

function checkedChange(errorCode: number, what: string, message: string | null): void {
  if (errorCode === ErrorCode.SECURITY_DISABLED) throw new KafkaError(`${what}. ${withoutAuthorizer}`)
  checked(errorCode, what, message)
}

function aclsOf(principal: string, operations: readonly string[], options: AclOptions): readonly Acl[] {
  const resource = resourceOf(options)
  return operations.map((operation) => ({
    ...resource,
    patternType: options.prefix === true ? AclPatternType.prefixed : AclPatternType.literal,
    principal: principalOf(principal),
    host: options.host,
    operation: operationOf(operation),
    permission: options.deny === true ? AclPermission.deny : AclPermission.allow
  }))
}
