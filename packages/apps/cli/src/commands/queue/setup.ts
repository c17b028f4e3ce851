import type { Report, Session } from '@gregor/admin'
import { applyConfigs } from '@gregor/admin/configs'
import { shareOffsets } from '@gregor/admin/groups'
import {
  deadLetterRules,
  deadLetterTopicKey,
  findPartitions,
  isShareGroup,
  offsetResetKey,
  partitionsWithoutStart,
  type Queue,
  queueArguments,
  queueOf,
  requireShareGroups,
  settingsOf,
  ShareLevel,
  shareLevelOf,
  startAtOldest,
  takesDeadLettersKey
} from '@gregor/admin/queues'
import { count } from '@gregor/base/format'
import { create as createTopic } from '../topics/change.ts'
import { InvalidInputError, KafkaError, retry } from '@gregor/client'
import { changesOf, type QueueChoices, settingsText } from './settings.ts'

export interface SetupOptions extends QueueChoices {
  readonly group?: string
  readonly partitions?: number
  readonly replicationFactor?: number
  readonly dryRun?: boolean
}

/** Something that is missing. `run(true)` only checks it. It resolves with a line for the user. */
type Step = (dryRun: boolean) => Promise<string>

/** A dead letter has the headers of its record, and some more. */
const LETTER_OVERHEAD_BYTES = 16 << 10

/** `gregor queue setup TOPIC`. It checks all steps before it takes the first, and a second run changes nothing. */
export async function setUpQueue(session: Session, topics: readonly string[], options: SetupOptions): Promise<Report> {
  const { cluster } = session
  const queue = queueOf(topics, options.group)
  const { group } = queue
  await requireShareGroups(cluster)
  await retry(session, () => checkNames(session, queue, options))
  const before = await settingsOf(cluster, { kind: 'group', name: group })
  const { prefix } = await deadLetterRules(cluster)
  const changed = changesOf(before, options, `${prefix ?? 'dlq.'}${group.replaceAll(/[^\w.-]/g, '_')}`)
  const values = { ...Object.fromEntries(Array.from(before, ([key, { value }]) => [key, value ?? ''])), ...changed }
  const deadLetters = values[deadLetterTopicKey] || undefined
  await checkDeadLetters(session, queue, { deadLetters, prefix })
  const steps = [
    ...(await Promise.all(topics.map((topic) => topicStep(session, topic, options)))),
    deadLetters === undefined ? undefined : await deadLetterStep(session, { ...queue, deadLetters }, options),
    configStep(session, group, changed)
  ].filter((step) => step !== undefined)
  const dryRun = options.dryRun === true
  let lines = await inTurn(steps, true)
  if (!dryRun) lines = await inTurn(steps, false)
  if (!dryRun && values[offsetResetKey] === 'earliest') await createGroup(session, queue)
  const settings = Object.fromEntries(Object.entries(values).filter(([key]) => /^(?:share|errors)\./.test(key)))
  const note = dryRun ? ['', 'Nothing was changed: run it without --dry-run.'] : []
  return {
    json: { ...queue, executed: !dryRun, steps: lines, changed, settings },
    text: [...lines, ...(lines.length > 0 ? [''] : []), settingsText(queue, settings), ...note].join('\n')
  }
}

async function inTurn(steps: readonly Step[], dryRun: boolean): Promise<string[]> {
  const lines: string[] = []
  for (const step of steps) lines.push(await step(dryRun))
  return lines
}

async function checkNames({ cluster, pause }: Session, { group, topics }: Queue, options: SetupOptions): Promise<void> {
  const stranger = (options.priority || []).find((topic) => !topics.includes(topic))
  if (stranger !== undefined)
    throw new InvalidInputError(`--priority names ${stranger}, which is not among the topics ${topics.join()}`)
  const coordinator = await cluster.coordinator(group, pause)
  if (!(await isShareGroup(coordinator, group)) || options.group !== undefined) return
  // Whoever gives only the name of such a group does not want a new topic of that name.
  const read = [...new Set((await shareOffsets(coordinator, group)).map(({ topic }) => topic))]
  if (read.length > 0 && !read.includes(group))
    throw new InvalidInputError(
      `group ${group} reads other topics; name them: gregor queue setup ${queueArguments({ group, topics: read })}`
    )
}

async function checkDeadLetters(
  { cluster }: Session,
  { topics }: Queue,
  { deadLetters, prefix = '' }: { readonly deadLetters: string | undefined; readonly prefix: string | undefined }
): Promise<void> {
  if (deadLetters === undefined) return
  if ((await shareLevelOf(cluster)) < ShareLevel.deadLetters)
    throw new KafkaError(
      'dead letters are off in this cluster; `gregor queue enable` turns them on, and --no-dead-letters does without'
    )
  if (topics.includes(deadLetters))
    throw new InvalidInputError(
      `${deadLetters} cannot take its own dead letters: name another topic with --dead-letters`
    )
  if (!deadLetters.startsWith(prefix))
    throw new InvalidInputError(
      `the name of a topic for dead letters must begin with ${prefix}, as in --dead-letters ${prefix}${deadLetters}`
    )
}

async function topicStep(session: Session, topic: string, options: SetupOptions): Promise<Step | undefined> {
  const partitions = (await findPartitions(session.cluster, topic))?.length
  if (partitions === undefined)
    return async (dryRun) => (await createTopic(session, { ...options, topic, dryRun })).text
  if (options.partitions === undefined || options.partitions === partitions) return undefined
  throw new KafkaError(
    `topic ${topic} exists, with ${count(partitions, 'partition')}; leave out --partitions, or add some with \`gregor topics alter\``
  )
}

async function deadLetterStep(
  session: Session,
  { topics, deadLetters: name }: Queue & { readonly deadLetters: string },
  { replicationFactor }: SetupOptions
): Promise<Step | undefined> {
  const { cluster } = session
  const consent = { [takesDeadLettersKey]: 'true' }
  if ((await findPartitions(cluster, name)) === undefined)
    return async (dryRun) => {
      const config = { ...consent, ...(await roomForCopies(session, topics)) }
      const shape = { partitions: 1, ...(replicationFactor !== undefined && { replicationFactor }) }
      return (await createTopic(session, { topic: name, ...shape, config, dryRun })).text
    }
  const resource = { kind: 'topic', name } as const
  if ((await settingsOf(cluster, resource)).get(takesDeadLettersKey)?.value === 'true') return undefined
  return async (dryRun) => {
    await applyConfigs(session, resource, { set: consent, unset: [], validateOnly: dryRun })
    return `${dryRun ? 'could be set' : 'set'} for topic ${name}: ${takesDeadLettersKey}=true`
  }
}

/** The largest job must fit into a dead letter. */
async function roomForCopies({ cluster }: Session, topics: readonly string[]): Promise<Record<string, string>> {
  const limits: number[] = []
  for (const name of topics) {
    if ((await findPartitions(cluster, name)) === undefined) continue
    limits.push(Number((await settingsOf(cluster, { kind: 'topic', name })).get('max.message.bytes')?.value ?? 0))
  }
  if (limits.length === 0) return {}
  return { 'max.message.bytes': String(Math.min(Math.max(...limits) + LETTER_OVERHEAD_BYTES, 2 ** 31 - 1)) }
}

function configStep(session: Session, group: string, changed: Readonly<Record<string, string>>): Step | undefined {
  const keys = Object.keys(changed)
  if (keys.length === 0) return undefined
  return async (dryRun) => {
    // A broker may refuse the name of a topic that an earlier step has yet to create.
    const { [deadLetterTopicKey]: _, ...checkable } = changed
    await applyConfigs(
      session,
      { kind: 'group', name: group },
      { set: dryRun ? checkable : changed, unset: [], validateOnly: dryRun }
    )
    return `${dryRun ? 'could be set' : 'set'}: ${count(keys.length, 'config')} of group ${group}`
  }
}

/** So the group has a lag that others can see before its first worker comes. */
async function createGroup(session: Session, queue: Queue): Promise<void> {
  await retry(session, async () => {
    const coordinator = await session.cluster.coordinator(queue.group, session.pause)
    const fresh = await partitionsWithoutStart(session, coordinator, queue)
    if (fresh.length > 0) await startAtOldest(session, queue.group, fresh)
  })
}
