import { InvalidInputError } from '@gregor/client'
import {
  type Acl,
  AclOperation,
  AclPatternType,
  AclPermission,
  AclResourceType,
  clusterResourceName
} from '@gregor/metadata/acls'

/** The resource that a command line names: one of these. */
export interface ResourceOptions {
  readonly topic?: string
  readonly group?: string
  readonly transactionalId?: string
  readonly delegationToken?: string
  readonly userPrincipal?: string
  readonly cluster?: true
}

export interface NamedResource {
  readonly resourceType: number
  readonly resourceName: string
}

/** Throws when the options name no resource or several. */
export function resourceOf(options: ResourceOptions): NamedResource {
  const names = [
    [AclResourceType.topic, options.topic],
    [AclResourceType.group, options.group],
    [AclResourceType.transactionalId, options.transactionalId],
    [AclResourceType.delegationToken, options.delegationToken],
    [AclResourceType.user, options.userPrincipal],
    [AclResourceType.cluster, options.cluster && clusterResourceName]
  ] as const
  const given = names.flatMap(([resourceType, resourceName]) =>
    resourceName === undefined ? [] : { resourceType, resourceName }
  )
  const [resource] = given
  if (resource === undefined || given.length > 1) {
    throw new InvalidInputError('name one resource: --topic, --group, --transactional-id or --cluster')
  }
  return resource
}

/** `alice` is short for `User:alice`. */
export const principalOf = (text: string): string => (text.includes(':') ? text : `User:${text}`)

/** The code of an operation, in any spelling: DescribeConfigs, describe-configs. */
export function operationOf(text: string): number {
  const plain = (word: string): string => word.replaceAll(/[-_]/g, '').toLowerCase()
  const found = operations.find(([name]) => plain(name) === plain(text))
  if (found === undefined) {
    throw new InvalidInputError(
      `operation ${text}: expected one of ${operations.map(([name]) => capital(name)).join(', ')}`
    )
  }
  return found[1]
}

const operations = Object.entries(AclOperation).filter(([name]) => name !== 'any')

export const operationText = (code: number): string => wordOf(AclOperation, code)
export const permissionText = (code: number): string => wordOf(AclPermission, code)

const resourceWords: Readonly<Record<number, string>> = {
  [AclResourceType.transactionalId]: 'transactional id',
  [AclResourceType.delegationToken]: 'delegation token'
}

const typeText = (code: number): string => resourceWords[code] ?? wordOf(AclResourceType, code).toLowerCase()

export function resourceText({ resourceType, resourceName }: NamedResource): string {
  if (resourceType === AclResourceType.cluster) return 'the cluster'
  return `${typeText(resourceType)} ${resourceName}`
}

/** One ACL in words. */
export function aclSentence(acl: Acl): string {
  const { patternType, resourceName, principal, host, operation, permission } = acl
  const prefixed = patternType === AclPatternType.prefixed
  const what = prefixed ? `${typeText(acl.resourceType)}s that begin with ${resourceName}` : resourceText(acl)
  const from = host === '*' ? '' : ` from ${host}`
  return `${permissionText(permission)} ${principal}: ${operationText(operation)} on ${what}${from}`
}

function wordOf(codes: Readonly<Record<string, number>>, code: number): string {
  const name = Object.entries(codes).find(([, known]) => known === code)?.[0]
  return name === undefined ? `code ${code}` : capital(name)
}

const capital = (name: string): string => name[0]!.toUpperCase() + name.slice(1)
