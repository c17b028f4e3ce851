import * as s from '../schema.ts'

const details = s.record(s.nullable(s.union([s.string(), s.number()])), 'Figures that depend on the kind.')

const tableStatus = s.object({
  name: s.string("A source's table, or a sink's topic."),
  state: s.oneOf(
    ['snapshot', 'streaming', 'stopped', 'gone', 'paused', 'waiting'],
    'A stopped table is retried automatically. One that is `gone` was dropped or renamed, and its copies are outdated. The others are `paused` while the connector is paused or stopped, and `waiting` while it is starting or failing.'
  ),
  reason: s.optional(s.string('Why the table is stopped or gone, is being read again, or is delayed.')),
  rows: s.optional(s.integer('The number of rows that the current snapshot has read.')),
  lag: s.optional(s.integer("The number of the topic's offsets that a sink has not committed.")),
  task: s.optional(s.integer('The task that has stopped the table.'))
})

export type TableStatus = s.Infer<typeof tableStatus>

export const jobStatus = s.object({
  name: s.string(),
  kind: s.string('The program that runs the job, such as `sql`.'),
  owner: s.string('The principal whose permissions and quotas apply to the job.'),
  state: s.oneOf(
    ['starting', 'restoring', 'building', 'running', 'failed', 'stopping', 'paused', 'stopped', 'unknown'],
    'A failed job is started again after a pause. The state is `unknown` if the broker or the process did not respond.'
  ),
  broker: s.nullable(s.integer('The broker that runs the job. Null if there is none at present.')),
  restarts: s.integer('The number of failures since the job was last changed or moved to this broker.'),
  error: s.nullable(s.string('The last failure. It starts with "Recovered from:" if the job is no longer failing.')),
  lag: s.nullable(s.integer('The number of input offsets that the job has not committed. Null if that is unknown.')),
  memoryBytes: s.nullable(s.integer("The resident memory of the job's process.")),
  details,
  tasks: s.array(
    s.object({ task: s.integer(), phase: s.oneOf(['restoring', 'building', 'running']), details }),
    'The tasks that have started.'
  ),
  tables: s.optional(
    s.array(tableStatus, "A connector's tables: all that are stopped, and others up to a total of 1000.")
  ),
  tableCount: s.optional(s.integer("The number of a connector's tables, including those that are not listed.")),
  groupId: s.string("The group that holds the job's input offsets."),
  stateTopic: s.string("The topic that holds the job's state, if it has any."),
  config: s.record<unknown>(
    {},
    'The definition, whose fields depend on the kind and may change between releases. A connector shows only its type and class.'
  )
})

export type JobStatus = s.Infer<typeof jobStatus>
