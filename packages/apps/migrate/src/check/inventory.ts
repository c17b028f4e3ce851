import { count } from '@gregor/base/format'

export type GroupProtocol = 'classic' | 'consumer' | 'share' | 'streams'

/** Identifies a piece of a coordinator's state. */
export interface EntryKey {
  readonly kind: 'group' | 'member' | 'offset' | 'transaction' | 'share partition'
  /** The key that selects the coordinator: a group id, a transactional id, or `group:topicId:partition`. */
  readonly owner: string
  /** A member id or `topic-partition`; empty for the other kinds. */
  readonly item: string
  /** Set only for groups and members. */
  readonly protocol?: GroupProtocol
}

export interface Entry extends EntryKey {
  /** The value that the coordinator must report, as text. */
  readonly value: string
  /** Offsets committed in open transactions. Each one replaces the value if its transaction commits. */
  readonly pending?: readonly string[]
  /** The offset of the record that set the value. */
  readonly recordOffset: number
}

export interface LogInventory {
  readonly topic: string
  readonly topicId: string
  readonly partition: number
  /** The partition's last leader epoch in Kafka. */
  readonly leaderEpoch: number
  /** Every leader must have all records before this offset. */
  readonly committedOffset: number
  readonly endOffset: number
  readonly wasLeader: boolean
  /** Empty except for coordinator topics. */
  readonly entries: readonly Entry[]
}

export interface MetadataInventory {
  /** `replicas` contains null for a partition that is being reassigned. */
  readonly topics: readonly {
    readonly id: string
    readonly name: string
    readonly replicas: readonly (readonly number[] | null)[]
  }[]
  /** ACLs, formatted by `aclText`. */
  readonly acls: readonly string[]
}

/** The contents of a Kafka node's files. The Gregor cluster must serve this data after the migration. */
export interface Inventory extends MetadataInventory {
  readonly logs: readonly LogInventory[]
}

const nouns = {
  topics: 'topic',
  logEnds: 'log end',
  groups: 'group',
  members: 'member',
  offsets: 'offset',
  transactionalIds: 'transactional id',
  openTransactions: 'open transaction',
  sharePartitions: 'share partition',
  acls: 'ACL'
}
export type Counts = Readonly<Record<keyof typeof nouns, number>>
const countKeys = Object.keys(nouns) as (keyof Counts)[]

/** The placeholder value for an offset that exists only in an open transaction. */
export const NO_OFFSET = '-1'

export const entryId = ({ kind, owner, item }: EntryKey): string => JSON.stringify([kind, owner, item])
export const logName = ({ topic, partition }: Pick<LogInventory, 'topic' | 'partition'>): string =>
  `${topic}-${partition}`

export function entryName({ kind, owner, item }: EntryKey): string {
  if (kind === 'member') return `member ${item} of group ${owner}`
  if (kind === 'offset') return `the offset of group ${owner} in ${item}`
  return `${kind === 'transaction' ? 'transactional id' : kind} ${owner}`
}

export function sumCounts(...parts: readonly Partial<Counts>[]): Counts {
  const sums = countKeys.map((key) => [key, parts.reduce((sum, part) => sum + (part[key] ?? 0), 0)])
  return Object.fromEntries(sums) as Counts
}

export function countEntries(entries: readonly Entry[]): Partial<Counts> {
  const ofKind = (kind: Entry['kind']): Entry[] => entries.filter((entry) => entry.kind === kind)
  const offsets = ofKind('offset').filter(({ value }) => value !== NO_OFFSET)
  return {
    groups: new Set([...ofKind('group'), ...offsets].map(({ owner }) => owner)).size,
    members: ofKind('member').length,
    offsets: offsets.length,
    transactionalIds: ofKind('transaction').length,
    openTransactions: ofKind('transaction').filter(({ value }) => value.startsWith('Ongoing')).length,
    sharePartitions: ofKind('share partition').length
  }
}

export function countInventory({ topics, acls, logs }: Inventory): Counts {
  const entries = logs.flatMap((log) => log.entries)
  return sumCounts({ topics: topics.length, acls: acls.length, logEnds: logs.length }, countEntries(entries))
}

export const countsText = (counts: Counts): string => countKeys.map((key) => count(counts[key], nouns[key])).join(', ')

export function transactionValue(transaction: {
  readonly state: string
  readonly producerId: number
  readonly producerEpoch: number
  readonly partitions: readonly string[]
}): string {
  const { state, producerId, producerEpoch, partitions } = transaction
  const written = state === 'Ongoing' ? ` in ${partitions.toSorted().join(' ')}` : ''
  return `${state}${written} with producer ${producerId}, epoch ${producerEpoch}`
}

export const shareStateValue = ({ stateEpoch, startOffset }: Record<'stateEpoch' | 'startOffset', number>): string =>
  `start offset ${startOffset} in state epoch ${stateEpoch}`
