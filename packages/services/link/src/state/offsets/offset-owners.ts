import { groupBy } from '@gregor/base'
import { type Connection, KafkaError, partitionText, unlessFailed } from '@gregor/client'
import { followSource, type HeldOffset, isReadOnly, isSameOffset, type Link, type MarkedOffset } from '@gregor/metadata'
import type { LinkPorts } from '../../ports.ts'
import { groupMatcher } from '../select-topics.ts'
import { forEachConcurrently, locally, mirrorTopics, type Problem, type Round, someOf } from '../task.ts'
import { confirmDeleted } from './deleted-offsets.ts'
import {
  bothOffsets,
  contestedAmong,
  expectsMovedGroups,
  type HeldGroups,
  noOffset,
  readHeldOffsets
} from './held-offsets.ts'
import { atCoordinators, commitAsLink } from './local-groups.ts'
import type { GroupOffsets } from './read-offsets.ts'
import { type ReadTopics, readersAt } from './source-readers.ts'

type Offset = GroupOffsets['offsets'][number]

/** An offset that the source neither lists nor calls deleted is hidden by ACLs, and is asked for only this often. */
const RECHECK_MS = 30_000
/** For this long, a reading from before a deletion may still be waiting for its records. */
const DELETION_KEPT_MS = 600_000

/**
 * Follows the source's offsets in the groups that are not share groups. The coordinators decide who owns an offset, so
 * what is remembered here only avoids commits that would change nothing.
 */
export class OffsetOwners {
  readonly #ports: LinkPorts
  #held: HeldGroups = { groups: new Map(), unmarked: new Set(), missing: [] }
  #readers: ReadonlyMap<string, ReadTopics> = new Map()
  /** The groups that a coordinator of release 0.3.0 has rejected, with their topics. */
  readonly #rejected = new Map<string, ReadonlySet<string>>()
  /**
   * For each group with members at the source, the topics to which it has committed there since it has committed here.
   * Members alone prove nothing, because the session of one that has moved lingers at the source.
   */
  readonly #active = new Map<string, Set<string>>()
  #expectsMoved = false
  readonly #deletedMs = new Map<string, number>()
  readonly #hiddenMs = new Map<string, number>()

  constructor(ports: LinkPorts) {
    this.#ports = ports
  }

  /** Reads this cluster's offsets. Call this at the start of each round. */
  async survey(link: Link): Promise<void> {
    const held = await readHeldOffsets(this.#ports, groupMatcher(link))
    for (const [group, offsets] of this.#held.groups) {
      const isUnknown = held.unmarked.has(group) || (held.missing.length > 0 && !held.groups.has(group))
      if (isUnknown) held.groups.set(group, offsets)
    }
    if (held.missing.length === 0)
      for (const group of this.#rejected.keys()) if (!held.unmarked.has(group)) this.#rejected.delete(group)
    this.#held = held
    this.#expectsMoved = expectsMovedGroups(link)
  }

  /**
   * Looks up the source's members of the groups that have committed here, and follows the source's deletions.
   * `isListed` tells whether all of the source's brokers have contributed to `groups`.
   */
  async compare(round: Round, groups: ReadonlyMap<string, GroupOffsets>, isListed: boolean): Promise<void> {
    const { link, source, finalTopics } = round
    if (this.#deletedMs.size > 0)
      for (const { group, offsets } of groups.values())
        for (const offset of offsets) this.#deletedMs.delete(keyOf(group, offset))
    const isOwned = (group: string): boolean => this.#inMirrors(link.name, group).some(isOwn)
    const own = new Set([...this.#held.groups.keys()].filter((group) => this.#active.has(group) || isOwned(group)))
    const found = own.size === 0 ? undefined : await readersAt(source.cluster, (group) => own.has(group))
    this.#readers = found?.readers ?? new Map()
    const [failure] = [...this.#held.missing, ...(found?.missing ?? [])]
    if (finalTopics !== undefined && failure !== undefined) throw new KafkaError(failure, { retriable: true })
    if (failure === undefined) this.#noteActive(link.name, groups)
    if (isListed) await this.#followDeletions(round, groups)
  }

  /** Returns the offsets whose commit would change something, or that would otherwise expire. */
  dueOf({ group, offsets }: GroupOffsets, refreshMs: number): Offset[] {
    if (this.#rejected.has(group)) return []
    return offsets.filter((offset) => {
      if (this.#deletedMs.has(keyOf(group, offset))) return false
      const here = this.#held.groups.get(group)?.get(partitionText(offset))
      const isStale = here?.mark?.isOwn === false && !here.isRead && here.ageMs > refreshMs
      return isStale || !isSameOffset(here, this.#follow(group, here, offset))
    })
  }

  async store(coordinator: Connection, found: GroupOffsets): Promise<void> {
    const { group } = found
    for (const [isReclaimed, offsets] of groupBy(found.offsets, ({ topic }) => this.#isReclaimed(group, topic))) {
      if (!(await commitAsLink(coordinator, { ...found, offsets }, isReclaimed ? 'reclaim' : 'copy')))
        return void this.#rejected.set(group, new Set(found.offsets.map(({ topic }) => topic)))
      const held = this.#held.groups.get(group) ?? new Map<string, HeldOffset>()
      this.#held.groups.set(group, held)
      for (const offset of offsets) {
        const name = partitionText(offset)
        const next = this.#follow(group, held.get(name), offset)
        if (next === undefined) held.delete(name)
        else held.set(name, { ...offset, isRead: held.get(name)?.isRead ?? false, ...next, ageMs: 0 })
      }
    }
  }

  /** Whether the group reads a mirror here, or has committed to one since the source's offset last changed. */
  isLocal = (link: string, group: string): boolean =>
    this.#rejected.has(group) || this.#inMirrors(link, group).some((held) => held.isRead || isOwn(held))

  isCopied = (link: string, group: string): boolean =>
    this.#inMirrors(link, group).some(({ isRead, mark }) => !isRead && mark?.isOwn === false)

  differences(link: Link): Problem[] {
    const contested = [...this.#held.groups.keys()].flatMap((group) =>
      [...groupBy(contestedAmong(this.#inMirrors(link.name, group)), ({ topic }) => topic)].flatMap(
        ([topic, offsets]) => {
          if (!offsets[0]!.isRead) return expectsMovedGroups(link) ? [] : unclear(group, topic, offsets)
          const isOnBothSides = this.#isReadAtSource(group, topic) && this.#active.get(group)?.has(topic) === true
          return isOnBothSides ? onBothSides(group, topic, offsets) : []
        }
      )
    )
    const rejected = [...this.#rejected].flatMap(([group, topics]) =>
      Array.from(topics, (topic) => notCopied(group, topic))
    )
    return [...contested, ...rejected]
  }

  #noteActive(link: string, groups: ReadonlyMap<string, GroupOffsets>): void {
    for (const group of this.#active.keys())
      if (!this.#readers.has(group) || !this.#inMirrors(link, group).some(({ isRead }) => isRead))
        this.#active.delete(group)
    for (const group of this.#readers.keys())
      for (const committed of groups.get(group)?.offsets ?? []) {
        const here = this.#held.groups.get(group)?.get(partitionText(committed))
        const isOvertaken =
          here?.isRead === true && isOwn(here) && this.#follow(group, here, committed)?.mark?.isOwn === false
        if (isOvertaken) this.#active.set(group, (this.#active.get(group) ?? new Set<string>()).add(committed.topic))
      }
  }

  async #followDeletions({ link, source, finalTopics }: Round, groups: ReadonlyMap<string, GroupOffsets>) {
    const nowMs = this.#ports.clock.monotonicMs()
    for (const [key, atMs] of this.#deletedMs) if (nowMs - atMs > DELETION_KEPT_MS) this.#deletedMs.delete(key)
    for (const [key, atMs] of this.#hiddenMs)
      if (finalTopics !== undefined || nowMs - atMs > RECHECK_MS) this.#hiddenMs.delete(key)
    const mirrors = mirrorTopics(this.#ports.image, link.name)
    const deleted: GroupOffsets[] = []
    const check = async (group: string): Promise<void> => {
      const listed = new Set(groups.get(group)?.offsets.map(partitionText))
      const missing = this.#inMirrors(link.name, group).filter(
        (here) =>
          !listed.has(partitionText(here)) &&
          (finalTopics?.has(here.topic) ?? true) &&
          mirrors.get(here.topic)?.mirror.state !== 'stopped' &&
          !this.#hiddenMs.has(keyOf(group, here)) &&
          !isSameOffset(here, this.#follow(group, here, { ...here, ...noOffset }))
      )
      if (missing.length === 0) return
      const confirming = confirmDeleted(source, group, missing, mirrors)
      const places = await unlessFailed(confirming, ({ retriable }) => !retriable || finalTopics === undefined)
      for (const place of missing)
        (places?.includes(place) === true ? this.#deletedMs : this.#hiddenMs).set(keyOf(group, place), nowMs)
      const offsets = (places ?? []).map(({ topic, partition }) => ({ topic, partition, ...noOffset }))
      if (offsets.length > 0) deleted.push({ group, isShareGroup: false, offsets })
    }
    await forEachConcurrently([...this.#held.groups.keys()], check)
    const storing = atCoordinators(this.#ports, deleted, (coordinator, found) => this.store(coordinator, found))
    await locally('delete the offsets of groups', storing)
  }

  #follow(group: string, here: HeldOffset | undefined, source: Offset): MarkedOffset | undefined {
    const isReadAtSource = this.#isReclaimed(group, source.topic)
    return followSource(here, source, { isRead: here?.isRead ?? false, isReadAtSource })
  }

  /** A lingering session must not take back the offsets of a group that has moved, and is restarting. */
  #isReclaimed(group: string, topic: string): boolean {
    return !this.#expectsMoved && this.#isReadAtSource(group, topic)
  }

  #isReadAtSource(group: string, topic: string): boolean {
    const topics = this.#readers.get(group)
    return topics !== 'unknown' && topics?.has(topic) === true
  }

  #inMirrors(link: string, group: string): HeldOffset[] {
    const { image } = this.#ports
    return [...(this.#held.groups.get(group)?.values() ?? [])].filter(({ topic }) => {
      const id = image.topicByName(topic)?.id
      const mirror = id && image.mirrors.get(id)
      return isReadOnly(mirror) && mirror.link === link
    })
  }
}

const isOwn = ({ mark }: HeldOffset): boolean => mark?.isOwn === true

const keyOf = (group: string, place: Offset): string => `${partitionText(place)} ${group}`

const listOf = (offsets: readonly HeldOffset[]): string =>
  someOf(offsets.map((held) => `${partitionText(held)} (${bothOffsets(held)})`))

const unclear = (group: string, topic: string, offsets: readonly HeldOffset[]): Problem => ({
  code: 'group-offsets-differ',
  topic,
  message: `Group ${group} has committed its own offsets in this cluster, but has no members for them now: ${listOf(offsets)}. A change of sides keeps the lower offset.`,
  nextStep:
    'If the group has moved here, start its consumers, or delete the group at the source. If this was a test, delete the group in this cluster, and the link copies it again.'
})

const onBothSides = (group: string, topic: string, offsets: readonly HeldOffset[]): Problem => ({
  code: 'group-on-both-sides',
  topic,
  message: `Group ${group} commits in both clusters: ${listOf(offsets)}. A change of sides keeps this cluster's offsets.`,
  nextStep: 'Stop its consumers in one of the clusters. A member that was killed counts until its session has expired.'
})

const notCopied = (group: string, topic: string): Problem => ({
  code: 'group-not-copied',
  topic,
  message: `The offsets of group ${group} in ${topic} are not copied, because its coordinator in this cluster rejects them.`,
  nextStep: 'Finish the upgrade of this cluster. If a share group has the same id here, delete that group.'
})
