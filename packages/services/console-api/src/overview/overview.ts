import { BrokerId } from '@gregor/base'
import { type HttpRequest, type Part, rights } from '@gregor/http'
import { type ClusterSurvey, surveyCluster } from '../brokers/survey.ts'
import { healthOf, minIsrOf } from '../partition-health.ts'
import { isInternal } from '../topics/internal.ts'
import type { LocalNode } from '../vitals/vitals.ts'
import type { OverviewAnswer } from './answers.ts'
import { trendsOf } from './charts.ts'
import { checkBrokers } from './check-brokers.ts'
import { checkDisks } from './check-disks.ts'
import { checkPartitions } from './check-partitions.ts'
import { checkQueues } from './check-queues.ts'
import { checkQuorum } from './check-quorum.ts'
import { checkTier } from './check-tier.ts'
import { checkVitals } from './check-vitals.ts'
import { checkClients } from './client-watch.ts'
import { unknown, type Verdict } from './conditions.ts'
import { ProblemList } from './problem-list.ts'

const problemList: Part<ProblemList> = { open: () => new ProblemList() }

/** It answers whatever else is down: each check that needs another node gives up by itself. */
export async function overview({ node, caller }: HttpRequest, local: LocalNode): Promise<OverviewAnswer> {
  const [survey, ofClients] = await Promise.all([surveyCluster(node, local), checkClients(node, caller)])
  const { image } = node.metadata
  const topics = [...image.topics.values()].filter(({ name }) => caller.may(rights.topic.describe, name))
  const partitions = topics.flatMap((topic) => topic.partitions)
  const ofPartitions = checkPartitions(partitions, {
    healthOf: healthOf(node),
    minIsrOf: minIsrOf(node),
    onsetOf: local.onsetOf,
    isGone: (id) => image.brokers.get(BrokerId(id))?.fenced ?? true
  })
  const lacking = caller.lacks(rights.cluster.describe)
  const vitals = lacking === undefined ? survey.vitals : []
  const verdicts = [
    survey.quorum.leader === null
      ? unknown('Partitions', 'Their state may be out of date', ofPartitions.findings)
      : ofPartitions,
    ...checkCluster(survey, node.nodeId, lacking),
    checkQueues(vitals, (group) => caller.may(rights.group.describe, group)),
    checkTier(vitals, node.clock.wallMs(), (topic) => caller.may(rights.topic.describe, topic)),
    ...ofClients
  ]
  return {
    problems: node.part(problemList).of(
      verdicts.flatMap(({ findings }) => findings),
      node.clock.wallMs()
    ),
    checks: verdicts.flatMap(({ check }) => check ?? []),
    counts: {
      brokers: image.brokers.size,
      topics: topics.filter(({ name }) => !isInternal(name)).length,
      partitions: partitions.length
    },
    trends: lacking === undefined ? trendsOf(node) : null
  }
}

function checkCluster(
  { brokers, quorum, vitals }: ClusterSurvey,
  nodeId: number,
  lacking: string | undefined
): Verdict[] {
  const ofQuorum = checkQuorum(quorum, nodeId)
  if (lacking === undefined) return [checkBrokers(brokers, vitals), ofQuorum, checkDisks(vitals), checkVitals(vitals)]
  const why = `No right: ${lacking}`
  // Everybody has to know when the page may be out of date.
  return [unknown('Brokers', why), quorum.leader === null ? ofQuorum : unknown('Quorum', why), unknown('Disks', why)]
}
