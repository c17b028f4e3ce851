import { groupBy } from '@gregor/base'
import { KafkaError } from '@gregor/client'
import type { LinkProblem } from '@gregor/metadata'
import type { LinkPorts } from '../ports.ts'
import { unlessSilent } from '../reports.ts'
import { openSource, sourceProblem, type SourceSettings } from '../source.ts'
import { type CommandContext, problem, problemOf, refuseIfAny, type SourceCheck } from './context.ts'

/** Connects from this broker to every broker of the source, because any of them can lead a partition. */
export async function checkSource(ports: LinkPorts, link: SourceSettings): Promise<SourceCheck> {
  try {
    const source = await openSource(ports, link)
    try {
      await Promise.all(Array.from((await source.cluster.brokers()).keys(), (id) => source.cluster.broker(id)))
      return { clusterId: source.clusterId }
    } finally {
      source.close()
    }
  } catch (error) {
    if (!(error instanceof KafkaError)) throw error
    return { problem: sourceProblem(error, link), namesBroker: error.reason === 'no-client-file' }
  }
}

/** Checks the source from every live broker. Returns the source's cluster id, or refuses the command. */
export async function checkFromAllBrokers(
  { image, checkSourceOn }: CommandContext,
  link: SourceSettings
): Promise<{ sourceClusterId: string; warnings: LinkProblem[] }> {
  const brokers = [...image.brokers.values()]
  const live = brokers.filter(({ fenced }) => !fenced)
  const checks = await Promise.all(
    live.map(async ({ id }) => {
      const check = await unlessSilent(checkSourceOn(id, link))
      return { id, ...(check ?? { problem: silent, namesBroker: false }) }
    })
  )
  const failed = checks.filter((check) => 'problem' in check)
  refuseIfAny(
    Array.from(groupBy(failed, (check) => check.problem.message).values(), (same) => {
      const { problem: found, namesBroker } = same[0]!
      const isPlaceClear = same.length === live.length || namesBroker
      const place = isPlaceClear ? '' : `on broker ${same.map(({ id }) => id).join(', ')}: `
      return { ...found, message: `${place}${found.message}` }
    })
  )
  const clusterIds = [...new Set(checks.flatMap((check) => ('clusterId' in check ? check.clusterId : [])))]
  if (clusterIds.includes(image.clusterId ?? '')) refuseIfAny([thisCluster(link)])
  if (clusterIds.length > 1)
    refuseIfAny(
      problemOf(
        clusterIds,
        'source-other-cluster',
        "the source's addresses point to more than one cluster",
        'List the addresses of one cluster only, and check that all brokers resolve them the same way.'
      )
    )
  const down = brokers.filter(({ fenced }) => fenced).map(({ id }) => String(id))
  const nextStep =
    'Before you start these brokers, give them the same client file as the other brokers, and make sure that they can reach the source.'
  const warnings = problemOf(down, 'broker-not-checked', 'these brokers are down, and were not checked', nextStep)
  return { sourceClusterId: clusterIds[0]!, warnings }
}

const silent = problem(
  'broker-not-checked',
  'the check of the source did not finish',
  'Check that the broker is responding, and try again.'
)

const thisCluster = ({ bootstrap }: SourceSettings): LinkProblem =>
  problem(
    'source-is-this-cluster',
    `${bootstrap.join(',')} belongs to this cluster, or to another cluster with the same id`,
    'Run the command against the cluster that receives the copy (--bootstrap), and name the other cluster with --source.'
  )
