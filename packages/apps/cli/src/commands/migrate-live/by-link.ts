import type { Session } from '@gregor/admin'
import { asSentence, createLink, describeLinks, type LinkStatus, refusalOf } from '@gregor/admin/links'
import { addressText } from '@gregor/base'
import { type Cluster, InvalidInputError, KafkaError, unlessFailed } from '@gregor/client'
import { CommandError } from '../../errors.ts'
import { table } from '../../format/table.ts'
import type { Report } from '../../report.ts'
import { changeReport, topicsText } from '../link/shared.ts'
import { linkText } from '../link/status.ts'
import { type RunningGroup, runningGroups } from './running-groups.ts'

export interface LinkOptions {
  readonly name: string
  readonly bootstrap: readonly string[]
  /** The name of an entry in the brokers' `gregor.link.clients`. */
  readonly client: string | undefined
  readonly dryRun: boolean
}

/** Clients may be moved once new records and group offsets reach Gregor within this many seconds. */
const CAUGHT_UP_SECONDS = 5

/** Creates a link that forwards writes, or reports its progress if it exists. Either way, tells the user the next step. */
export async function migrateByLink(session: Session, kafka: Cluster, options: LinkOptions): Promise<Report> {
  const { name } = options
  const { links } = await describeLinks.run(session, {}).catch(async (error: unknown) => {
    if (error instanceof KafkaError) await rejectSameCluster(kafka, session.cluster)
    throw error
  })
  const link = links.find((found) => found.name === name)
  if (link === undefined) return start(session, options)
  const { clusterId } = await kafka.metadata([])
  if (link.sourceClusterId !== clusterId)
    throw new InvalidInputError(
      `link ${name} copies from cluster ${link.sourceClusterId}, but --from is cluster ${clusterId}; choose another name with --link NAME`
    )
  const groups = await runningGroups({ ...session, kafka, gregor: session.cluster })
  const stage = stageOf(link)
  const rows = groups.map((group) => [group.id, groupStep(group, stage)])
  const parts = [
    linkText(link, false),
    ...(rows.length > 0 ? [table(['group', 'next'], rows)] : []),
    steps(link, stage)
  ]
  return {
    json: { link: name, stage, caughtUp: stage !== 'copying', status: link, groups },
    text: parts.join('\n\n'),
    healthy: link.healthy
  }
}

/** On a Kafka host, the default --bootstrap address points to Kafka, which cannot list links. */
async function rejectSameCluster(kafka: Cluster, gregor: Cluster): Promise<void> {
  const addressesOf = async (cluster: Cluster): Promise<string[]> =>
    Array.from((await unlessFailed(cluster.brokers()))?.values() ?? [], addressText)
  const [sources, targets] = await Promise.all([addressesOf(kafka), addressesOf(gregor)])
  const shared = targets.find((address) => sources.includes(address))
  if (shared !== undefined)
    throw new InvalidInputError(
      `--from and --bootstrap both point to the broker at ${shared}; specify Gregor's address with --bootstrap`
    )
}

/** The brokers' advice for these problems refers to options of `gregor link create`, which this command lacks. */
const nextSteps = new Map([
  ['source-is-this-cluster', "Specify Kafka's address with --from, and Gregor's address with --bootstrap."],
  [
    'topic-exists',
    'A link cannot continue an existing topic, so nothing was changed. If MirrorMaker is copying these topics, finish the migration with MirrorMaker. Otherwise, migrate to an empty cluster, or leave these topics out with `gregor link create --forward --exclude`.'
  ]
])

function explainRefusal(error: unknown): never {
  const problems = refusalOf(error)?.problems ?? []
  if (!problems.some(({ code }) => nextSteps.has(code))) throw error
  const causes = problems.map(({ message }) => asSentence(message))
  const advice = new Set(problems.map(({ code, nextStep }) => nextSteps.get(code) ?? nextStep))
  throw new CommandError([...causes, ...advice].join(' '), { cause: error })
}

async function start(session: Session, { name, bootstrap, client, dryRun }: LinkOptions): Promise<Report> {
  const created = await createLink
    .run(session, { name, bootstrap, client, dryRun, forwardsWrites: true })
    .catch(explainRefusal)
  const { text } = changeReport(
    created,
    `Link ${name} ${dryRun ? 'would copy' : 'copies'} ${topicsText(created)} from Kafka, with the same offsets.`,
    'It also copies topic configs, ACLs, quotas, schemas and group offsets, and forwards writes to Kafka until you promote the link.',
    'Passwords, and broker and group configs are not copied. Set them in Gregor before you move the clients.',
    dryRun ? '' : '\nNext: run this command again to see the progress.'
  )
  return { json: { ...created, stage: dryRun ? 'dry-run' : 'created', caughtUp: false }, text }
}

type Stage = 'copying' | 'moving' | 'promoted'

const isRecent = (ageSeconds: number | null): boolean => (ageSeconds ?? Infinity) < CAUGHT_UP_SECONDS
const hasRecords = (link: LinkStatus): boolean => link.mirrors.length === 0 || isRecent(link.recoveryPointSeconds)
/** A group that moved before its offsets arrived would skip or repeat records. */
const hasOffsets = (link: LinkStatus): boolean => !link.copiesGroups || isRecent(link.offsetsAgeSeconds)

function stageOf(link: LinkStatus): Stage {
  const { state, healthy } = link
  if (state === 'ended') return 'promoted'
  return state === 'running' && healthy && hasRecords(link) && hasOffsets(link) ? 'moving' : 'copying'
}

function groupStep({ runsInKafka, runsInGregor }: RunningGroup, stage: Stage): string {
  if (runsInGregor) return runsInKafka ? 'running in both clusters: stop it in one' : 'has moved'
  return stage === 'copying' ? 'leave it in Kafka for now' : 'stop it in Kafka, and start it in Gregor'
}

function steps(link: LinkStatus, stage: Stage): string {
  const { name, healthy, state, forwardsWrites } = link
  if (stage === 'promoted')
    return `Gregor now stores all new records. Next:
1. Start the remaining clients in Gregor. Gregor does not copy anything that is still written to Kafka.
2. Run \`gregor link delete ${name}\`, and shut down Kafka.`
  if (state === 'paused') return `Next: run \`gregor link resume ${name}\`.`
  if (stage === 'copying' && healthy && hasRecords(link))
    return 'Next: wait until the group offsets have been copied, and run this command again.'
  if (stage === 'copying')
    return `Next: ${healthy ? 'wait until the link has caught up' : 'fix the problems listed above'}, and run this command again.`
  const producers = forwardsWrites
    ? [
        'Point the producers at Gregor, one by one. Gregor forwards their records to Kafka.',
        'Stop the producers that use transactions, including exactly-once Streams applications.'
      ]
    : ['Stop the producers. This link does not forward writes.']
  const accept =
    'Resolve the differences listed above. The promotion is refused for those that you do not name with --accept.'
  const all = [
    ...(link.differences.length > 0 ? [accept] : []),
    'Move each consumer group: stop all of its members in Kafka, wait 5 seconds, and run this command again. If it still shows these steps, start the members in Gregor.',
    ...producers,
    `Run \`gregor link promote ${name}\`. If anything still writes directly to Kafka, that command reports it and changes nothing.`,
    'Start the stopped producers in Gregor.'
  ]
  return `The link has caught up. Next:\n${all.map((step, index) => `${index + 1}. ${step}`).join('\n')}`
}
