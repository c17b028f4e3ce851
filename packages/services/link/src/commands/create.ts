import { InvalidInputError, parseBootstrap } from '@gregor/client'
import {
  collisionKey,
  isReadOnly,
  type Link,
  type LinkProblem,
  MIRROR_CONFIG,
  type MirrorDescription
} from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { nameMatcher, schemasTopic, topicMatcher } from '../state/select-topics.ts'
import type { Source } from '../source.ts'
import { SourceRegistry } from '../state/source-registry.ts'
import { ProblemError } from '../state/task.ts'
import { endWithoutSchemas } from '../state/unused-schemas-topic.ts'
import { checkFromAllBrokers } from './check-source.ts'
import { configWarnings } from './config-warnings.ts'
import {
  atSource,
  type CommandContext,
  problem,
  problemOf,
  RefusedError,
  refuseIfAny,
  wait,
  withSource
} from './context.ts'
import { describeTopicAcls } from './fence.ts'
import { changeResult } from './manage.ts'
import { namedMirrors, namesOf, POLL_MS } from './mirrors.ts'
import { preparedFor, withFirstJobs } from './moving-jobs.ts'
import { patternWarnings, requireTopicPatterns, unmatchedAmong } from './patterns.ts'
import {
  listSourceGroups,
  listSourceTopics,
  missingPermissions,
  readJsonConfig,
  type SourceTopic
} from './source-topics.ts'
import type { LinkCommand, LinkResults, LinkSettings } from './types.ts'

/** How long the command waits for the mirrors to be created, so that the next command in a script can use them. */
const MIRRORS_TIMEOUT_MS = 10_000

export async function create(context: CommandContext, command: LinkCommand<'create'>): Promise<LinkResults['create']> {
  const { name, bootstrap, client } = command
  validate(name, command)
  if (context.image.links.get(name) !== undefined) {
    const nextStep = `Choose another name. To change its settings, run \`gregor link alter ${name}\`.`
    refuseIfAny([problem('link-exists', `link ${name} already exists`, nextStep)])
  }
  const { sourceClusterId, warnings } = await checkFromAllBrokers(context, { name, bootstrap, client })
  const isRegistryTaken = command.schemas === undefined && (await hasOwnSchemas(context))
  let link: Link = {
    name,
    bootstrap,
    client,
    sourceClusterId,
    state: 'running',
    topics: command.topics ?? ['*'],
    excludedTopics: command.excludedTopics ?? [],
    groups: command.groups ?? ['*'],
    copiesAcls: command.copiesAcls ?? true,
    schemas: command.schemas ?? (isRegistryTaken ? 'none' : 'topic'),
    isRegistryTaken: isRegistryTaken || undefined,
    keepsRecords: command.keepsRecords ?? false,
    forwardsWrites: command.forwardsWrites ?? false,
    bytesPerSecond: command.bytesPerSecond
  }
  const found = await withSource(context, link, async (source) => {
    link = await withFirstJobs(context, source, link)
    return atSource(link, checkTopics(context, source, link, { given: { ...command, topics: link.topics } }))
  })
  if (isRegistryTaken && found.hasSchemas) warnings.push(schemasNotCopied)
  if (command.dryRun !== true) {
    await context.change({ kind: 'create-link', link: await preparedFor(context, link) })
    warnings.push(...(await awaitMirrors(context, name, found.topics)))
  }
  return { ...changeResult(command, found.topics, [...warnings, ...found.warnings]), sourceClusterId }
}

/** Returns a warning for the mirrors that are late. */
export async function awaitMirrors(context: CommandContext, link: string, topics: readonly string[]) {
  const deadlineMs = context.clock.monotonicMs() + MIRRORS_TIMEOUT_MS
  const missing = (): string[] => topics.filter((topic) => context.image.topicByName(topic) === undefined)
  while (missing().length > 0 && context.clock.monotonicMs() < deadlineMs) await wait(context, POLL_MS)
  const nextStep = `\`gregor link status ${link}\` shows the progress, and any problem.`
  return problemOf(missing(), 'mirrors-pending', 'these mirrors have not been created yet', nextStep)
}

/** Rejects settings that are wrong regardless of the clusters' state. */
export function validate(name: string, { bootstrap, topics, excludedTopics = [], schemas }: LinkSettings): void {
  const invalid = (message: string, nextStep: string): RefusedError =>
    new RefusedError('invalid', problem('invalid-settings', message, nextStep))
  if (!/^[a-zA-Z0-9][\w.-]{0,99}$/.test(name))
    throw invalid(`"${name}" is not a valid link name`, 'Use up to 100 letters, digits, ".", "_" and "-".')
  try {
    if (bootstrap !== undefined) parseBootstrap(bootstrap.join(','), 'source')
  } catch (error) {
    throw error instanceof InvalidInputError ? invalid(error.message, "Correct the source's addresses.") : error
  }
  requireTopicPatterns([...(topics ?? []), ...excludedTopics])
  if (
    typeof schemas === 'object' &&
    !(/^https?:\/\/[^@]+$/.test(schemas.registryUrl) && URL.canParse(schemas.registryUrl))
  )
    throw invalid("the registry's URL is not valid", 'Use an http or https URL. Passwords belong in the client file.')
}

/** A link replaces a `_schemas` topic that has never contained a schema. */
async function hasOwnSchemas(context: CommandContext): Promise<boolean> {
  const { image } = context
  if (image.links.values().some(({ state, schemas }) => state !== 'ended' && schemas !== 'none')) return true
  return (
    image.topicByName(schemasTopic) !== undefined && (await endWithoutSchemas(context, schemasTopic, 0)) === undefined
  )
}

const schemasNotCopied = problem(
  'schemas-not-copied',
  "the source's schemas are not copied, because this cluster's registry is already in use",
  "To import them, create the link with --schemas and the URL of the source's registry."
)

const schemasClash = problem(
  'topic-exists',
  `${schemasTopic} cannot be mirrored, because this cluster's registry is already in use`,
  "Use --schemas with the URL of the source's registry, or --schemas none."
)

interface Checked {
  /** The patterns that the command has named. */
  readonly given: Pick<LinkSettings, 'topics' | 'excludedTopics' | 'groups'>
  /** The link's settings until now, if it exists. */
  readonly before?: Link
}

/** Checks the link against the source. Returns the topics that it starts to copy. */
export async function checkTopics(context: CommandContext, source: Source, link: Link, { given, before }: Checked) {
  const all = await listSourceTopics(source)
  const { topics: patterns = [], excludedTopics = [], groups = [] } = given
  const namedGroups = groups.filter((pattern) => pattern !== '*')
  const warnings = [
    ...patternWarnings('topic', patterns, namesOf(all)),
    ...patternWarnings('exclusion', excludedTopics, namesOf(all)),
    ...patternWarnings('group', namedGroups, namedGroups.length === 0 ? [] : await listSourceGroups(source))
  ]
  const isCopied = topicMatcher(link)
  const wasCopied = before === undefined ? () => false : topicMatcher(before)
  const mirrors = new Set(before && namesOf(namedMirrors(context, link.name)))
  const selected = all.filter(({ topic }) => isCopied(topic))
  const topics = selected.filter(({ topic }) => !wasCopied(topic) && !mirrors.has(topic))
  const names = namesOf(topics)
  const unmatched = unmatchedAmong(patterns, namesOf(selected))
  const denied = missingPermissions(selected, link)
  const cycles = denied.length > 0 ? [] : await cyclesAmong(context, source, names)
  refuseIfAny([
    ...denied,
    ...(names.includes(schemasTopic) && (await hasOwnSchemas(context)) ? [schemasClash] : []),
    ...(await aclProblems(source, link)),
    ...(await registryProblems(context, link)),
    ...(await unknownNames(source, unmatched)),
    ...problemOf(
      cycles,
      'cycle',
      "at the source, these topics are mirrors of this cluster's topics",
      'Leave them out with --exclude. To change direction, promote them at the source, and run `gregor link reverse` against this cluster.'
    ),
    ...clashProblems(
      context,
      clashesAmong(context, topics).filter((name) => name !== schemasTopic && !cycles.includes(name))
    )
  ])
  warnings.push(
    ...problemOf(
      unmatched.filter((pattern) => namesOf(all).some(nameMatcher([pattern]))),
      'no-matching-topic',
      'these patterns match only topics that are internal or excluded',
      'Matching topics that are created later will be copied.'
    ),
    ...(await configWarnings(context, source, link, topics))
  )
  return { topics: names, warnings, hasSchemas: all.some(({ topic }) => topic === schemasTopic) }
}

export function clashesAmong({ image }: CommandContext, topics: readonly SourceTopic[]): string[] {
  const taken = new Set(Array.from(image.topics.values(), ({ name }) => collisionKey(name)))
  return namesOf(topics).filter((name) => taken.has(collisionKey(name)))
}

function clashProblems({ image }: CommandContext, clashes: readonly string[]): LinkProblem[] {
  const localNames = new Map(Array.from(image.topics.values(), ({ name }) => [collisionKey(name), name]))
  const localName = (name: string): string => localNames.get(collisionKey(name))!
  return [
    ...problemOf(
      clashes.filter((name) => localName(name) === name),
      'topic-exists',
      'this cluster already has topics with these names',
      'Leave them out with --exclude, or delete them here. If the source took them over from this cluster, run `gregor link reverse`.'
    ),
    ...problemOf(
      clashes.filter((name) => localName(name) !== name).map((name) => `${name} (${localName(name)} here)`),
      'topic-exists',
      'these topics collide with topics of this cluster, because the names differ only in "." and "_"',
      'Leave them out with --exclude, or delete the topics here.'
    )
  ]
}

async function cyclesAmong({ image }: CommandContext, source: Source, names: readonly string[]): Promise<string[]> {
  const mirrors = await readJsonConfig<MirrorDescription>(source, names, MIRROR_CONFIG)
  return names.filter((name) => isReadOnly(mirrors.get(name)) && mirrors.get(name)?.sourceClusterId === image.clusterId)
}

export async function aclProblems(source: Source, { copiesAcls }: Link): Promise<LinkProblem[]> {
  if (!copiesAcls || (await describeTopicAcls(source)).errorCode !== ErrorCode.CLUSTER_AUTHORIZATION_FAILED) return []
  const nextStep =
    "At the source, grant the link's user Describe on the cluster. A link with --no-acls does not need it."
  return [problem('source-permission-missing', "the link's user is not allowed to read the source's ACLs", nextStep)]
}

async function registryProblems({ registries }: CommandContext, link: Link): Promise<LinkProblem[]> {
  if (typeof link.schemas !== 'object' || registries === undefined) return []
  try {
    await new SourceRegistry(registries, link, link.schemas.registryUrl).versions()
    return []
  } catch (error) {
    if (error instanceof ProblemError) return [error.problem]
    throw error
  }
}

/**
 * A topic that is named without `*` must exist at the source. Metadata is requested by name, because the list of all
 * topics omits those that the user may not describe.
 */
async function unknownNames({ cluster }: Source, unmatched: readonly string[]): Promise<LinkProblem[]> {
  const names = unmatched.filter((pattern) => !pattern.includes('*'))
  const { topics } = await cluster.metadata(names)
  const hidden = topics.flatMap(({ name, errorCode }) =>
    errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED ? (name ?? []) : []
  )
  return [
    ...problemOf(
      hidden,
      'source-permission-missing',
      "the link's user may not describe these topics at the source",
      "At the source, grant the link's user Read and DescribeConfigs on the topics."
    ),
    ...problemOf(
      names.filter((name) => !hidden.includes(name)),
      'no-matching-topic',
      'these topics do not exist at the source, or are internal or excluded',
      'Correct the names. To copy topics that do not exist yet, use a pattern with *.'
    )
  ]
}
