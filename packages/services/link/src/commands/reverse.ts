import type { TopicId } from '@gregor/base'
import { endOffsets, partitionText, retry } from '@gregor/client'
import { ConfigResourceType } from '@gregor/config'
import {
  AclOperation,
  aclText,
  fenceAcl,
  isJobResource,
  isReadOnly,
  type Link,
  LINK_CONFIG,
  type LinkDescription,
  type LinkedJob,
  type LinkProblem,
  MIRROR_CONFIG,
  type MirrorDescription,
  type TopicImage
} from '@gregor/metadata'
import { divergedTopicOf } from '../records/diverged.ts'
import { withJobTopics } from '../state/jobs/job-topics.ts'
import { leaderEpochsOf } from '../state/offsets/source-ends.ts'
import { nameMatcher, schemasTopic, topicMatcher } from '../state/select-topics.ts'
import type { Source } from '../source.ts'
import { checkFromAllBrokers } from './check-source.ts'
import { atSource, type CommandContext, problem, problemOf, RefusedError, refuseIfAny, withSource } from './context.ts'
import { aclProblems, clashesAmong, validate } from './create.ts'
import { divergenceOf } from './diverged.ts'
import { changeResult } from './manage.ts'
import { isWholeLink, namesOf, select } from './mirrors.ts'
import { haltOwnJobs, reversedJobs } from './moving-jobs.ts'
import { prepareOwnGroups } from './own-groups.ts'
import { isDenied, listSourceTopics, missingPermissions, readJsonConfig, type SourceTopic } from './source-topics.ts'
import type { LinkCommand, LinkResults } from './types.ts'

const DIVERGED_TOPICS = divergedTopicOf('*')
const isDivergedTopic = nameMatcher([DIVERGED_TOPICS])

type Command = LinkCommand<'reverse'>

/** A topic of this cluster that the other cluster has copied. */
interface Pair extends SourceTopic {
  readonly here: TopicImage
  readonly there: MirrorDescription
}

/**
 * Turns this cluster's topics into mirrors of the cluster that took them over. The partition leaders then save the
 * diverged records and truncate the logs.
 */
export async function reverse(context: CommandContext, command: Command): Promise<LinkResults['reverse']> {
  const { name } = command
  validate(name, command)
  const known = context.image.links.get(name)
  const bootstrap = command.bootstrap ?? known?.bootstrap
  if (bootstrap === undefined) {
    const nextStep = 'Run the command against the old source, and name the cluster that took over with --source.'
    throw new RefusedError('invalid', problem('no-source', `this cluster has no link ${name}`, nextStep))
  }
  const address = { name, bootstrap, client: command.client ?? known?.client }
  const checked = await checkFromAllBrokers(context, {
    ...address,
    ...(known && { sourceClusterId: known.sourceClusterId })
  })
  const { sourceClusterId } = checked
  const connection = { ...address, sourceClusterId, bytesPerSecond: command.bytesPerSecond ?? known?.bytesPerSecond }
  const { link, pairs, warnings } = await withSource(context, connection, (source) =>
    atSource(connection, plan(context, source, command, connection))
  )
  if (command.dryRun !== true && pairs.length > 0) await haltOwnJobs(context, link)
  const points = pairs.flatMap(({ topic, here, there }) =>
    here.partitions.map(({ partition }) => ({
      topic,
      partition,
      offset: 0,
      sourceEpoch: -1,
      ...there.promotionPoints?.[partition]
    }))
  )
  const diverged = await divergenceOf(context.local, points)
  if (pairs.length > 0) {
    // A truncation may remove nothing but transaction markers, which `diverged` does not list.
    const ends = await retry(context.local, () => endOffsets(context.local.cluster, points))
    const losesRecords = diverged.length > 0 || points.some(({ offset }, index) => ends[index]!.offset > offset)
    const divergedAt = new Map(diverged.map((found) => [partitionText(found), found]))
    const cuts = points.map((point) => divergedAt.get(partitionText(point)) ?? point)
    warnings.push(...(await prepareOwnGroups(context, link, cuts, { losesRecords, dryRun: command.dryRun })))
  }
  if (command.dryRun !== true && pairs.length > 0) {
    // The link copies the other cluster's configs a moment later.
    const topics = pairs.map(({ topic, here, there, partitions }) => ({
      name: topic,
      sourceTopicId: here.id,
      partitions: here.partitions.length,
      configs: Object.fromEntries(context.image.configOverrides(ConfigResourceType.topic, topic)),
      sourceEpochs: leaderEpochsOf(partitions),
      takeoverPoints: there.promotionPoints,
      takeoverAtMs: there.sinceMs,
      sourceProducerIdsEnd: there.producerIdsEnd,
      adoptsTopic: true,
      reversals: (there.reversals ?? 0) + 1
    }))
    const fences = pairs.filter(({ there }) => there.isFenced).map(({ topic }) => fenceAcl(topic))
    await context.change({ kind: 'reverse-link', link, topics, removedAcls: fences })
  }
  const saved = diverged.filter(({ topic }) => !isJobResource(topic))
  return {
    ...changeResult(command, namesOf(pairs), [...checked.warnings, ...warnings]),
    sourceClusterId,
    diverged: saved
  }
}

type Connection = Pick<Link, 'name' | 'bootstrap' | 'client' | 'sourceClusterId' | 'bytesPerSecond'>

async function plan(context: CommandContext, source: Source, command: Command, connection: Connection) {
  const { image } = context
  const all = await listSourceTopics(source)
  const isShared = ({ topic, topicId }: SourceTopic): boolean => image.topics.get(topicId as TopicId)?.name === topic
  const shared = all.filter(isShared)
  const isSelected = topicMatcher({
    topics: command.topics ?? ['*'],
    excludedTopics: command.excludedTopics ?? [],
    schemas: 'topic'
  })
  refuseIfAny(
    missingPermissions(
      shared.filter(({ topic }) => isSelected(topic)),
      { forwardsWrites: false }
    )
  )
  const described = shared.filter((one) => !isDenied(one.topicAuthorizedOperations, AclOperation.describeConfigs))
  const descriptions = await readJsonConfig<MirrorDescription>(source, namesOf(described), MIRROR_CONFIG)
  const first = [...descriptions].flatMap(([topic, { link }]) => (link === command.name ? topic : [])).slice(0, 1)
  const [original] = (await readJsonConfig<LinkDescription>(source, first, LINK_CONFIG)).values()
  const pairs = pairsOf(context, command, described, descriptions, original?.jobs ?? [])
  const jobs = await reversedJobs(context, command.name, original?.jobs ?? [], namesOf(pairs))
  const names = namesOf(pairs).filter((topic) => !isJobResource(topic))
  const draft = { ...linkFor(context, connection, isWholeLink(command) ? original : undefined, original, names), jobs }
  const isCopied = topicMatcher(draft)
  // A running link may have created mirrors since `shared` was computed.
  const others = all.filter((one) => isCopied(one.topic) && !isShared(one))
  const clashes = clashesAmong(context, others)
  const link = { ...draft, excludedTopics: [...draft.excludedTopics, ...clashes] }
  refuseIfAny(await aclProblems(source, link))
  const added = namesOf(others).filter((topic) => !clashes.includes(topic))
  const foreignFences = pairs.filter(({ topic, there }) => !there.isFenced && image.acls.has(aclText(fenceAcl(topic))))
  const theirs = new Set(namesOf(all))
  const onlyHere = [...image.topics.values()]
    .map(({ name }) => name)
    .filter((name) => isCopied(name) && !theirs.has(name))
  const warnings: LinkProblem[] = [
    ...problemOf(
      onlyHere.sort(),
      'topics-only-here',
      'the other cluster does not have these topics, so they keep their records here and still accept writes',
      'Move their producers, and write the records that you need to the other cluster.'
    ),
    ...problemOf(
      clashes,
      'topic-exists',
      'these topics are skipped, because each cluster has its own topic with that name',
      'Both keep their records.'
    ),
    ...problemOf(
      added,
      'topics-added',
      'the link also copies these topics, which do not exist in this cluster',
      'To exclude them, list the topics to reverse explicitly.'
    ),
    ...problemOf(
      namesOf(foreignFences),
      'fence-remains',
      'an ACL of this cluster denies Write to User:* on these topics',
      'Unless that is intended, remove the ACL before you promote the topics here.'
    )
  ]
  return { link, pairs, warnings }
}

/**
 * Returns the selected topics that are not mirrors here yet. Fails if any of them is not writable in the other cluster.
 */
function pairsOf(
  { image }: CommandContext,
  command: Command,
  shared: readonly SourceTopic[],
  descriptions: ReadonlyMap<string, MirrorDescription>,
  jobs: readonly LinkedJob[]
): Pair[] {
  const { name } = command
  const copied = shared.flatMap((one) => {
    const there = descriptions.get(one.topic)
    return there === undefined ? [] : { ...one, there, here: image.topicByName(one.topic)! }
  })
  // A cluster must be able to write to its own `.diverged` topics, so they never become mirrors.
  const ofLink = copied.filter(({ topic, there }) => there.link === name && !isDivergedTopic(topic))
  if (ofLink.length === 0) {
    const links = [...new Set(copied.map(({ there }) => there.link))]
    const nextStep =
      links.length > 0
        ? `Use the name that the link has in the other cluster: ${links.join(', ')}.`
        : "Run the command against the old source. Use --source to specify the Gregor cluster that took over, and check that the link's user is allowed to describe the topics."
    const message = `the other cluster has no topics that link ${name} copied from this cluster`
    throw new RefusedError('not-found', problem('nothing-to-reverse', message, nextStep))
  }
  const candidates = ofLink.filter(
    ({ here }) => image.mirrors.get(here.id)?.link !== name || !isReadOnly(image.mirrors.get(here.id))
  )
  const pairs = withJobTopics(candidates, select(ofLink, command, name), jobs, command)
  const namesWhere = (test: (pair: Pair) => boolean): string[] => namesOf(pairs.filter(test))
  refuseIfAny([
    ...problemOf(
      namesWhere(({ there }) => isReadOnly(there)),
      'not-promoted',
      'these topics are still read-only mirrors in the other cluster',
      `First run \`gregor link promote ${name}\` or \`gregor link failover ${name}\` there, or leave them out with --exclude.`
    ),
    ...problemOf(
      namesWhere(({ here, there }) => (image.mirrors.get(here.id)?.reversals ?? 0) > (there.reversals ?? 0)),
      'took-over-last',
      'this cluster was the last to take over these topics, so it has the newer records',
      `Run \`gregor link reverse ${name}\` against the other cluster, and specify this cluster with --source.`
    ),
    ...problemOf(
      namesWhere(({ here }) => isReadOnly(image.mirrors.get(here.id))),
      'topic-exists',
      'these topics are mirrors of another link in this cluster',
      'Fail them over on that link first, or leave them out with --exclude.'
    ),
    ...problemOf(
      namesWhere(({ here, partitions }) => here.partitions.length > partitions.length),
      'more-partitions',
      'these topics have more partitions here than in the other cluster',
      'Add the partitions in the other cluster with `gregor topics alter TOPIC --partitions COUNT`.'
    )
  ])
  return pairs
}

/**
 * The reversed link copies what the original link copied. If only some topics are reversed, the link lists those topics
 * by name.
 */
function linkFor(
  { image }: CommandContext,
  connection: Connection,
  patterns: LinkDescription | undefined,
  original: LinkDescription | undefined,
  names: readonly string[]
): Link {
  const known = image.links.get(connection.name)
  const active = known?.state === 'ended' ? undefined : known
  const { groups = ['*'], copiesAcls = true } = active ?? original ?? {}
  // Reversing the whole link must add the original patterns, even if some topics were already reversed by name.
  const topics = [...new Set([...(active?.topics ?? []), ...(patterns?.topics ?? [])])]
  const excludedTopics = [...(active?.excludedTopics ?? []), ...(patterns?.excludedTopics ?? [])]
  const copiesSchemas = names.includes(schemasTopic) || (patterns?.copiesSchemas ?? false)
  const schemas = copiesSchemas ? 'topic' : (active?.schemas ?? 'none')
  const isCovered = topicMatcher({ topics, excludedTopics: [], schemas })
  return {
    ...connection,
    state: active?.state ?? 'running',
    topics: [...topics, ...names.filter((topic) => !isCovered(topic))],
    excludedTopics: [...new Set([...excludedTopics, DIVERGED_TOPICS])].filter((pattern) => !names.includes(pattern)),
    groups,
    copiesAcls,
    schemas,
    keepsRecords: active?.keepsRecords ?? false,
    forwardsWrites: active?.forwardsWrites ?? false,
    copiedShareGroups: active?.copiedShareGroups,
    configuredGroups: active?.configuredGroups,
    isRegistryTaken: active?.isRegistryTaken,
    differingRecords: active?.differingRecords?.filter(({ topic }) => !names.includes(topic!)),
    fencedTopics: known?.fencedTopics?.filter((topic) => !names.includes(topic))
  }
}
