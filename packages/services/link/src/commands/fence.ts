import { checked, type ClientContext } from '@gregor/client'
import {
  AclOperation,
  AclPatternType,
  AclPermission,
  AclResourceType,
  aclText,
  fenceAcl,
  type Link,
  type LinkProblem
} from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { CreateAclsApi } from '@gregor/protocol/messages/create-acls'
import { DeleteAclsApi } from '@gregor/protocol/messages/delete-acls'
import { DescribeAclsApi } from '@gregor/protocol/messages/describe-acls'
import { DescribeClusterApi } from '@gregor/protocol/messages/describe-cluster'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import type { Source } from '../source.ts'
import { nameMatcher } from '../state/select-topics.ts'
import { atSource, type CommandContext, problem, problemOf, refuseIfAny, requireLink } from './context.ts'
import { inState, type NamedMirror, namesOf } from './mirrors.ts'
import { isDenied } from './source-topics.ts'

const fenceFilter = (topic: string) => ({
  resourceTypeFilter: AclResourceType.topic,
  resourceNameFilter: topic,
  patternTypeFilter: AclPatternType.literal,
  principalFilter: fenceAcl(topic).principal,
  hostFilter: fenceAcl(topic).host,
  operation: AclOperation.write,
  permissionType: AclPermission.deny
})

export const describeTopicAcls = ({ cluster }: ClientContext) =>
  cluster.request(DescribeAclsApi, {
    resourceTypeFilter: AclResourceType.topic,
    resourceNameFilter: null,
    patternTypeFilter: AclPatternType.any,
    principalFilter: null,
    hostFilter: null,
    operation: AclOperation.any,
    permissionType: AclPermission.any
  })

/**
 * Rejects the command if the source cannot be fenced. Returns the topics for which the source does not deny Write yet.
 */
export async function checkFence(source: Source, topics: readonly string[]): Promise<string[]> {
  const { errorCode, errorMessage, resources } = await describeTopicAcls(source)
  const instead = 'stop the producers and promote without --fence.'
  if (errorCode === ErrorCode.SECURITY_DISABLED) {
    const message = 'the source has no authorizer, so --fence would have no effect'
    refuseIfAny([problem('fence-impossible', message, `Enable ACLs at the source, or ${instead}`)])
  }
  if (
    errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED ||
    isDenied(await clusterOperations(source), AclOperation.alter)
  ) {
    const nextStep = `At the source, grant the link's user Alter on the cluster, or ${instead}`
    refuseIfAny([problem('source-permission-missing', "the link's user may not add ACLs at the source", nextStep)])
  }
  checked(errorCode, "the source's ACLs", errorMessage)
  // With allow.everyone.if.no.acl.found, adding the first ACL to a topic locks out all users, including the link's
  // user.
  const hasAcls = nameMatcher(
    resources.map(
      ({ resourceName, patternType }) => resourceName + (patternType === AclPatternType.prefixed ? '*' : '')
    )
  )
  refuseIfAny(
    problemOf(
      topics.filter((topic) => !hasAcls(topic)),
      'fence-impossible',
      'the source has no ACLs for these topics, so a fence would either lock out the consumers too or have no effect',
      `If the source has allow.everyone.if.no.acl.found=true, first add ACLs at the source that allow all operations on these topics for User:*. Otherwise, ${instead}`
    )
  )
  const existing = new Set(
    resources.flatMap(({ acls, ...resource }) =>
      acls.map((acl) => aclText({ ...resource, ...acl, permission: acl.permissionType }))
    )
  )
  return topics.filter((topic) => !existing.has(aclText(fenceAcl(topic))))
}

/** KIP-700 moved the cluster's authorized operations from Metadata to DescribeCluster. */
async function clusterOperations({ cluster }: Source): Promise<number> {
  const request = { includeClusterAuthorizedOperations: true }
  const response = (await cluster.any()).served.has(DescribeClusterApi.key)
    ? await cluster.request(DescribeClusterApi, request)
    : await cluster.request(MetadataApi, { ...request, topics: [], allowAutoTopicCreation: false }, { min: 8, max: 10 })
  return response.clusterAuthorizedOperations
}

/**
 * Records the topics as fenced before adding the ACLs, so that the link never copies a fence ACL or loses track of one.
 */
export async function addFence(context: CommandContext, source: Source, link: Link, topics: readonly string[]) {
  if (topics.length === 0) return
  await storeFenced(context, link.name, (before) => [...new Set([...before, ...topics])])
  const creations = topics.map(fenceAcl).map(({ patternType, permission, ...acl }) => ({
    ...acl,
    resourcePatternType: patternType,
    permissionType: permission
  }))
  const add = async (): Promise<void> => {
    const { results } = await source.cluster.request(CreateAclsApi, { creations })
    for (const { errorCode, errorMessage } of results) checked(errorCode, 'the fence was not added', errorMessage)
  }
  await atSource(link, add())
}

export async function removeFence(context: CommandContext, source: Source, link: string, topics: readonly string[]) {
  if (topics.length === 0) return
  const { filterResults } = await source.cluster.request(DeleteAclsApi, { filters: topics.map(fenceFilter) })
  for (const { errorCode, errorMessage } of filterResults) checked(errorCode, 'the fence was not removed', errorMessage)
  await storeFenced(context, link, (before) => before.filter((topic) => !topics.includes(topic)))
}

function storeFenced(context: CommandContext, name: string, update: (before: readonly string[]) => string[]) {
  const fencedTopics = update(requireLink(context, name).fencedTopics ?? [])
  return context.change({ kind: 'update-link', name, fields: { fencedTopics } })
}

/** Returns the fenced topics whose promotion was rolled back. */
export const fencedInVain = ({ fencedTopics = [] }: Link, mirrors: readonly NamedMirror[]): string[] =>
  namesOf(inState(mirrors, 'copying', 'paused', 'stopped')).filter((topic) => fencedTopics.includes(topic))

export const fenceRemains = (topics: readonly string[]): LinkProblem[] =>
  problemOf(
    topics,
    'fence-remains',
    'an unfinished promotion has added ACLs that deny Write on these topics at the source',
    'If the promotion fails, the link removes these ACLs as soon as the source responds.'
  )
