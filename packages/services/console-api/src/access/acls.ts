import { createAcls, deleteAcls, withoutAuthorizer } from '@gregor/admin/acls'
import { scramUsers } from '@gregor/admin/users'
import { HttpError, type HttpRequest, rights } from '@gregor/http'
import { type Acl, aclText } from '@gregor/metadata/acls'
import { Fields } from '../fields.ts'
import { aclIn, aclRow } from './acl-rows.ts'
import type { AccessAnswer, AccessVerdict, AclsChangedAnswer } from './answers.ts'
import { policyOf, verdictOf } from './policy.ts'

export async function describeAccess({ caller, node, session }: HttpRequest): Promise<AccessAnswer> {
  caller.require(rights.cluster.describe)
  const users = await scramUsers(session.cluster)
  const { acls, superUsers } = policyOf(node)
  const hasAuthorizer = node.authorizer !== undefined
  return {
    hasAuthorizer,
    users: users.map(({ user, mechanisms }) => ({ name: user, mechanisms: mechanisms.map(({ name }) => name) })),
    acls: hasAuthorizer ? acls.map(aclRow) : [],
    superUsers: caller.may(rights.cluster.describeConfigs) ? [...superUsers] : [],
    denied: { change: caller.lacks(rights.cluster.alter) }
  }
}

export async function checkAccess(request: HttpRequest): Promise<AccessVerdict> {
  const { caller, node } = request
  caller.require(rights.cluster.describe)
  // The answer may tell who is in super.users.
  caller.require(rights.cluster.describeConfigs)
  const asked = aclIn(await Fields.of(request))
  if (node.authorizer !== undefined) return verdictOf(policyOf(node), asked)
  return { allowed: true, sentence: 'Everybody has every right.', reason: withoutAuthorizer, exceptFrom: [] }
}

/** Answers with the new ones only, so that an undo leaves those that were there before. */
export async function addAcls(request: HttpRequest): Promise<AclsChangedAnswer> {
  const acls = await aclsToChange(request)
  const before = new Set(policyOf(request.node).acls.map(aclText))
  await createAcls(request.session.cluster, acls)
  return { acls: acls.filter((acl) => !before.has(aclText(acl))).map(aclRow) }
}

export async function removeAcls(request: HttpRequest): Promise<AclsChangedAnswer> {
  const removed = await deleteAcls(request.session.cluster, await aclsToChange(request))
  if (removed.length === 0) throw new HttpError(404, 'These ACLs are gone already.')
  return { acls: removed.map(aclRow) }
}

async function aclsToChange(request: HttpRequest): Promise<Acl[]> {
  request.caller.require(rights.cluster.alter)
  if (request.node.authorizer === undefined) throw new HttpError(409, withoutAuthorizer)
  const acls = (await Fields.of(request)).objects('acls').map(aclIn)
  if (acls.length === 0) throw new HttpError(400, 'acls must name at least one ACL.')
  return acls
}
