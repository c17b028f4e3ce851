import { configsOf, resourceText } from '@gregor/admin/configs'
import { some } from '@gregor/admin/health'
import { addressText } from '@gregor/base'
import { count } from '@gregor/base/format'
import { checked, type Cluster, InvalidInputError } from '@gregor/client'
import { excludedConfigs, hasOffsets, type KafkaTopic, leftBehind } from './left-behind.ts'
import { copyName, type MirrorSettings, mirrorFile, positionsTopic, selection } from './mirror-file.ts'
import { isCaughtUp, progressText } from './progress-text.ts'
import { mirrorProgress } from './progress.ts'
import { groupsOf, type Sides } from './running-groups.ts'
import type { Report } from '../../report.ts'

export interface MirrorOptions extends Pick<MirrorSettings, 'kafka' | 'gregor'> {
  readonly path: string
  /** The contents of MirrorMaker's file, if it exists. */
  readonly existing: string | undefined
  /** Writes the file. Undefined in a dry run. */
  readonly create: ((text: string) => Promise<void>) | undefined
}

const REPLICAS_MAX = 3
/** The default of `max.request.size` in Java's producer. */
const REQUEST_BYTES_MIN = 1 << 20

/** Writes MirrorMaker 2's config file, and reports progress once MirrorMaker has run. Changes neither cluster. */
export async function migrateLive(sides: Sides, options: MirrorOptions): Promise<Report> {
  const { kafka, gregor } = sides
  const { path, existing, create } = options
  await rejectSameCluster(sides)
  const topics = await topicsOf(kafka, selection(existing ?? '', 'topics'))
  const isChosen = selection(existing ?? '', 'groups')
  const groups = (await groupsOf(kafka)).filter(({ id }) => isChosen(id))
  const copies = await partitionCounts(gregor, () => true)
  if (existing === undefined) await create?.(mirrorFile({ ...options, ...(await derivedSettings(gregor, topics)) }))

  const file = existing === undefined ? (create === undefined ? 'dry-run' : 'written') : 'kept'
  const notes = leftBehind(topics, groups)
  const outcomes = {
    written: `Wrote ${path}.`,
    kept: `${path} already exists and was not changed.`,
    'dry-run': `Would write ${path}.`
  }
  const head = `Kafka at ${options.kafka.bootstrap} has ${count(topics.length, 'topic')} and ${count(groups.length, 'group')} to copy to Gregor at ${options.gregor.bootstrap}.\n${outcomes[file]}`
  const left = `MirrorMaker does not copy:\n${notes.map((note) => `- ${note}`).join('\n')}`
  const json = { path, file, leftBehind: notes }
  if (!copies.has(positionsTopic)) {
    const taken = topics.map(({ name }) => copyName(name)).filter((name) => copies.has(name))
    const warning = `These topics already exist in Gregor, so the copied records will be appended to them: ${some(taken)}. If a link is already copying these topics, do not start MirrorMaker.`
    const text = [head, ...(taken.length > 0 ? [warning] : []), left, steps(path), linkHint].join('\n\n')
    return { json: { ...json, started: false, caughtUp: false, existingTopics: taken }, text }
  }
  const gregorGroups = await groupsOf(gregor)
  const progress = await mirrorProgress(sides, { topics, groups: groups.filter(hasOffsets), copies, gregorGroups })
  return {
    json: { ...json, started: true, caughtUp: isCaughtUp(progress), ...progress },
    text: [head, left, progressText(progress)].join('\n\n')
  }
}

const linkHint =
  'To keep all offsets and transactions, and to move producers one by one, add --link instead of starting MirrorMaker.'

const steps = (path: string): string => `Next:
1. Start MirrorMaker, which comes with Kafka: connect-mirror-maker.sh ${path}
2. Run this command again to see its progress. Wait until it has almost caught up.
3. Move each group: stop it in Kafka, wait 15 seconds, and start it in Gregor with auto.offset.reset=earliest.
4. Stop the producers, wait until the mirror has caught up, and start them in Gregor.
5. Stop MirrorMaker.`

/**
 * Mirroring a cluster to itself would copy each record endlessly. This is an easy mistake to make, because on a Kafka
 * host the default --bootstrap address points to Kafka.
 */
async function rejectSameCluster({ kafka, gregor }: Sides): Promise<void> {
  const sources = new Set(Array.from((await kafka.brokers()).values(), addressText))
  const shared = Array.from((await gregor.brokers()).values(), addressText).find((address) => sources.has(address))
  if (shared !== undefined)
    throw new InvalidInputError(
      `--from and --bootstrap both point to the broker at ${shared}; specify Gregor's address with --bootstrap`
    )
}

async function derivedSettings(gregor: Cluster, topics: readonly KafkaTopic[]) {
  const limits = topics.flatMap(({ configs }) => configs.filter(({ name }) => name === 'max.message.bytes'))
  return {
    replicas: Math.min(REPLICAS_MAX, (await gregor.brokers()).size),
    batchBytesMax: limits.reduce((most, { value }) => Math.max(most, Number(value)), REQUEST_BYTES_MIN),
    excludedConfigs: excludedConfigs(topics)
  }
}

async function partitionCounts(cluster: Cluster, isWanted: (name: string) => boolean): Promise<Map<string, number>> {
  const counts = new Map<string, number>()
  for (const { name, errorCode, isInternal, partitions } of (await cluster.metadata(null)).topics) {
    if (name === null || isInternal || !isWanted(name)) continue
    checked(errorCode, `topic ${name}`)
    counts.set(name, partitions.length)
  }
  return counts
}

async function topicsOf(kafka: Cluster, isChosen: (name: string) => boolean): Promise<KafkaTopic[]> {
  const counts = await partitionCounts(kafka, isChosen)
  const resources = [...counts.keys()].toSorted().map((name) => ({ kind: 'topic', name }) as const)
  const configs = await configsOf(kafka, resources)
  return resources.map((resource) => ({
    name: resource.name,
    partitions: counts.get(resource.name)!,
    configs: configs.get(resourceText(resource)) ?? []
  }))
}
