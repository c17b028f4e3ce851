import { checked, type Cluster } from '@gregor/client'
import {
  type Acl,
  AclOperation,
  AclPatternType,
  AclPermission,
  AclResourceType,
  aclText,
  anonymousPrincipal,
  isReadOnly,
  type Link,
  type MetadataImage,
  type Mirror,
  ownedAclsOf,
  principalParts,
  wildcard
} from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { DescribeAclsApi } from '@gregor/protocol/messages/describe-acls'
import type { LinkPorts } from '../ports.ts'
import { ownDenials, unequalAcls } from './acl-differences.ts'
import { type LocalState, selectAcls } from './acl-selection.ts'
import { type Comparison, locally, type Problem, type Round, type Task } from './task.ts'

const notEnforced: Problem = {
  code: 'acls-not-enforced',
  message: "The source's ACLs have no effect here, because this cluster has no authorizer.",
  nextStep: 'Set authorizer.class.name on every broker before clients move to this cluster.'
}

/** Copies ACLs. It removes only those that it has created. */
export class AclCopier implements Task {
  readonly intervalMs = 2000
  readonly #ports: LinkPorts
  /** The users to whom the copied ACLs allow something. */
  users: readonly string[] = []
  #differences: readonly Problem[] = []

  constructor(ports: LinkPorts) {
    this.#ports = ports
  }

  isNeeded = (link: Link): boolean => link.state === 'running' && link.copiesAcls

  differences = (): readonly Problem[] => this.#differences

  async compare(comparison: Comparison): Promise<Problem[]> {
    const { found, acls } = await this.#read(comparison)
    return unequalAcls(this.#ports.image, comparison.link, { wanted: acls, all: found ?? [] })
  }

  async #read({ link, source }: Round) {
    const { image } = this.#ports
    const found = await describeAcls(source.cluster, null)
    // `promote --fence` adds Deny ACLs at the source, which must not be copied. It may have added or removed one while
    // the ACLs were being read, so use the fenced topics from both before and after the read.
    const fencedTopics = [link, image.links.get(link.name)].flatMap((version) => version?.fencedTopics ?? [])
    return { found, ...selectAcls({ ...link, fencedTopics }, found ?? [], localState(image, link)) }
  }

  async run(round: Round): Promise<readonly Problem[]> {
    const { link } = round
    const { image, local } = this.#ports
    const { found, acls, problems } = await this.#read(round)
    // If the source's authorizer has been turned off, the ACLs that were copied stay in force.
    if (found !== undefined) await this.#store(link, acls)
    const named = acls
      .filter(({ permission, principal }) => permission === AclPermission.allow && principal !== anonymousPrincipal)
      .map(({ principal }) => principalParts(principal).name)
    this.users = [...new Set(named)].filter((user) => user !== wildcard)
    const isEnforced =
      acls.length === 0 ||
      (await locally('read its ACLs', describeAcls(local.cluster, anonymousPrincipal))) !== undefined
    this.#differences = [
      ...problems,
      ...(isEnforced ? [] : [notEnforced]),
      ...ownDenials(image, link, { wanted: acls, all: found ?? [] })
    ]
    // Anyone can already read the mirrors here, so this is also a problem before a change of sides.
    return isEnforced ? [] : [notEnforced]
  }

  async #store(link: Link, acls: readonly Acl[]): Promise<void> {
    const { image, change } = this.#ports
    const wanted = new Set(acls.map(aclText))
    const isCurrent =
      [...wanted].every((text) => image.acls.has(text)) &&
      ownedAclsOf(image, link.name).every((text) => wanted.has(text))
    if (!isCurrent) await locally("store the source's ACLs", change({ kind: 'copy-acls', link: link.name, acls }))
  }
}

function localState(image: MetadataImage, link: Link): LocalState {
  const kindOf = (mirror: Mirror | undefined) =>
    mirror?.link !== link.name ? 'other' : isReadOnly(mirror) ? 'mirror' : 'writable'
  return {
    topics: new Map(Array.from(image.topics.values(), ({ name, id }) => [name, kindOf(image.mirrors.get(id))])),
    owned: ownedAclsOf(image, link.name).map((text) => image.acls.get(text)!)
  }
}

/** Returns undefined if the cluster has no authorizer. */
async function describeAcls(cluster: Cluster, principalFilter: string | null): Promise<Acl[] | undefined> {
  const broker = await cluster.any()
  if (!broker.served.has(DescribeAclsApi.key)) return undefined
  const { errorCode, errorMessage, resources } = await broker.request(DescribeAclsApi, {
    resourceTypeFilter: AclResourceType.any,
    resourceNameFilter: null,
    patternTypeFilter: AclPatternType.any,
    principalFilter,
    hostFilter: null,
    operation: AclOperation.any,
    permissionType: AclPermission.any
  })
  if (errorCode === ErrorCode.SECURITY_DISABLED) return undefined
  checked(
    errorCode,
    'the ACLs cannot be read',
    errorCode === ErrorCode.CLUSTER_AUTHORIZATION_FAILED ? null : errorMessage
  )
  return resources.flatMap(({ acls, ...resource }) =>
    acls.map(({ permissionType: permission, ...entry }) => ({ ...resource, ...entry, permission }))
  )
}
