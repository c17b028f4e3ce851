import { type AclDecision, AclRules, normalHost, superUsersOf } from '@gregor/metadata/acls'
import type { Report } from '../report.ts'
import type { Session } from '../session.ts'
import { configsOf } from '../configs/resources.ts'
import { aclJson } from './list.ts'
import { anyAcl, readAcls, withoutAuthorizer } from './read.ts'
import {
  aclSentence,
  operationOf,
  operationText,
  principalOf,
  type ResourceOptions,
  resourceOf,
  resourceText
} from './words.ts'

const superUsers = 'super.users'
const openByDefault = 'allow.everyone.if.no.acl.found'

/** `gregor acls check`: decides as the brokers do, and says by which rule. */
export async function checkAccess(
  session: Session,
  who: string,
  what: string,
  options: ResourceOptions & { readonly host: string }
): Promise<Report> {
  const resource = resourceOf(options)
  const operation = operationOf(what)
  const principal = principalOf(who)
  const acls = await readAcls(session, anyAcl)
  if (acls === undefined) return { json: { allowed: true, rule: 'no authorizer' }, text: `Yes. ${withoutAuthorizer}` }
  const settings = await authorizerSettings(session)
  const rules = new AclRules(acls, {
    superUsers: superUsersOf(settings.get(superUsers) ?? ''),
    allowsWithoutAcl: settings.get(openByDefault) === 'true'
  })
  const actor = { principal, host: normalHost(options.host) }
  const decision = rules.decide(actor, { operation, resourceType: resource.resourceType }, resource.resourceName)
  const { allowed, rule } = decision
  const sentence = `${principal} ${allowed ? 'may' : 'may not'} ${operationText(operation)} on ${resourceText(resource)}`
  return {
    json: { allowed, rule: typeof rule === 'string' ? rule : aclJson(rule) },
    text: `${allowed ? 'Yes' : 'No'}: ${sentence}. ${reasonOf(decision)}`,
    healthy: allowed
  }
}

/** Settings of one broker; all have the same. */
async function authorizerSettings({ cluster }: Session): Promise<ReadonlyMap<string, string | null>> {
  const [id] = (await cluster.brokers()).keys()
  const found = await configsOf(cluster, [{ kind: 'broker', name: String(id) }], [superUsers, openByDefault])
  return new Map([...found.values()].flat().map(({ name, value }) => [name, value]))
}

export function reasonOf({ rule }: AclDecision): string {
  switch (rule) {
    case 'super user':
      return `It is one of ${superUsers}.`
    case 'no ACL is about the resource':
      return `No ACL is about this resource, and ${openByDefault} is true.`
    case 'no ACL allows it':
      return 'No ACL allows it.'
    default:
      return `The ACL that decides: ${aclSentence(rule)}.`
  }
}
