import { knownBrokerFields } from '../brokers/known.ts'
import * as s from '../schema.ts'

const subject = s.union([
  s.object({ type: s.oneOf(['partition']), ...s.partitionFields }),
  s.object({ type: s.oneOf(['group']), group: s.string() }),
  s.object({ type: s.oneOf(['broker']), broker: s.integer() }),
  s.object({ type: s.oneOf(['link']), link: s.string() }),
  s.object({ type: s.oneOf(['connector']), connector: s.string() }),
  s.object({ type: s.oneOf(['quorum', 'transactions', 'jobs']) })
])

export type Subject = s.Infer<typeof subject>

const finding = s.object({
  level: s.oneOf(['problem', 'remark'], 'Only findings with the level "problem" make the cluster unhealthy.'),
  what: s.string('A one-line summary made up of the title, the affected partitions and the detail.'),
  todo: s.string('The next step.'),
  id: s.string('Stays the same for as long as the finding persists.'),
  condition: s.string('The matching row in the table of health conditions.'),
  severity: s.oneOf(['critical', 'warning', 'info']),
  isPending: s.boolean('True until the condition is known to have lasted for its minimum duration.'),
  title: s.string(),
  detail: s.optional(s.string()),
  sinceMs: s.optional(s.number('The time at which the condition began, if known.')),
  runbook: s.nullable(s.string('The name of a page in docs/runbooks.')),
  subjects: s.array(subject, 'The first few affected resources.'),
  moreSubjects: s.integer('The number of affected resources that are not listed.'),
  causedBy: s.array(
    s.string(),
    'The ids of the findings that explain this one. Empty if this finding is a cause itself.'
  ),
  incident: s.string(
    'The id of the finding that is the root cause. A cause and all its consequences have the same value.'
  )
})

export type HealthFinding = s.Infer<typeof finding>

const checkSchema = s.object({
  name: s.string(),
  summary: s.nullable(
    s.string('A description of what the check verified. Null if the check did not pass or is incomplete.')
  ),
  findings: s.array(finding)
})

export type Check = s.Infer<typeof checkSchema>

const broker = s.object({
  ...knownBrokerFields,
  reachable: s.boolean(),
  clockAheadMs: s.nullable(s.number('The clock skew relative to the process that ran the check.')),
  clockUncertainMs: s.nullable(s.number())
})

export const healthSchema = s.object({
  clusterId: s.string(),
  healthy: s.boolean('False if any finding is a problem.'),
  complete: s.boolean('False if any check is incomplete. The cluster may then have problems that were not found.'),
  findings: s.array(finding, 'The findings of all checks, most urgent first. Each cause precedes its consequences.'),
  checks: s.array(checkSchema),
  brokers: s.array(broker)
})
