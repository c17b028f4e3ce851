import { groupBy, Semaphore } from '@gregor/base'
import { listText } from '@gregor/base/format'
import { Cluster, KafkaError, partitionText, type TopicPartition, unlessFailed } from '@gregor/client'
import { ConfigResourceType } from '@gregor/config'
import type { Link } from '@gregor/metadata'
import { type CommandContext, problem } from '../commands/context.ts'
import type { Promotion } from '../commands/drain.ts'
import { type NamedMirror, partitionsOf, type Reports } from '../commands/mirrors.ts'
import { readBrokerSettings } from '../state/local-config.ts'
import { forEachConcurrently, type Problem } from '../state/task.ts'
import { compareLogs, type RecordDifference } from './compare-logs.ts'
import { LogReader, type ReadSettings } from './log-reader.ts'

/** Each of these partitions holds one fetch response from each side. */
const PARTITIONS_AT_ONCE = 4
/** About 25 MB. Compacted partitions are compared one at a time. */
const KEYS_MAX = 500_000

/** Compares the records of mirrors with the source's, and stores in the link which topics differ. */
export class RecordCheck {
  readonly found: (TopicPartition & RecordDifference)[] = []
  readonly unchecked: Problem[] = []
  finishedPartitions = 0
  readonly #context: CommandContext
  readonly #link: Link
  readonly #mirrors: readonly NamedMirror[]
  /** Has connections of its own, because a slow read would delay the link's other requests. */
  readonly #local: Cluster
  readonly #source: LogReader
  readonly #mirror: LogReader
  readonly #oneWrite = new Semaphore(1)

  constructor({ context, source, link, mirrors }: Promotion, settings: ReadSettings) {
    this.#context = context
    this.#link = link
    this.#mirrors = mirrors
    this.#local = new Cluster(context.local.cluster.options)
    this.#source = new LogReader(context, 'source', source.cluster, settings)
    this.#mirror = new LogReader(context, 'mirror', this.#local, settings)
  }

  get sourceBytes(): number {
    return this.#source.bytes
  }

  /** Has one entry for each topic. */
  get differences(): Problem[] {
    return Array.from(
      groupBy(this.found, ({ topic }) => topic),
      ([topic, found]) => differenceOf(topic, found)
    )
  }

  /** Compares each partition up to the end in its report. */
  async run(reports: Reports): Promise<void> {
    const context = this.#context
    const defaultPolicy = (await readBrokerSettings(context)).get('log.cleanup.policy') ?? 'delete'
    const work = this.#mirrors.flatMap((mirror) => {
      const policy = context.image.configOverrides(ConfigResourceType.topic, mirror.topic).get('cleanup.policy')
      const places = partitionsOf(context, [mirror])
      const topic = { mirror, isCompacted: (policy ?? defaultPolicy).includes('compact'), unproven: places.length }
      return places.map(({ partition }) => ({ topic, place: { topic: mirror.topic, partition } }))
    })
    const check = async ({ topic, place }: (typeof work)[number]): Promise<void> => {
      try {
        const found = await this.#compare(place, topic.isCompacted, reports)
        if (found !== undefined) this.found.push({ ...place, ...found })
        if (found !== undefined || --topic.unproven === 0) await this.#oneWrite.run(() => this.#store(topic.mirror))
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error
        const message = `the records of ${partitionText(place)} were not compared: ${error.message}`
        this.unchecked.push({ ...problem('records-unchecked', message, 'Verify this topic again.'), ...place })
      }
      this.finishedPartitions++
    }
    try {
      for (const isCompacted of [false, true]) {
        const some = work.filter(({ topic }) => topic.isCompacted === isCompacted)
        await forEachConcurrently(some, check, isCompacted ? 1 : PARTITIONS_AT_ONCE)
      }
    } finally {
      this.#local.close()
    }
  }

  async #compare(place: TopicPartition, isCompacted: boolean, reports: Reports) {
    const report = reports.get(partitionText(place))
    if (report === undefined) throw new KafkaError('the mirror has no leader')
    // Which record of a key is the latest depends on the outcome of the transactions.
    const end = Math.min(isCompacted ? report.stableOffset : report.committedOffset, report.gapOffset ?? Infinity)
    if (end === 0) return undefined
    const { keepsRecords } = this.#link
    const [source, mirror] = [this.#source.logOf(place, isCompacted), this.#mirror.logOf(place, isCompacted)]
    const from = Math.max(await source.startOffset(), keepsRecords ? await mirror.startOffset() : 0)
    return compareLogs({ source, mirror, from, end, isCompacted, keepsRecords, keysMax: KEYS_MAX })
  }

  async #store({ topic, topicId }: NamedMirror): Promise<void> {
    const { image, change } = this.#context
    const { name } = this.#link
    const before = image.links.get(name)?.differingRecords ?? []
    const found = this.found.filter((one) => one.topic === topic)
    const own = found.length === 0 ? [] : [{ ...differenceOf(topic, found), topicId }]
    if (before.find((one) => one.topicId === topicId)?.message === own[0]?.message) return
    const differingRecords = [...before.filter((one) => one.topicId !== topicId), ...own]
    const isStored = change({ kind: 'update-link', name, fields: { differingRecords } }).then(() => true)
    if ((await unlessFailed(isStored)) === true) return
    const message = `the result for topic ${topic} could not be stored, so a promotion does not know it`
    this.unchecked.push({ ...problem('not-stored', message, 'Run `gregor doctor`, and verify again.'), topic })
  }
}

function differenceOf(topic: string, found: RecordCheck['found']): Problem {
  const places = found
    .toSorted((a, b) => a.partition - b.partition)
    .map((one) => `${partitionText(one)} at offset ${one.offset} (${one.what})`)
  const nextStep = `If the source is right, delete the mirror with \`gregor topics delete ${topic}\`, let the link copy it again, and verify it.`
  return { ...problem('records-differ', `the records first differ in ${listText(places)}`, nextStep), topic }
}
