import { InvalidInputError } from '@gregor/client'
import { type AclDecision, AclRules, hostProblem, normalHost, superUsersOf } from '@gregor/metadata/acls'
import { configsOfOne } from '../configs/resources.ts'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import { accessFields, aclEntry, aclOf, entryOf } from './entry.ts'
import { anyAcl, readAcls } from './read.ts'
import { aclSentence } from './words.ts'

const superUsers = 'super.users'
const openByDefault = 'allow.everyone.if.no.acl.found'

export const checkAccess = operation({
  name: 'acls check',
  summary: 'Checks whether a principal may perform an operation, and returns the rule that determined the result.',
  route: 'GET /acls/check',
  permission: { cluster: ['Describe', 'DescribeConfigs'] },
  input: s.object({ ...accessFields, host: s.optional(s.name('The IP address of the client. Default: 127.0.0.1.')) }),
  result: s.object({
    allowed: s.boolean(),
    rule: s.union(
      [
        s.oneOf([
          'no authorizer',
          'super user',
          'no ACL is about the resource',
          'no ACL allows it',
          'reserved for jobs'
        ]),
        aclEntry
      ],
      'The ACL that determined the result. If there is no such ACL, this is the reason for the result.'
    )
  }),
  async run(session, { host = '127.0.0.1', ...access }) {
    const { principal, operation, resourceType, resourceName } = aclOf(access)
    const problem = hostProblem(host)
    if (problem !== undefined) throw new InvalidInputError(problem)
    const acls = await readAcls(session, anyAcl)
    if (acls === undefined) return { allowed: true, rule: 'no authorizer' as const }
    const [id] = (await session.cluster.brokers()).keys()
    const broker = { kind: 'broker', name: String(id) } as const
    const configs = await configsOfOne(session.cluster, broker, [superUsers, openByDefault])
    const settings = new Map(configs.map(({ name, value }) => [name, value]))
    const rules = new AclRules(acls, {
      superUsers: superUsersOf(settings.get(superUsers) ?? ''),
      allowsWithoutAcl: settings.get(openByDefault) === 'true'
    })
    const client = { principal, host: normalHost(host) }
    const { allowed, rule } = rules.decide(client, { operation, resourceType }, resourceName)
    return { allowed, rule: typeof rule === 'string' ? rule : entryOf(rule) }
  }
})

export function reasonOf({ rule }: Pick<AclDecision, 'rule'>): string {
  switch (rule) {
    case 'super user':
      return `The principal is listed in ${superUsers}.`
    case 'reserved for jobs':
      return `The resource is reserved for jobs. Only ${superUsers} and the job itself can use it.`
    case 'no ACL is about the resource':
      return `No ACL applies to this resource, and ${openByDefault} is true.`
    case 'no ACL allows it':
      return 'No ACL allows it.'
    default:
      return `The deciding ACL: ${aclSentence(rule)}.`
  }
}
