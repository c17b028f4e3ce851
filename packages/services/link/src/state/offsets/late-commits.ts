import { partitionText, unlessFailed } from '@gregor/client'
import { followsLateCommit, isReadOnly, type Link, storedCutOf } from '@gregor/metadata'
import type { LinkContext } from '../../parts.ts'
import { groupMatcher } from '../select-topics.ts'
import { locally, type MirrorTopic, mirrorTopics, type Problem, type Round, type Task } from '../task.ts'
import { readHeldOffsets } from './held-offsets.ts'
import { atCoordinators, commitAsLink } from './local-groups.ts'
import { type GroupOffsets, readOffsets } from './read-offsets.ts'
import { readTopicStates, type SourceTopicState } from './source-ends.ts'

/** For this long after a promotion, an offset that only the source has is new, rather than deleted here. */
const RECENT_MS = 60_000

/**
 * Follows the consumers that still work off their backlog at the old source after a promotion, until their groups
 * commit or join here. Their input counts as processed only if this cluster has whatever they may have written.
 */
export class LateCommits implements Task {
  readonly intervalMs = 1000
  readonly #context: LinkContext
  /** The source's offsets in the previous round. */
  #seen: { readonly topics: ReadonlySet<string>; readonly offsets: ReadonlyMap<string, number> } | undefined
  #waiting: { readonly groups: GroupOffsets[]; readonly topics: ReadonlyMap<string, SourceTopicState> } | undefined

  constructor(context: LinkContext) {
    this.#context = context
  }

  isNeeded = (link: Link): boolean => link.state !== 'paused' && link.groups.length > 0 && this.#promoted(link).size > 0

  async run(round: Round): Promise<Problem[]> {
    if (round.finalTopics !== undefined) return []
    const { link, source } = round
    const mirrors = mirrorTopics(this.#context.image, link.name, () => true)
    if (this.#waiting === undefined) {
      const groups = await this.#readDue(round)
      if (groups.length === 0) return []
      const topics = await readTopicStates(source.cluster, (all) => all.filter(({ name }) => mirrors.has(name!)))
      this.#waiting = { groups, topics }
    }
    const { groups, topics } = this.#waiting
    const verdict = await unlessFailed(this.#judge(link, mirrors, topics))
    if (verdict === 'never') this.#waiting = undefined
    if (verdict !== 'now') return []
    const storing = atCoordinators(this.#context, groups, async (coordinator, group) => {
      await commitAsLink(coordinator, group, 'copy')
    })
    // A coordinator that is moving gets the offsets in the next round.
    const stored = storing.then(() => (this.#waiting = undefined))
    await locally(
      'store the offsets of groups',
      unlessFailed(stored, ({ retriable }) => retriable)
    )
    return []
  }

  async #readDue({ link, source }: Round): Promise<GroupOffsets[]> {
    const promoted = this.#promoted(link)
    const isGroupWanted = groupMatcher(link)
    const query = { isGroupWanted, isTopicWanted: (topic: string) => promoted.has(topic), requiresStable: false }
    const { groups, failures } = await readOffsets(source.cluster, query)
    const held = await unlessFailed(readHeldOffsets(this.#context, (group) => groups.has(group)))
    if (held === undefined || held.missing.length > 0) return []
    const seen = this.#seen
    const offsets = new Map(failures.length > 0 ? seen?.offsets : [])
    const due = [...groups.values()].flatMap((found) => {
      const { group } = found
      if (found.isShareGroup || held.unmarked.has(group)) return []
      const late = found.offsets.flatMap((committed) => {
        const { mirror } = promoted.get(committed.topic)!
        const key = `${partitionText(committed)} ${group}`
        offsets.set(key, committed.offset)
        const here = held.groups.get(group)?.get(partitionText(committed))
        const isNew =
          seen?.topics.has(committed.topic) === true
            ? seen.offsets.get(key) !== committed.offset
            : this.#context.clock.wallMs() - mirror.sinceMs < RECENT_MS
        const end = mirror.promotionPoints?.[committed.partition]?.offset ?? 0
        const offset = committed.offset > end ? { ...committed, offset: end, metadata: '' } : committed
        const isDue = (here !== undefined || isNew) && followsLateCommit(here, offset.offset, here?.isRead ?? false)
        // The old source's elections are unknown here, and a consumer would reject an epoch that the log lacks.
        return isDue ? [{ ...offset, leaderEpoch: -1 }] : []
      })
      return late.length === 0 ? [] : [{ ...found, offsets: late }]
    })
    this.#seen = { topics: failures.length > 0 ? (seen?.topics ?? new Set()) : new Set(promoted.keys()), offsets }
    return due
  }

  /** Tells when this cluster has all records below the source's ends, in a way that a failover would keep. */
  async #judge(link: Link, mirrors: ReadonlyMap<string, MirrorTopic>, topics: ReadonlyMap<string, SourceTopicState>) {
    const { image } = this.#context
    const reports = new Map((await this.#context.partitionReports(link.name)).map((one) => [partitionText(one), one]))
    let verdict: 'now' | 'later' = 'now'
    for (const [topic, { mirror }] of mirrors) {
      const state = topics.get(topic)
      if (state === undefined || mirror.state === 'stopped') continue
      const cut = storedCutOf(image, link.name, mirror.topicId)
      for (const [partition, end] of state.ends.entries()) {
        if (end === Infinity) return 'never'
        if (!isReadOnly(mirror)) {
          if (end > (mirrors.get(topic)!.mirror.promotionPoints?.[partition]?.offset ?? 0)) return 'never'
          continue
        }
        const kept = cut === undefined ? Infinity : ((cut.floors ?? cut.ends)[partition] ?? 0)
        const stable = reports.get(partitionText({ topic, partition }))?.stableOffset ?? 0
        if (end > Math.min(kept, stable)) verdict = 'later'
      }
    }
    return verdict
  }

  #promoted({ name }: Link): Map<string, MirrorTopic> {
    return mirrorTopics(this.#context.image, name, ({ state }) => state === 'promoted')
  }
}
