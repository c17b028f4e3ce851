import { aclInput, aclOf, entryOf, withoutAuthorizer } from '@gregor/admin/acls'
import { listUsers } from '@gregor/admin/users'
import { type HttpRequest, rights } from '@gregor/http'
import { bodyOf } from '../input.ts'
import type { AccessAnswer, AccessVerdict } from './answers.ts'
import { policyOf, verdictOf } from './policy.ts'

export async function describeAccess({ caller, node, session }: HttpRequest): Promise<AccessAnswer> {
  caller.require(rights.cluster.describe)
  const { users } = await listUsers.run(session, {})
  const { acls, superUsers } = policyOf(node)
  const hasAuthorizer = node.authorizer !== undefined
  return {
    hasAuthorizer,
    users: users.map(({ user, mechanisms }) => ({ name: user, mechanisms: mechanisms.map(({ name }) => name) })),
    acls: hasAuthorizer ? acls.map(entryOf) : [],
    superUsers: caller.may(rights.cluster.describeConfigs) ? [...superUsers] : [],
    denied: { change: caller.lacks(rights.cluster.alter) }
  }
}

export async function checkAccess(request: HttpRequest): Promise<AccessVerdict> {
  const { caller, node } = request
  caller.require(rights.cluster.describe)
  // The response can reveal the members of super.users.
  caller.require(rights.cluster.describeConfigs)
  const asked = aclOf(await bodyOf(request, aclInput))
  if (node.authorizer !== undefined) return verdictOf(policyOf(node), asked)
  return { allowed: true, sentence: 'Every user has every permission.', reason: withoutAuthorizer, exceptFrom: [] }
}
