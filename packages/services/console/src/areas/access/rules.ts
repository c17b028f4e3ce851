import type { AclEntry } from '@gregor/admin/acls'
import type { AccessResponse, AclResourceKind } from '@gregor/console-api/responses'
import { gregor } from '../../ui/command-line.ts'

interface Kind {
  readonly words: string
  /** The `gregor acls` command-line option for this resource type. */
  readonly option: string
  readonly operations: readonly string[]
}

export const kinds: Readonly<Record<AclResourceKind, Kind>> = {
  topic: {
    words: 'topic',
    option: '--topic',
    operations: ['Write', 'Read', 'Describe', 'Create', 'Delete', 'Alter', 'DescribeConfigs', 'AlterConfigs']
  },
  group: {
    words: 'group',
    option: '--group',
    operations: ['Read', 'Describe', 'Delete', 'DescribeConfigs', 'AlterConfigs']
  },
  transactionalId: { words: 'transactional id', option: '--transactional-id', operations: ['Write', 'Describe'] },
  cluster: {
    words: 'cluster',
    option: '--cluster',
    operations: ['Describe', 'Alter', 'Create', 'DescribeConfigs', 'AlterConfigs', 'IdempotentWrite', 'ClusterAction']
  },
  delegationToken: { words: 'delegation token', option: '--delegation-token', operations: ['Describe'] },
  user: { words: 'user', option: '--user-principal', operations: ['CreateTokens', 'DescribeTokens'] }
}

/** A set of ACLs that differ only in their operation. */
export interface Rule extends Omit<AclEntry, 'operation'> {
  readonly key: string
  readonly acls: readonly AclEntry[]
}

export function rulesOf(acls: readonly AclEntry[]): Rule[] {
  const rules = new Map<string, Rule>()
  for (const acl of acls) {
    const key = JSON.stringify([acl.principal, acl.resource, acl.name, acl.prefixed, acl.host, acl.deny])
    rules.set(key, { ...acl, key, acls: [...(rules.get(key)?.acls ?? []), acl] })
  }
  return [...rules.values()].sort((a, b) => (a.key < b.key ? -1 : 1))
}

export const operationsOf = ({ acls }: Rule): string[] => acls.map(({ operation }) => operation).sort()

/** For example `topic orders`, `all topics` or `topics that begin with eu.` */
export function resourceText({ resource, name, prefixed }: Pick<AclEntry, 'resource' | 'name' | 'prefixed'>): string {
  if (resource === 'cluster') return 'the cluster'
  const { words } = kinds[resource]
  if (prefixed) return `${words}s that begin with ${name}`
  return name === '*' ? `all ${words}s` : `${words} ${name}`
}

export function ruleText(rule: Rule): string {
  const from = rule.host === '*' ? '' : ` from ${rule.host}`
  return `${rule.deny ? 'Deny' : 'Allow'} ${rule.principal}: ${operationsOf(rule).join(', ')} on ${resourceText(rule)}${from}`
}

export function aclCommands(verb: 'add' | 'remove', acls: readonly AclEntry[]): string[] {
  return rulesOf(acls).map((rule) => {
    const { principal, resource, name, prefixed, host, deny } = rule
    const target = [kinds[resource].option, resource !== 'cluster' && name, prefixed && '--prefix']
    const from = host === '*' ? [] : ['--host', host]
    return gregor('acls', verb, principal, ...operationsOf(rule), ...target, ...from, deny && '--deny')
  })
}

export function knownPrincipals({ users, acls }: AccessResponse): string[] {
  const principals = new Set([...users.map(({ name }) => `User:${name}`), ...acls.map(({ principal }) => principal)])
  return Array.from(principals, (principal) => principal.replace(/^User:(?!.*:)/s, '')).sort()
}
