import {
  type Acl,
  AclOperation,
  AclPatternType,
  AclPermission,
  AclResourceType,
  wildcard,
  wildcardPrincipal
} from '../acls/acl.ts'
import type { MetadataImage } from '../types.ts'
import type { Link, Mirror } from './types.ts'

/**
 * These read-only JSON configs describe a topic's mirror state and its link. Another cluster needs them to reverse a
 * link, because it can access this cluster only as a Kafka client. DescribeConfigs returns them only if they are
 * requested by name.
 */
export const MIRROR_CONFIG = 'gregor.mirror'
export const LINK_CONFIG = 'gregor.mirror.link'

export interface MirrorDescription extends Mirror {
  /** Undefined if the link has been deleted. */
  readonly sourceClusterId: string | undefined
  /** Whether a promotion has added a `fenceAcl` at the source. */
  readonly isFenced: boolean
  /** The cluster's `ambiguousProducerIdsEnd`. */
  readonly producerIdsEnd?: number | undefined
}

export interface LinkDescription extends Pick<Link, 'topics' | 'excludedTopics' | 'groups' | 'copiesAcls' | 'jobs'> {
  readonly copiesSchemas: boolean
}

/** Returns the value of `MIRROR_CONFIG` or `LINK_CONFIG`, or undefined if the topic has no such config. */
export function mirrorConfig(image: MetadataImage, topicName: string, key: string): string | undefined {
  if (key !== MIRROR_CONFIG && key !== LINK_CONFIG) return undefined
  const topic = image.topicByName(topicName)
  const mirror = topic && image.mirrors.get(topic.id)
  if (mirror === undefined) return undefined
  const link = image.links.get(mirror.link)
  if (key === MIRROR_CONFIG) {
    const isFenced = link?.fencedTopics?.includes(topicName) ?? false
    const described = {
      ...mirror,
      problem: undefined,
      sourceClusterId: link?.sourceClusterId,
      isFenced,
      producerIdsEnd: image.ambiguousProducerIdsEnd.get()
    }
    return JSON.stringify(described satisfies MirrorDescription)
  }
  if (link === undefined) return undefined
  const { topics, excludedTopics, groups, copiesAcls, schemas, jobs } = link
  const copiesSchemas = schemas === 'topic'
  return JSON.stringify({ topics, excludedTopics, groups, copiesAcls, copiesSchemas, jobs } satisfies LinkDescription)
}

/** The Deny ACL that a promotion adds in the source cluster to stop producers from writing to the topic. */
export const fenceAcl = (topic: string): Acl => ({
  resourceType: AclResourceType.topic,
  resourceName: topic,
  patternType: AclPatternType.literal,
  principal: wildcardPrincipal,
  host: wildcard,
  operation: AclOperation.write,
  permission: AclPermission.deny
})
