import { capitalized } from '@gregor/base/format'
import { InvalidInputError } from '@gregor/client'
import { type Acl, AclOperation, AclPatternType, AclPermission, AclResourceType } from '@gregor/metadata/acls'

/** `alice` is short for `User:alice`. */
export const principalOf = (text: string): string => (text.includes(':') ? text : `User:${text}`)

/** Returns the code of an ACL operation. Accepts any spelling, such as DescribeConfigs or describe-configs. */
export function operationOf(text: string): number {
  const plain = (word: string): string => word.replaceAll(/[-_]/g, '').toLowerCase()
  const found = operations.find(([name]) => plain(name) === plain(text))
  if (found !== undefined) return found[1]
  const names = operations.map(([name]) => capitalized(name))
  throw new InvalidInputError(`operation ${text}: expected one of ${names.join(', ')}`)
}

const operations = Object.entries(AclOperation).filter(([name]) => name !== 'any')

export const operationText = (code: number): string => wordOf(AclOperation, code)

const resourceWords: Readonly<Record<number, string>> = {
  [AclResourceType.transactionalId]: 'transactional id',
  [AclResourceType.delegationToken]: 'delegation token'
}

const typeText = (code: number): string => resourceWords[code] ?? wordOf(AclResourceType, code).toLowerCase()

export function resourceText({ resourceType, resourceName }: Pick<Acl, 'resourceType' | 'resourceName'>): string {
  if (resourceType === AclResourceType.cluster) return 'the cluster'
  return `${typeText(resourceType)} ${resourceName}`
}

export function aclSentence(acl: Acl): string {
  const { patternType, resourceName, principal, host, operation, permission } = acl
  const prefixed = patternType === AclPatternType.prefixed
  const what = prefixed ? `${typeText(acl.resourceType)}s that begin with ${resourceName}` : resourceText(acl)
  const from = host === '*' ? '' : ` from ${host}`
  return `${wordOf(AclPermission, permission)} ${principal}: ${operationText(operation)} on ${what}${from}`
}

function wordOf(codes: Readonly<Record<string, number>>, code: number): string {
  const name = Object.entries(codes).find(([, known]) => known === code)?.[0]
  return name === undefined ? `code ${code}` : capitalized(name)
}
