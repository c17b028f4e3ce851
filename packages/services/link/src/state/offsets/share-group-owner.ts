import type { Connection } from '@gregor/client'
import type { Link } from '@gregor/metadata'
import type { ListedGroup } from '@gregor/protocol/messages/list-groups'
import type { LinkPorts } from '../../ports.ts'
import { setStartOffsets, shareGroupEpoch } from './local-groups.ts'
import { type GroupOffsets, isShareGroup } from './read-offsets.ts'

/**
 * Tracks the share groups whose offsets a link may set. A coordinator does not record whether a share group has had
 * members, so the link stores the groups that it owns. It gives up a group if the group has members, or if something
 * else has changed the group epoch.
 */
export class ShareGroupOwner {
  readonly #ports: LinkPorts
  /** The epoch of each group after the link's last change. */
  readonly #epochs = new Map<string, number | undefined>()

  constructor(ports: LinkPorts) {
    this.#ports = ports
  }

  /**
   * Takes ownership of the source's groups that do not exist here. After a link reversal, it also takes ownership of
   * this cluster's empty groups, but only once.
   */
  async update(
    link: Link,
    sourceGroups: readonly string[],
    local: ReadonlyMap<string, ListedGroup>,
    isReversed: boolean
  ): Promise<void> {
    const stored = link.copiedShareGroups
    const inherited = isReversed ? [...local.values()].filter(isShareGroup).map(({ groupId }) => groupId) : []
    const kept = (stored ?? inherited).filter((group) => local.get(group)?.groupState === 'Empty')
    const missing = sourceGroups.filter((group) => !local.has(group))
    for (const group of missing) this.#epochs.delete(group)
    if (stored !== undefined || isReversed || kept.length + missing.length > 0)
      await this.#store(link.name, [...kept, ...missing])
  }

  owns(link: string, group: string): boolean {
    return this.#owned(link).includes(group)
  }

  /** Returns false if the group turns out to have had members. The caller must then call `release`. */
  async set(coordinator: Connection, offsets: GroupOffsets): Promise<boolean> {
    const { group } = offsets
    const expected = this.#epochs.get(group)
    if (expected !== undefined && expected !== (await shareGroupEpoch(coordinator, group))) return false
    // Even a failed change may bump the epoch.
    this.#epochs.delete(group)
    if (!(await setStartOffsets(coordinator, offsets))) return false
    this.#epochs.set(group, await shareGroupEpoch(coordinator, group))
    return true
  }

  async release(link: string, groups: ReadonlySet<string>): Promise<void> {
    const kept = this.#owned(link).filter((group) => !groups.has(group))
    if (kept.length < this.#owned(link).length) await this.#store(link, kept)
  }

  #owned(link: string): readonly string[] {
    return this.#ports.image.links.get(link)?.copiedShareGroups ?? []
  }

  async #store(name: string, groups: readonly string[]): Promise<void> {
    const copiedShareGroups = groups.toSorted()
    if (JSON.stringify(copiedShareGroups) === JSON.stringify(this.#ports.image.links.get(name)?.copiedShareGroups))
      return
    await this.#ports.change({ kind: 'update-link', name, fields: { copiedShareGroups } })
  }
}
