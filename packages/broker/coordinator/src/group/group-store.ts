import type { VersionedMap } from '../runtime/versioned-map.ts'

interface StoredGroup<Record> {
  readonly exists: boolean
  readonly existsCommitted: boolean
  /** True if the group is deleted and a rollback would not restore it. */
  readonly isVacant: boolean
  replay(record: Record): void
}

/** Stores the consumer groups, the share groups or the streams groups of a coordinator partition. */
export class GroupStore<
  Record extends { readonly group: string; readonly value: unknown },
  Group extends StoredGroup<Record>
> {
  private readonly create: (groupId: string) => Group
  private readonly groups = new Map<string, Group>()

  constructor(create: (groupId: string) => Group) {
    this.create = create
  }

  /** Returns the group with its uncommitted changes applied, or undefined if it does not exist. */
  get(groupId: string): Group | undefined {
    const group = this.groups.get(groupId)
    return group?.exists === true ? group : undefined
  }

  committed(groupId: string): Group | undefined {
    const group = this.groups.get(groupId)
    return group?.existsCommitted === true ? group : undefined
  }

  /** Iterates over all groups, including uncommitted ones. */
  *[Symbol.iterator](): Generator<Group> {
    for (const group of this.groups.values()) if (group.exists) yield group
  }

  replay(record: Record): void {
    let group = this.groups.get(record.group)
    if (group === undefined) {
      // Ignore a tombstone if compaction has already removed the group's other records.
      if (record.value === null) return
      this.groups.set(record.group, (group = this.create(record.group)))
    }
    group.replay(record)
  }

  prune(groupId: string): void {
    if (this.groups.get(groupId)?.isVacant === true) this.groups.delete(groupId)
  }

  pruneAll(): void {
    for (const groupId of this.groups.keys()) this.prune(groupId)
  }
}

/** The map key for record types that occur only once per group. */
export const ONLY = 0

/** Stores a record's value in the map, or deletes the key if the record is a tombstone. */
export function put<Key, Value>(map: VersionedMap<Key, Value>, key: Key, value: Value | null): void {
  if (value === null) map.delete(key)
  else map.set(key, value)
}
