import { type ClientContext, type Connection, KafkaError, partitionText, unlessFailed } from '@gregor/client'
import { isCopiedQueue, type Link } from '@gregor/metadata'
import type { LinkPorts } from '../../ports.ts'
import { type GroupOffsets, readOffsets } from '../offsets/read-offsets.ts'
import { groupMatcher } from '../select-topics.ts'
import { forEachConcurrently, locally, mirrorTopics, type Problem, type Round } from '../task.ts'
import { perTopic, uncopiedProgress } from './differences.ts'
import { withDrainedAtEnd } from './drained.ts'
import { bytesOf, type QueueOffset } from './progress.ts'
import { deleteGroup, findRemoved, hasShareGroup, readState, writeStates } from './requests.ts'

/** What one round reads from the source. */
interface Read {
  readonly groups: ReadonlyMap<string, GroupOffsets>
  readonly failures: readonly KafkaError[]
}

interface Stored extends Pick<QueueOffset, 'topic' | 'offset' | 'progress'> {
  readonly atMs: number
}

/** A reading takes no further states once it holds this much. The final reading of a promotion has no limit. */
const READING_BYTES = 8 << 20
const STATES_IN_FLIGHT = 8

const isSame = (one: Omit<Stored, 'atMs'> | undefined, other: QueueOffset): boolean =>
  one?.offset === other.offset && one.progress?.revision === other.progress?.revision

/**
 * Copies the state of the source's share groups. In a read-only mirror, that state is the link's alone, because the
 * leaders give these groups no records. See `isCopiedQueue`.
 */
export class QueueCopy {
  readonly #ports: LinkPorts
  /** What this cluster has, keyed by group and then by `partitionText`. The states themselves are not kept. */
  readonly #stored = new Map<string, Map<string, Stored>>()
  /** The groups whose id belongs to a group of another type here. */
  readonly #refused = new Set<string>()
  /** The states in the last reading. They are not read again while they wait for their records. */
  #unwritten = new Map<string, QueueOffset>()
  #groups: readonly GroupOffsets[] = []
  #here: ReadonlyMap<string, GroupOffsets> = new Map()
  #uncopied: readonly Problem[] = []

  constructor(ports: LinkPorts) {
    this.#ports = ports
  }

  /**
   * Removes here what the source has removed, and adds the states that this cluster lacks to the reading. Call this
   * before the source's end offsets are read, because a finished message may have had output.
   */
  async complete(round: Round, read: Read): Promise<Read> {
    const failures = [...read.failures]
    const noteFailure = (error: unknown): void => {
      if (!(error instanceof KafkaError)) throw error
      failures.push(error)
    }
    const current = await withDrainedAtEnd(round.source, read.groups)
    const shareGroups = [...current.values()].filter(({ isShareGroup }) => isShareGroup)
    await this.#survey(round, read, shareGroups).catch(noteFailure)
    const groups = await this.#withStates(round, shareGroups, noteFailure)
    this.#uncopied = await uncopiedProgress(round.source.cluster, this.#ports.image, groups)
    this.#groups = shareGroups
    return { groups: new Map([...read.groups, ...groups.map((found) => [found.group, found] as const)]), failures }
  }

  isLocal = (group: string): boolean => this.#refused.has(group)

  isCopied = (group: string): boolean => (this.#stored.get(group)?.size ?? 0) > 0

  dueOf = ({ group, offsets }: GroupOffsets): QueueOffset[] =>
    offsets.filter((offset) => !isSame(this.#stored.get(group)?.get(partitionText(offset)), offset))

  /**
   * A partition whose state is not in the reading keeps its older state, which skips no message. If it has none, it
   * gets the start offset.
   */
  async write(coordinator: Connection, { group, offsets }: GroupOffsets): Promise<void> {
    const known = new Set([
      ...(this.#here.get(group)?.offsets.map(partitionText) ?? []),
      ...(this.#stored.get(group)?.keys() ?? [])
    ])
    const complete = offsets.flatMap((offset) => {
      if (!this.#owns(group, offset.topic)) return []
      if (offset.progress === undefined || offset.progress.state !== undefined) return offset
      return known.has(partitionText(offset)) ? [] : { ...offset, progress: undefined }
    })
    if (complete.length === 0) return
    const stored = this.#stored.get(group) ?? new Map<string, Stored>()
    this.#stored.set(group, stored)
    // A write that fails may still have been applied.
    for (const offset of complete) stored.delete(partitionText(offset))
    if (!(await writeStates(coordinator, group, complete))) return void this.#refused.add(group)
    this.#refused.delete(group)
    const atMs = this.#ports.clock.monotonicMs()
    for (const { progress, ...place } of complete)
      stored.set(partitionText(place), { ...place, atMs, progress: progress && { ...progress, state: undefined } })
  }

  differences(): Problem[] {
    const refused = this.#groups
      .filter(({ group }) => this.#refused.has(group))
      .flatMap(({ group, offsets }) => offsets.map(({ topic }) => ({ group, topic })))
    const clashes = perTopic(refused, (groups, topic) => ({
      code: 'group-not-copied',
      message: `The state of these share groups in ${topic} is not copied, because this cluster has groups of another type with the same ids: ${groups}.`,
      nextStep: 'Delete those groups in this cluster with `gregor groups delete`.'
    }))
    return [...clashes, ...this.#uncopied]
  }

  #owns(group: string, topic: string): boolean {
    const { image } = this.#ports
    const found = image.topicByName(topic)
    return found !== undefined && isCopiedQueue(image, group, found.id)
  }

  /** Compares this cluster's share groups with what the link has stored, and with what the source still has. */
  async #survey({ link, source, finalTopics }: Round, read: Read, atSource: readonly GroupOffsets[]): Promise<void> {
    const { image, local } = this.#ports
    const earlier = (link.copiedShareGroups ?? []).filter(groupMatcher(link))
    const names = new Set([...earlier, ...atSource.map(({ group }) => group)])
    await this.#storeNames(link, names)
    for (const group of this.#stored.keys()) if (!names.has(group)) this.#stored.delete(group)
    for (const group of this.#refused) if (!names.has(group)) this.#refused.delete(group)
    if (names.size === 0) return
    const query = {
      isGroupWanted: (group: string) => names.has(group),
      isTopicWanted: () => true,
      requiresStable: false
    }
    const here = await locally('read its share groups', readOffsets(local.cluster, query))
    this.#here = here.groups
    const isComplete = here.failures.length === 0
    // An operator may have reset or deleted a group here, or the mirror may have been truncated or deleted.
    for (const [group, stored] of this.#stored) {
      const offsets = new Map(here.groups.get(group)?.offsets.map((offset) => [partitionText(offset), offset]))
      for (const [name, { offset, progress }] of stored) {
        const found = offsets.get(name)
        const isKept =
          found?.offset === offset && (found.lag !== undefined || found.progress?.seenEnd === progress?.seenEnd)
        if (found === undefined ? isComplete || finalTopics !== undefined : !isKept) stored.delete(name)
      }
    }
    if (read.failures.length > 0) return
    const mirrors = mirrorTopics(image, link.name)
    const isFollowed = ({ topic }: QueueOffset): boolean =>
      mirrors.has(topic) && mirrors.get(topic)!.mirror.state !== 'stopped' && (finalTopics?.has(topic) ?? true)
    await forEachConcurrently(names, async (group) => {
      const own = here.groups.get(group)
      const offsets = own?.isShareGroup === true ? own.offsets : []
      const theirs = read.groups.get(group)
      const kept = new Set(theirs?.isShareGroup === true ? theirs.offsets.map(partitionText) : [])
      const missing = offsets.filter((offset) => isFollowed(offset) && !kept.has(partitionText(offset)))
      if (missing.length > 0) await this.#remove(source, group, missing, missing.length === offsets.length)
      else if (
        isComplete &&
        finalTopics === undefined &&
        kept.size === 0 &&
        !offsets.some(({ topic }) => mirrors.has(topic)) &&
        (offsets.length > 0 || (await this.#removeEmpty(source, group)))
      )
        names.delete(group)
    })
    await this.#storeNames(link, names)
  }

  async #remove(source: ClientContext, group: string, missing: readonly QueueOffset[], isAll: boolean): Promise<void> {
    const { image, local } = this.#ports
    const { removed, isGone } = await findRemoved(source, group, missing, (topic) => image.topicByName(topic)?.id)
    const unset = removed
      .filter(({ topic }) => this.#owns(group, topic))
      .map((place) => ({ ...place, offset: -1, progress: undefined }))
    if (unset.length === 0) return
    const remove = async (): Promise<void> => {
      const coordinator = await local.cluster.coordinator(group, local.pause)
      if (!(isGone && isAll && unset.length === missing.length && (await deleteGroup(coordinator, group))))
        await writeStates(coordinator, group, unset)
    }
    for (const place of unset) this.#stored.get(group)?.delete(partitionText(place))
    await locally('remove the state of a share group', remove())
  }

  /**
   * The source deletes a group's state before the group itself, so a round can find it empty. Returns false while both
   * clusters have the group, which must then stay in the list.
   */
  async #removeEmpty(source: ClientContext, group: string): Promise<boolean> {
    const { local } = this.#ports
    if (!(await locally('read its share groups', hasShareGroup(local, group)))) return true
    const isAtSource = await unlessFailed(hasShareGroup(source, group), ({ retriable }) => !retriable)
    if (isAtSource !== false) return isAtSource === undefined
    const deleting = local.cluster
      .coordinator(group, local.pause)
      .then((coordinator) => deleteGroup(coordinator, group))
    await locally('delete a share group', deleting)
    return true
  }

  async #storeNames({ name }: Link, names: ReadonlySet<string>): Promise<void> {
    const stored = this.#ports.image.links.get(name)?.copiedShareGroups ?? []
    if (stored.length === names.size && stored.every((group) => names.has(group))) return
    const fields = { copiedShareGroups: [...names].sort() }
    await locally('store the list of share groups', this.#ports.change({ kind: 'update-link', name, fields }))
  }

  /** Starts with the partitions that were written longest ago, so that the limit starves none. */
  async #withStates(
    { source, finalTopics }: Round,
    groups: readonly GroupOffsets[],
    noteFailure: (error: unknown) => void
  ): Promise<GroupOffsets[]> {
    const keyOf = (group: string, offset: QueueOffset): string => `${partitionText(offset)} ${group}`
    const lacking = groups.flatMap((found) =>
      this.dueOf(found).flatMap((offset) => {
        const { group } = found
        const atMs = this.#stored.get(group)?.get(partitionText(offset))?.atMs ?? 0
        return offset.progress !== undefined && this.#owns(group, offset.topic) ? { group, offset, atMs } : []
      })
    )
    const states = new Map<string, QueueOffset>()
    let bytesLeft = finalTopics === undefined ? READING_BYTES : Infinity
    const read = async ({ group, offset }: (typeof lacking)[number]): Promise<void> => {
      if (bytesLeft <= 0) return
      let state = this.#unwritten.get(keyOf(group, offset))
      if (!isSame(state, offset) || state?.progress?.state === undefined)
        state = await readState(await source.cluster.coordinator(group, source.pause), group, offset)
      bytesLeft -= bytesOf(state)
      states.set(keyOf(group, offset), state)
    }
    lacking.sort((one, other) => one.atMs - other.atMs)
    await forEachConcurrently(lacking, read, STATES_IN_FLIGHT).catch(noteFailure)
    this.#unwritten = states
    return groups.map((found) => ({
      ...found,
      offsets: found.offsets.map((offset) => states.get(keyOf(found.group, offset)) ?? offset)
    }))
  }
}
