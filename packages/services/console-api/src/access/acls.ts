import { aclInput, aclOf, entryOf, withoutAuthorizer } from '@gregor/admin/acls'
import { listUsers } from '@gregor/admin/users'
import { type HttpRequest, permissions } from '@gregor/http'
import { bodyOf } from '../input.ts'
import type { AccessResponse, AccessVerdict } from './responses.ts'
import { policyOf, verdictOf } from './policy.ts'

export async function describeAccess({ caller, node, session }: HttpRequest): Promise<AccessResponse> {
  caller.require(permissions.cluster.describe)
  const { users } = await listUsers.run(session, {})
  const { acls, superUsers } = policyOf(node)
  const hasAuthorizer = node.authorizer !== undefined
  return {
    hasAuthorizer,
    users: users.map(({ user, mechanisms }) => ({ name: user, mechanisms: mechanisms.map(({ name }) => name) })),
    acls: hasAuthorizer ? acls.map(entryOf) : [],
    superUsers: caller.may(permissions.cluster.describeConfigs) ? [...superUsers] : [],
    denied: { change: caller.lacks(permissions.cluster.alter) }
  }
}

export async function checkAccess(request: HttpRequest): Promise<AccessVerdict> {
  const { caller, node } = request
  caller.require(permissions.cluster.describe)
  // The response can reveal which users are listed in super.users.
  caller.require(permissions.cluster.describeConfigs)
  const requested = aclOf(await bodyOf(request, aclInput))
  if (node.authorizer !== undefined) return verdictOf(policyOf(node), requested)
  return { allowed: true, sentence: 'Every user has every permission.', reason: withoutAuthorizer, exceptFrom: [] }
}
