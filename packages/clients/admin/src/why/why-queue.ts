import { InvalidInputError, partitionText } from '@gregor/client'
import { retryWhileMoving } from '../groups/coordinator.ts'
import { sharePartitionFields } from '../groups/describe-share.ts'
import { groupMember } from '../groups/state.ts'
import { finding } from '../health/finding.ts'
import { operation } from '../operation.ts'
import * as s from '../schema.ts'
import { requirePartition } from '../topics/require-partition.ts'
import { queueFacts, queueFindings } from './queue-facts.ts'
import { leaderReport } from './share-reports.ts'

export const explainQueue = operation({
  name: 'why queue',
  summary: 'Explains which records a share group is delivering, and what is blocking the group.',
  route: 'GET /why/queues/{group}',
  permission: { group: 'Describe', topic: 'Describe' },
  input: s.object({
    group: s.name('The share group.'),
    topic: s.optional(s.name('Explain only one partition of this topic.')),
    partition: s.optional(s.id('The partition. Required with `topic`.'))
  }),
  result: s.object({
    group: s.string(),
    members: s.array(groupMember),
    partitions: s.array(s.object({ ...sharePartitionFields, report: s.nullable(leaderReport) })),
    findings: s.array(finding),
    missing: s.array(s.string(), 'The reasons why reports from some leaders may be missing.'),
    offsetReset: s.optional(
      s.string("The value of share.auto.offset.reset, if the caller may read the group's configs.")
    )
  }),
  async run(session, question) {
    const { group, topic, partition } = question
    if (topic !== undefined && partition !== undefined) await requirePartition(session.cluster, { topic, partition })
    else if ((topic ?? partition) !== undefined)
      throw new InvalidInputError('"topic" and "partition" must be given together')
    const facts = await retryWhileMoving(session, () => queueFacts(session, question))
    const { state, reports, offsetReset } = facts
    const reportAt = new Map(reports.partitions.map((report) => [partitionText(report), report]))
    const partitions = facts.partitions.map((at) => ({ ...at, report: reportAt.get(partitionText(at)) ?? null }))
    const findings = queueFindings(facts)
    return { group, members: state.members, partitions, findings, missing: reports.missing, offsetReset }
  }
})
