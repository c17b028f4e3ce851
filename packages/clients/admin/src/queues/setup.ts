import { count } from '@gregor/base/format'
import { InvalidInputError, KafkaError, retry } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import { applyConfigs } from '../configs/alter.ts'
import { ConflictError } from '../errors.ts'
import { shareOffsets } from '../groups/share-offsets.ts'
import { type InputOf, operation } from '../operation.ts'
import * as s from '../schema.ts'
import type { Session } from '../session.ts'
import { createTopic, creationText } from '../topics/create.ts'
import { isShareGroup, partitionsWithoutStart, startAtOldest } from './begin.ts'
import { checkBrokerLimits } from './broker-limits.ts'
import { deadLetterRules } from './dead-letter-topic.ts'
import {
  deadLetterTopicKey,
  findPartitions,
  offsetResetKey,
  type Queue,
  queueOf,
  settingsOf,
  takesDeadLettersKey
} from './queue.ts'
import { changesOf, choiceFields } from './settings.ts'
import { requireShareGroups, ShareLevel, shareLevelOf } from './share-level.ts'
import { stateTopicFault } from './state-faults.ts'

const input = s.object({
  topics: s.array(s.name(), 'The topics of the queue.', { min: 1 }),
  group: s.optional(s.name('The share group. Default: the name of the topic.')),
  partitions: s.optional(s.integer('The number of partitions of a new topic.', { min: 1, max: 1e6 })),
  replicationFactor: s.optional(s.integer('The number of replicas of a new topic.', { min: 1, max: 1000 })),
  ...choiceFields,
  dryRun: s.optional(s.boolean('Only validate the steps, without changing anything.'))
})

type SetupOptions = s.Infer<typeof input>

/** Makes one change, or only validates it in a dry run. Resolves with a description of the change. */
type Step = (dryRun: boolean) => Promise<string>

/** A dead letter carries the original record's headers plus several of its own. */
const LETTER_OVERHEAD_BYTES = 16 << 10
/** How long to wait for brokers that are still starting. */
const BROKERS_WAIT_MS = 3000

/** Validates all steps before running any of them. A second run of the operation changes nothing. */
export const setUpQueue = operation({
  name: 'queue setup',
  summary:
    "Creates a queue's topics, share group and dead-letter topic. If the queue already exists, changes only the given settings.",
  route: 'POST /queues',
  permission: { group: ['Read', 'AlterConfigs'], topic: ['Create', 'Read', 'AlterConfigs'] },
  input,
  result: s.object({
    group: s.string(),
    topics: s.array(s.string()),
    executed: s.boolean(),
    steps: s.array(s.string(), 'A description of each change.'),
    changed: s.record(s.string(), 'The group configs that were changed.'),
    settings: s.record(s.string(), "All of the group's queue-related configs."),
    warnings: s.array(s.string(), 'The checks that could not be performed.')
  }),
  async run(session, options) {
    const { topics } = options
    const { cluster } = session
    const queue = queueOf(topics, options.group)
    const { group } = queue
    await requireShareGroups(cluster)
    await retry({ ...session, retryTimeoutMs: BROKERS_WAIT_MS }, () => checkStateTopic(session))
    await retry(session, () => checkNames(session, queue, options))
    const before = await settingsOf(cluster, { kind: 'group', name: group })
    const { prefix } = await deadLetterRules(cluster)
    const changed = changesOf(before, options, `${prefix ?? 'dlq.'}${group.replaceAll(/[^\w.-]/g, '_')}`)
    const warnings = await checkBrokerLimits(cluster, changed)
    const values: Record<string, string> = {
      ...Object.fromEntries(Array.from(before, ([key, { value }]) => [key, value ?? ''])),
      ...changed
    }
    const deadLetters = values[deadLetterTopicKey] || undefined
    if (deadLetters !== undefined) await checkDeadLetters(session, topics, deadLetters, prefix)
    const steps = [
      ...(await Promise.all(topics.map((topic) => topicStep(session, topic, options)))),
      deadLetters === undefined ? undefined : await deadLetterStep(session, deadLetters, options),
      configStep(session, group, changed)
    ].filter((step) => step !== undefined)
    const dryRun = options.dryRun === true
    let lines = await runSteps(steps, true)
    if (!dryRun) lines = await runSteps(steps, false)
    if (!dryRun && values[offsetResetKey] === 'earliest') await createGroup(session, queue)
    const settings = Object.fromEntries(Object.entries(values).filter(([key]) => /^(?:share|errors)\./.test(key)))
    return { ...queue, executed: !dryRun, steps: lines, changed, settings, warnings }
  }
})

async function runSteps(steps: readonly Step[], dryRun: boolean): Promise<string[]> {
  const lines: string[] = []
  for (const step of steps) lines.push(await step(dryRun))
  return lines
}

async function checkStateTopic({ cluster }: Session): Promise<void> {
  const fault = await stateTopicFault(cluster)
  if (fault !== undefined)
    throw new KafkaError(`${fault.what}; ${fault.todo}`, { code: ErrorCode.COORDINATOR_NOT_AVAILABLE })
}

async function checkNames({ cluster, pause }: Session, { group, topics }: Queue, options: SetupOptions): Promise<void> {
  const unknown = options.priority?.find((topic) => !topics.includes(topic))
  if (unknown !== undefined)
    throw new InvalidInputError(
      (names) => `${names.field('priority')} contains ${unknown}, which is not among the topics ${topics.join()}`
    )
  const coordinator = await cluster.coordinator(group, pause)
  if (!(await isShareGroup(coordinator, group)) || options.group !== undefined) return
  // If the user passes only a name and that group already exists, do not create a topic with the same name.
  const read = [...new Set((await shareOffsets(coordinator, group)).map(({ topic }) => topic))]
  if (read.length > 0 && !read.includes(group))
    throw new InvalidInputError(
      (names) =>
        `group ${group} reads other topics; specify the topics ${read.join()} and set ${names.field('group')} to ${group}`
    )
}

async function checkDeadLetters(
  { cluster }: Session,
  topics: readonly string[],
  deadLetters: string,
  prefix = ''
): Promise<void> {
  if ((await shareLevelOf(cluster)) < ShareLevel.deadLetters)
    throw new ConflictError(
      (names) =>
        `dead letters are off in this cluster; run \`gregor queue enable\`, or use ${names.empty('deadLetters')}`
    )
  if (topics.includes(deadLetters))
    throw new InvalidInputError(
      (names) => `${deadLetters} cannot be its own dead-letter topic; change ${names.field('deadLetters')}`
    )
  if (!deadLetters.startsWith(prefix))
    throw new InvalidInputError(
      (names) => `${names.field('deadLetters')} must start with ${prefix}, as in ${prefix}${deadLetters}`
    )
}

async function topicStep(session: Session, topic: string, options: SetupOptions): Promise<Step | undefined> {
  const partitions = (await findPartitions(session.cluster, topic))?.length
  const { replicationFactor } = options
  if (partitions === undefined)
    return (dryRun) => create(session, { topic, partitions: options.partitions, replicationFactor, dryRun })
  if (options.partitions === undefined || options.partitions === partitions) return undefined
  throw new ConflictError(
    (names) =>
      `topic ${topic} already exists with ${count(partitions, 'partition')}; omit ${names.field('partitions')}, or add partitions with \`gregor topics alter\``
  )
}

async function create(session: Session, input: InputOf<typeof createTopic>): Promise<string> {
  return creationText(await createTopic.run(session, input))
}

async function deadLetterStep(session: Session, name: string, options: SetupOptions): Promise<Step | undefined> {
  const { cluster } = session
  const { topics, replicationFactor } = options
  const consent = { [takesDeadLettersKey]: 'true' }
  if ((await findPartitions(cluster, name)) === undefined)
    return async (dryRun) => {
      const config = { ...consent, ...(await sizeLimitForCopies(session, topics)) }
      return create(session, { topic: name, partitions: 1, replicationFactor, config, dryRun })
    }
  const resource = { kind: 'topic', name } as const
  if ((await settingsOf(cluster, resource)).get(takesDeadLettersKey)?.value === 'true') return undefined
  return async (dryRun) => {
    await applyConfigs(session, resource, { set: consent, unset: [], validateOnly: dryRun })
    return `${dryRun ? 'could be set' : 'set'} for topic ${name}: ${takesDeadLettersKey}=true`
  }
}

/** Even the largest message must fit into a dead letter. */
async function sizeLimitForCopies({ cluster }: Session, topics: readonly string[]): Promise<Record<string, string>> {
  const limits: number[] = []
  for (const name of topics) {
    if ((await findPartitions(cluster, name)) === undefined) continue
    limits.push(Number((await settingsOf(cluster, { kind: 'topic', name })).get('max.message.bytes')?.value ?? 0))
  }
  if (limits.length === 0) return {}
  return { 'max.message.bytes': String(Math.min(Math.max(...limits) + LETTER_OVERHEAD_BYTES, s.INT32_MAX)) }
}

function configStep(session: Session, group: string, changed: Readonly<Record<string, string>>): Step | undefined {
  const keys = Object.keys(changed)
  if (keys.length === 0) return undefined
  return async (dryRun) => {
    // A dry run does not validate the name of the dead-letter topic, because that topic may not exist yet.
    const { [deadLetterTopicKey]: _, ...checkable } = changed
    const change = { set: dryRun ? checkable : changed, unset: [], validateOnly: dryRun }
    await applyConfigs(session, { kind: 'group', name: group }, change)
    return `${dryRun ? 'could be set' : 'set'}: ${count(keys.length, 'config')} of group ${group}`
  }
}

/** Creates the group now, so that its lag is visible before the first worker joins. */
async function createGroup(session: Session, queue: Queue): Promise<void> {
  await retry(session, async () => {
    const coordinator = await session.cluster.coordinator(queue.group, session.pause)
    const fresh = await partitionsWithoutStart(session, coordinator, queue)
    if (fresh.length > 0) await startAtOldest(session, queue.group, fresh)
  })
}
