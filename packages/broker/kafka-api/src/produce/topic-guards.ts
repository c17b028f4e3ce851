import { type BrokerConfigValues, ConfigResourceType, defaultTopicConfig } from '@gregor/config'
import { brokerPrincipal, isJobResource, forwardingOf, superUsersOf, type TopicImage } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type { MetadataSource, SchemaRule } from '../ports.ts'
import type { RequestContext } from '../requests/request-context.ts'
import type { ProduceFault } from './produce-checks.ts'

export interface TopicGuard {
  readonly isProtected: boolean
  readonly schemaRules: readonly SchemaRule[]
  /** Whether the topic is a mirror whose link forwards writes to its source. */
  readonly isForwarded: boolean
}

const unguarded: TopicGuard = { isProtected: false, schemaRules: [], isForwarded: false }

/**
 * Caches each topic's write restrictions (protection, schema rules and forwarding), so that a produce request needs
 * only one lookup.
 */
export class TopicGuards {
  readonly #metadata: MetadataSource
  readonly #superUsers: ReadonlySet<string>
  #known = new WeakMap<TopicImage, TopicGuard>()

  constructor(metadata: MetadataSource, settings: Pick<BrokerConfigValues, 'super.users'>) {
    this.#metadata = metadata
    this.#superUsers = superUsersOf(settings['super.users'])
    metadata.onDelta(({ configs }) => {
      if (configs.length > 0) this.#known = new WeakMap()
    })
  }

  /**
   * Returns the write restrictions that apply to a principal. Super users and the job that owns the topic may write to
   * it even if it is protected. No restrictions apply to brokers.
   */
  of(topic: TopicImage, principal: string, jobResources?: readonly string[]): TopicGuard {
    let guard = this.#known.get(topic)
    if (guard === undefined) this.#known.set(topic, (guard = this.#read(topic)))
    if (guard === unguarded || principal === brokerPrincipal) return unguarded
    const isExempt =
      this.#superUsers.has(principal) || (jobResources?.includes(topic.name) === true && isJobResource(topic.name))
    return isExempt ? { ...guard, isProtected: false } : guard
  }

  /** Returns an error if the topic is protected and this client is not allowed to change it. */
  refusal(topic: TopicImage | undefined, { connection }: RequestContext): ProduceFault | undefined {
    return topic && this.of(topic, connection.principal).isProtected ? protectedFault(topic.name) : undefined
  }

  #read({ name: topic, id }: TopicImage): TopicGuard {
    const isForwarded = forwardingOf(this.#metadata.image, id) !== undefined
    const set = this.#metadata.image.configOverrides(ConfigResourceType.topic, topic)
    const isProtected = set.get('gregor.protected') === 'true'
    const fields = (['key', 'value'] as const).filter(
      (field) => set.get(`confluent.${field}.schema.validation`) === 'true'
    )
    const schemaRules = fields.map((field) => {
      const key = `confluent.${field}.subject.name.strategy` as const
      return { topic, field, strategy: set.get(key) ?? defaultTopicConfig[key] }
    })
    return isProtected || isForwarded || schemaRules.length > 0 ? { isProtected, schemaRules, isForwarded } : unguarded
  }
}

export const protectedFault = (topic: string): ProduceFault => ({
  errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  errorMessage: `Topic ${topic} is protected: only super.users can write to it, delete it or add partitions. Set its config gregor.protected to false to remove the protection`
})
