import {
  type Acl,
  AclPatternType,
  AclPermission,
  aclProblem,
  AclResourceType,
  aclText,
  fenceAcl,
  isInternalTopic,
  type Link,
  principalParts,
  wildcard
} from '@gregor/metadata'
import { DIVERGED_SUFFIX, nameMatcher, schemasTopic, topicMatcher } from './select-topics.ts'
import { type Problem, someOf } from './task.ts'

export interface AclSelection {
  readonly acls: readonly Acl[]
  readonly problems: readonly Problem[]
}

export interface LocalState {
  /**
   * All topics of this cluster. A topic is `mirror` if this link copies it, `writable` if it is a former mirror of this
   * link, and `other` otherwise.
   */
  readonly topics: ReadonlyMap<string, 'mirror' | 'writable' | 'other'>
  /** The ACLs that the link has created. */
  readonly owned: readonly Acl[]
}

/**
 * Selects the source's ACLs that a link copies. An Allow ACL that names a single topic or group is copied only if the
 * link copies that topic or group, because here the name may belong to something else. The ACLs that name a topic stop
 * following the source when the topic becomes writable.
 */
export function selectAcls(link: Link, all: readonly Acl[], { topics, owned }: LocalState): AclSelection {
  const isTopicSelected = topicMatcher(link)
  const isTopicCopied = (name: string): boolean => isTopicSelected(name) && topics.get(name) !== 'other'
  const isFinal = (acl: Acl): boolean =>
    acl.resourceType === AclResourceType.topic && !isPattern(acl) && topics.get(acl.resourceName) === 'writable'
  const isGroupCopied = link.groups.length === 0 ? () => true : nameMatcher(link.groups)
  // Copying the fence ACLs would also block producers from writing to the promoted topic.
  const fences = new Set(link.fencedTopics?.map((topic) => aclText(fenceAcl(topic))))
  const isRelevant = (acl: Acl): boolean => {
    if (isPattern(acl)) return true
    if (isFinal(acl)) return false
    if (isDeny(acl)) return !fences.has(aclText(acl))
    if (acl.resourceType === AclResourceType.topic) return isTopicCopied(acl.resourceName)
    return acl.resourceType !== AclResourceType.group || isGroupCopied(acl.resourceName)
  }
  const relevant = all.filter(isRelevant)
  const invalid = new Set(relevant.filter((acl) => whyNotCopied(acl) !== undefined))
  const lostDenies = [...invalid].filter(isDeny)
  const withheld = new Set(
    relevant.filter((acl) => !isDeny(acl) && !invalid.has(acl) && lostDenies.some((deny) => mayRestrict(deny, acl)))
  )
  const copied = relevant.filter((acl) => !invalid.has(acl) && !withheld.has(acl))
  const acls = [...copied.flatMap(narrowing(link, topics)), ...owned.filter(isFinal)]
  if (invalid.size === 0) return { acls, problems: [] }
  const reasons = someOf(Array.from(invalid, (acl) => `${describe(acl)} (${whyNotCopied(acl)})`))
  const consequence =
    withheld.size === 0
      ? ''
      : ` These ACLs are left out too, because without the Deny they would allow more than at the source: ${someOf(Array.from(withheld, describe))}.`
  const problem = {
    code: 'acl-not-copied',
    message: `These ACLs cannot be copied: ${reasons}.${consequence}`,
    nextStep: 'Replace these ACLs at the source, or create ACLs with the same effect here.'
  }
  return { acls, problems: [problem] }
}

/**
 * If a link copies only some topics, an Allow ACL with a wildcard or a prefix must not grant access to this cluster's
 * other topics. Returns a function that replaces such an ACL with ACLs for the link's prefixes and topics.
 */
function narrowing(link: Link, topics: LocalState['topics']): (acl: Acl) => Acl[] {
  const isNamed = nameMatcher([...link.topics, schemasTopic, `*${DIVERGED_SUFFIX}`])
  const names = [...topics.keys()]
  const others = names.filter((name) => topics.get(name) === 'other' && !isNamed(name) && !isInternalTopic(name))
  const prefixes = link.topics.filter((pattern) => /^[^*]+\*$/.test(pattern)).map((pattern) => pattern.slice(0, -1))
  const literals = names.filter((name) => topics.get(name) !== 'other' && !prefixes.some((one) => name.startsWith(one)))
  return (acl) => {
    if (isDeny(acl) || acl.resourceType !== AclResourceType.topic || !isPattern(acl)) return [acl]
    const isCovered = (name: string): boolean =>
      acl.patternType === AclPatternType.literal || name.startsWith(acl.resourceName)
    if (!others.some(isCovered)) return [acl]
    return [
      ...prefixes
        .filter(isCovered)
        .map((resourceName) => ({ ...acl, resourceName, patternType: AclPatternType.prefixed })),
      ...literals
        .filter(isCovered)
        .map((resourceName) => ({ ...acl, resourceName, patternType: AclPatternType.literal }))
    ]
  }
}

const isPattern = ({ patternType, resourceName }: Acl): boolean =>
  patternType !== AclPatternType.literal || resourceName === wildcard
const isDeny = ({ permission }: Acl): boolean => permission !== AclPermission.allow
const isUser = ({ principal }: Acl): boolean => principalParts(principal).type === 'User'
const isEveryone = ({ principal }: Acl): boolean => principal === 'User:*'

const whyNotCopied = (acl: Acl): string | undefined =>
  aclProblem(acl) ?? (isUser(acl) ? undefined : 'Gregor has only principals of type User')

/**
 * Ignores operations and hosts, because some operations imply others, and the host may be the invalid part of the Deny
 * ACL.
 */
function mayRestrict(deny: Acl, allow: Acl): boolean {
  const sharesUsers = !isUser(deny) || isEveryone(deny) || isEveryone(allow) || deny.principal === allow.principal
  return deny.resourceType === allow.resourceType && sharesUsers && (covers(deny, allow) || covers(allow, deny))
}

function covers({ patternType, resourceName }: Acl, other: Acl): boolean {
  if (patternType === AclPatternType.prefixed) return other.resourceName.startsWith(resourceName)
  return patternType !== AclPatternType.literal || resourceName === wildcard || resourceName === other.resourceName
}

const describe = (acl: Acl): string => `${isDeny(acl) ? 'Deny' : 'Allow'} for ${acl.principal} on ${acl.resourceName}`
