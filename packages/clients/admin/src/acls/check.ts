import { InvalidInputError, unlessFailed } from '@gregor/client'
import {
  type AclDecision,
  AclRules,
  hostProblem,
  normalHost,
  READ_REQUIRES,
  requiredTopicsOf,
  superUsersOf
} from '@gregor/metadata/acls'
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
    ),
    requiredTopic: s.optional(
      s.string(
        'Set if the rule is about this other topic, which the config gregor.read.requires lists. The config is considered only if you have DescribeConfigs on the topic.'
      )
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
    const topic = { kind: 'topic', name: resourceName } as const
    const own =
      access.resource === 'topic' ? await unlessFailed(configsOfOne(session.cluster, topic, [READ_REQUIRES])) : []
    const defaults = {
      superUsers: superUsersOf(settings.get(superUsers) ?? ''),
      allowsWithoutAcl: settings.get(openByDefault) === 'true'
    }
    const rules = new AclRules(acls, defaults, new Map([[resourceName, requiredTopicsOf(own?.[0]?.value)]]))
    const client = { principal, host: normalHost(host) }
    const { rule, ...decision } = rules.decide(client, { operation, resourceType }, resourceName)
    return { ...decision, rule: typeof rule === 'string' ? rule : entryOf(rule) }
  }
})

export function reasonOf({ rule, requiredTopic }: Omit<AclDecision, 'allowed'>): string {
  if (requiredTopic !== undefined)
    return `${READ_REQUIRES} also asks for Read on ${requiredTopic}. ${reasonOf({ rule })}`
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
