import type { StreamsSettings } from '@gregor/config'

export interface TopicView {
  readonly id: string
  readonly partitionCount: number
  /** Set for a read-only mirror, which a link has either created, or made of this cluster's own topic. */
  readonly mirror?: 'created' | 'adopted' | undefined
}

/** This broker's view of the cluster's topics. Changes are reported through the 'topics-changed' input. */
export interface TopicsView {
  byName(name: string): TopicView | undefined
  nameOf(topicId: string): string | undefined
  names(): Iterable<string>
}

/** Returns the dynamic configs of a group, by key. */
type GroupOverrides = (groupId: string) => ReadonlyMap<string, string>

export interface ClusterView {
  readonly topics: TopicsView
  readonly overrides: GroupOverrides
  /** Whether a link maintains the share group's state in the topic, so that its members get no records from it. */
  readonly isCopiedQueue: (groupId: string, topicId: string) => boolean
  /** Returns the error message for clients if share groups are disabled, otherwise undefined. */
  readonly whyNoShareGroups: () => string | undefined
  /** Returns the error message for clients if streams groups are disabled, otherwise undefined. */
  readonly whyNoStreamsGroups: () => string | undefined
  /** Returns the broker's settings with dynamic config changes applied. If undefined, the initial settings apply. */
  readonly liveSettings?: () => StreamsSettings
}
