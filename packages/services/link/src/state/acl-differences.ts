import {
  type Acl,
  AclOperation,
  AclPatternType,
  AclPermission,
  AclResourceType,
  aclText,
  type Link,
  type MetadataImage,
  ownedAclsOf,
  wildcard
} from '@gregor/metadata'
import { groupMatcher } from './select-topics.ts'
import { mirrorTopics, type Problem, someOf } from './task.ts'

/** The ACLs of the source: those that the link copies, and all of them. */
export interface SourceAcls {
  readonly wanted: readonly Acl[]
  readonly all: readonly Acl[]
}

const isAllow = ({ permission }: Acl): boolean => permission === AclPermission.allow

/** A Deny ACL that was created here can lock out an application that works at the source. */
export function ownDenials(image: MetadataImage, link: Link, source: SourceAcls): Problem[] {
  const denials = ownAcls(image, link, source).filter((acl) => !isAllow(acl))
  const nextStep = 'Remove them with `gregor acls remove`, unless they are intended.'
  return listed(denials, 'Only this cluster has these ACLs, which deny access to what the link copies', nextStep)
}

/** Also lists what the link is about to correct, and the Allow ACLs that only this cluster has. */
export function unequalAcls(image: MetadataImage, link: Link, source: SourceAcls): Problem[] {
  const wanted = new Set(source.wanted.map(aclText))
  const missing = source.wanted.filter((acl) => !image.acls.has(aclText(acl)))
  const stale = ownedAclsOf(image, link.name).flatMap((text) => (wanted.has(text) ? [] : image.acls.get(text)!))
  // An Allow ACL with a pattern is taken to be meant for this cluster's own topics and administrators.
  const added = ownAcls(image, link, source).filter(
    (acl) => isAllow(acl) && acl.resourceType === AclResourceType.topic && isLiteral(acl)
  )
  const status = `A running link copies ACLs within seconds. \`gregor link status ${link.name}\` shows why it does not.`
  return [
    ...ownDenials(image, link, source),
    ...listed(missing, 'These ACLs of the source are missing here', status),
    ...listed(stale, 'These ACLs were removed at the source, but not here', status),
    ...listed(added, 'Only this cluster has these ACLs for mirrors', 'Create them at the source, or remove them here.')
  ]
}

/** Returns the ACLs that an operator has created here, and that apply to something that the link copies. */
function ownAcls(image: MetadataImage, link: Link, { wanted, all }: SourceAcls): Acl[] {
  const atSource = new Set([...wanted, ...all].map(aclText))
  const own = [...image.acls].filter(([text]) => !atSource.has(text) && image.aclOwners.get(text) === undefined)
  const mirrors = own.length === 0 ? [] : [...mirrorTopics(image, link.name).keys()]
  const isGroupCopied = groupMatcher(link)
  return own
    .map(([, acl]) => acl)
    .filter((acl) => {
      const { resourceType, resourceName, patternType } = acl
      if (resourceType === AclResourceType.group) return !isLiteral(acl) || isGroupCopied(resourceName)
      if (resourceType !== AclResourceType.topic) return resourceType === AclResourceType.transactionalId
      if (patternType === AclPatternType.prefixed) return mirrors.some((name) => name.startsWith(resourceName))
      return resourceName === wildcard || mirrors.includes(resourceName)
    })
}

const isLiteral = ({ patternType, resourceName }: Acl): boolean =>
  patternType === AclPatternType.literal && resourceName !== wildcard

function listed(acls: readonly Acl[], what: string, nextStep: string): Problem[] {
  const names = acls.map((acl) => {
    const operation = Object.entries(AclOperation).find(([, code]) => code === acl.operation)?.[0]
    return `${isAllow(acl) ? 'allow' : 'deny'} ${operation} for ${acl.principal} on ${acl.resourceName}`
  })
  return names.length === 0 ? [] : [{ code: 'acls-differ', message: `${what}: ${someOf(names)}.`, nextStep }]
}
