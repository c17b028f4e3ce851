export interface TopicView {
  readonly id: string
  readonly partitionCount: number
}

/** The current topics of the cluster, as this broker knows them. The input 'topics-changed' reports changes. */
export interface TopicsView {
  byName(name: string): TopicView | undefined
  nameOf(topicId: string): string | undefined
  names(): Iterable<string>
}

/** The dynamic configs of a group, by key. */
type GroupOverrides = (groupId: string) => ReadonlyMap<string, string>

export interface ClusterView {
  readonly topics: TopicsView
  readonly overrides: GroupOverrides
  /** Returns the error message for clients if share groups are disabled, otherwise undefined. */
  readonly whyNoShareGroups: () => string | undefined
}
