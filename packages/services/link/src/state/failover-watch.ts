import type { TopicId } from '@gregor/base'
import { type Cluster, KafkaError, partitionText, unlessFailed } from '@gregor/client'
import {
  isReadOnly,
  type Link,
  MIRROR_CONFIG,
  type MirrorDescription,
  type PromotionPoint,
  type StrandedRange
} from '@gregor/metadata'
import type { MetadataResponseTopic } from '@gregor/protocol/messages/metadata'
import { endsOfEpochs } from '../commands/diverged.ts'
import { readJsonConfig } from '../commands/source-topics.ts'
import type { LinkPorts } from '../ports.ts'
import { lookUpOffsets } from './offsets/source-ends.ts'
import { selectTopics } from './select-topics.ts'
import { StrandedCount } from './stranded-count.ts'
import { acknowledgedEnds, rangeKey, strandedProblems, strandedRanges } from './stranded.ts'
import { forEachConcurrently, locally, type MirrorTopic, mirrorTopics, type Round, type Task } from './task.ts'
import { presenceOf } from './vanished-topics.ts'

/** A partition of the old source, and the point up to which this cluster has its records. */
type Watched = PromotionPoint & Pick<StrandedRange, 'topic' | 'partition' | 'sinceMs'>

const NOTHING_COPIED: PromotionPoint = { offset: 0, sourceEpoch: -1 }
/** Each change stores all ranges, so a long list is stored less often. */
const STORE_MS_PER_RANGE = 20

/**
 * Finds the records that the old source has beyond the promotion points. Their timestamps do not matter: a write that a
 * producer had buffered cannot be told from one that the failover lost, and this cluster lacks both. The result is
 * stored in the link, so that it is still reported when the old source is down again and another broker manages links.
 */
export class FailoverWatch implements Task {
  readonly intervalMs = 2000
  readonly #ports: LinkPorts
  /** By `rangeKey`. */
  #counts = new Map<string, StrandedCount>()
  #storedMs = -Infinity

  constructor(ports: LinkPorts) {
    this.#ports = ports
  }

  isNeeded = (link: Link): boolean => link.state === 'ended' || this.#writable(link).length > 0

  async run({ link, source }: Round): Promise<[]> {
    const { cluster } = source
    const mirrors = this.#writable(link)
    const metadata = await cluster.metadata(link.state === 'ended' ? null : mirrors.map(({ topic }) => topic.name))
    const listed = new Map(metadata.topics.map((topic) => [topic.name, topic]))
    const present = mirrors.filter((found) => presenceOf(found, listed.get(found.topic.name)) === 'present')
    const names = present.map(({ topic }) => topic.name)
    const described = await unlessFailed(
      readJsonConfig<MirrorDescription>(source, names, MIRROR_CONFIG),
      ({ retriable }) => !retriable
    )
    const pending = present.filter((found) => !this.#isReversed(found, described?.get(found.topic.name)))
    const watched = pending.flatMap(({ mirror, topic }) =>
      partitionsIn(listed.get(topic.name)!, mirror.promotionPoints, mirror.sinceMs)
    )
    // A link that runs copies new topics. After a reversal, the old source's link is in charge.
    if (link.state === 'ended' && (pending.length > 0 || present.length === 0))
      watched.push(...this.#neverCopied(link, metadata.topics, new Set(names)).flatMap((topic) => partitionsIn(topic)))
    const topics = new Set(watched.map(({ topic }) => topic))
    const ends = await lookUpOffsets(cluster, {
      ...metadata,
      topics: metadata.topics.filter(({ name }) => topics.has(name!))
    })
    await this.#store(link, await this.#measure(cluster, link, watched, ends))
    return []
  }

  #writable({ name }: Link): MirrorTopic[] {
    return [...mirrorTopics(this.#ports.image, name, (mirror) => !isReadOnly(mirror)).values()]
  }

  /** Whether the old source's topic has become a mirror of this cluster since this cluster took over. */
  #isReversed({ mirror }: MirrorTopic, there: MirrorDescription | undefined): boolean {
    if (there === undefined) return false
    const isFromHere = there.sourceClusterId === this.#ports.image.clusterId
    return there.takeoverAtMs === mirror.sinceMs || (isFromHere && isReadOnly(there))
  }

  /** Leaves out the topics that this cluster also has under the same id, and the copies that were deleted here. */
  #neverCopied(link: Link, topics: readonly MetadataResponseTopic[], copied: ReadonlySet<string>) {
    const { image } = this.#ports
    return selectTopics(link, topics).filter(
      ({ name, topicId }) =>
        !copied.has(name) &&
        !image.topics.has(topicId as TopicId) &&
        image.deletedEpochs.get(topicId as TopicId) === undefined
    )
  }

  async #measure(cluster: Cluster, link: Link, watched: readonly Watched[], ends: ReadonlyMap<string, number>) {
    const stored = new Map(strandedRanges(this.#ports.image, link).map((range) => [rangeKey(range), range]))
    const acknowledged = acknowledgedEnds(link)
    // If the old source has lost the end of its log, it writes new records below the promotion point.
    const epochEnds = await endsOfEpochs(
      { cluster },
      watched.filter(({ sourceEpoch }) => sourceEpoch >= 0)
    )
    const counts = new Map<string, StrandedCount>()
    const ranges = new Map<Watched, StrandedRange | undefined>()
    await forEachConcurrently(watched, async (place) => {
      const { topic, partition, sinceMs } = place
      const [key, name] = [rangeKey(place), partitionText(place)]
      const [earlier, endOffset] = [this.#counts.get(key), ends.get(name)]
      const lowest = Math.min(place.offset, epochEnds.get(name) ?? Infinity, earlier?.offset ?? Infinity)
      const offset = acknowledged.get(key) ?? lowest
      const count = earlier?.offset === offset ? earlier : new StrandedCount({ topic, partition }, offset)
      counts.set(key, count)
      if (endOffset === undefined) return void ranges.set(place, stored.get(key))
      const found = await count.upTo(cluster, endOffset).catch((error: unknown) => {
        if (!(error instanceof KafkaError)) throw error
        return error.retriable ? undefined : { records: endOffset - offset, commits: 0, isExact: false }
      })
      if (found === undefined) ranges.set(place, stored.get(key))
      else if (found.records + found.commits > 0)
        ranges.set(place, { topic, partition, sinceMs, offset, endOffset, ...found })
    })
    this.#counts = counts
    return watched.flatMap((place) => ranges.get(place) ?? [])
  }

  async #store(link: Link, ranges: readonly StrandedRange[]): Promise<void> {
    const { clock, change, logger } = this.#ports
    const { name, strandedRanges: before = [] } = link
    if (JSON.stringify(ranges) === JSON.stringify(before)) return
    if (clock.monotonicMs() - this.#storedMs < ranges.length * STORE_MS_PER_RANGE) return
    const storing = change({ kind: 'update-link', name, fields: { strandedRanges: ranges } })
    await locally('store which records only the old source has', storing)
    this.#storedMs = clock.monotonicMs()
    const known = new Set(before.map(({ topic }) => topic))
    const added = ranges.filter(({ topic }) => !known.has(topic))
    for (const { code, topic, message } of strandedProblems(name, added))
      logger.warn({ link: name, code, topic }, message)
  }
}

const partitionsIn = (
  { name, partitions }: MetadataResponseTopic,
  points: readonly PromotionPoint[] = [],
  sinceMs?: number
): Watched[] =>
  partitions.map((_, partition) => ({ ...(points[partition] ?? NOTHING_COPIED), topic: name!, partition, sinceMs }))
