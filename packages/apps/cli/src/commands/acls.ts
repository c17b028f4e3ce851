import type { InputOf, Session } from '@gregor/admin'
import {
  type AclEntry,
  type AclInput,
  aclOf,
  addAcls,
  checkAccess,
  entryOf,
  listAcls,
  reasonOf,
  removeAcls,
  resourceText,
  withoutAuthorizer
} from '@gregor/admin/acls'
import { InvalidInputError } from '@gregor/client'
import { table } from '../format/table.ts'
import type { Report } from '../report.ts'

/** Exactly one of the resource options must be given. */
export interface AclOptions {
  readonly topic?: string
  readonly group?: string
  readonly transactionalId?: string
  readonly delegationToken?: string
  readonly userPrincipal?: string
  readonly cluster?: true
  readonly host: string
  readonly prefix?: true
  readonly deny?: true
}

export async function list(session: Session, input: InputOf<typeof listAcls>): Promise<Report> {
  const { authorizer, acls } = await listAcls.run(session, input)
  const none = authorizer ? 'There are no ACLs. Use `gregor acls add` to create one.' : withoutAuthorizer
  return { json: { authorizer, acls: acls.map(aclJson) }, text: acls.length === 0 ? none : aclTable(acls) }
}

export async function add(
  session: Session,
  principal: string,
  operations: readonly string[],
  options: AclOptions
): Promise<Report> {
  const acls = operations.map((operation) => entryFor(principal, operation, options))
  await addAcls.run(session, { acls })
  return { json: { added: acls.map(aclJson) }, text: `added:\n${aclTable(acls)}` }
}

export async function remove(
  session: Session,
  principal: string,
  operations: readonly string[],
  options: AclOptions
): Promise<Report> {
  const { acls } = await removeAcls.run(session, {
    acls: operations.map((operation) => entryFor(principal, operation, options))
  })
  return { json: { removed: acls.map(aclJson) }, text: `removed:\n${aclTable(acls)}` }
}

export async function check(
  session: Session,
  principal: string,
  operation: string,
  options: AclOptions
): Promise<Report> {
  const access = entryFor(principal, operation, options)
  const { allowed, rule, requiredTopic } = await checkAccess.run(session, access)
  if (rule === 'no authorizer') return { json: { allowed, rule }, text: `Yes. ${withoutAuthorizer}` }
  const sentence = `${access.principal} ${allowed ? 'may' : 'may not'} ${access.operation} on ${resourceText(aclOf(access))}`
  return {
    json: { allowed, rule: typeof rule === 'string' ? rule : aclJson(rule), requiredTopic },
    text: `${allowed ? 'Yes' : 'No'}: ${sentence}. ${reasonOf({ rule: typeof rule === 'string' ? rule : aclOf(rule), requiredTopic })}`,
    healthy: allowed
  }
}

function entryFor(principal: string, operation: string, options: AclOptions): AclEntry {
  const { topic, group, transactionalId, delegationToken, userPrincipal: user, host, prefix: prefixed, deny } = options
  const resources = Object.entries({ topic, group, transactionalId, delegationToken, user })
    .filter(([, name]) => name !== undefined)
    .map(([resource, name]) => ({ resource: resource as AclInput['resource'], name }))
  if (options.cluster === true) resources.push({ resource: 'cluster', name: undefined })
  if (resources.length !== 1)
    throw new InvalidInputError('specify exactly one resource: --topic, --group, --transactional-id or --cluster')
  return entryOf(aclOf({ ...resources[0]!, principal, operation, host, prefixed, deny }))
}

function aclTable(acls: readonly AclEntry[]): string {
  const rows = acls.map((acl) => [
    resourceText(aclOf(acl)),
    acl.prefixed ? 'prefixed' : '',
    acl.principal,
    acl.deny ? 'Deny' : 'Allow',
    acl.operation,
    acl.host === '*' ? 'any' : acl.host
  ])
  const sorted = rows.toSorted((a, b) => (a.join(' ') < b.join(' ') ? -1 : 1))
  return table(['resource', 'pattern', 'principal', 'permission', 'operation', 'host'], sorted)
}

function aclJson(acl: AclEntry): object {
  const { name, prefixed, principal, host, operation, deny } = acl
  const resource = resourceText({ ...aclOf(acl), resourceName: '' }).trim()
  return { resource, name, prefixed, principal, host, operation, permission: deny ? 'Deny' : 'Allow' }
}
