import { nodeOperation } from '../node-operation.ts'
import * as s from '../schema.ts'
import { topicProblems } from './differences.ts'
import {
  bootstrapField,
  changeFields,
  command,
  connectionFields,
  partitionEnds,
  resultFields,
  selectionFields
} from './fields.ts'

export const promoteLink = nodeOperation({
  ...command,
  name: 'link promote',
  summary:
    'Makes mirrors writable without losing any records. Fails if the source still receives writes, or if anything differs.',
  route: 'POST /links/{name}/promote',
  input: s.object({
    ...changeFields,
    ...selectionFields,
    fence: s.optional(s.boolean('Deny Write on the topics at the source before promoting them.')),
    accept: s.optional(s.array(s.name(), 'The codes of the differences that do not stop the promotion, or `all`.')),
    waitMs: s.optional(
      s.integer('How long to wait for the mirrors to catch up and for open transactions to end. Default: 30 seconds.', {
        min: 1,
        max: 480_000
      })
    )
  }),
  result: s.object({
    ...resultFields,
    partitions: partitionEnds,
    fenced: s.boolean(),
    differences: topicProblems('The differences that were accepted.')
  })
})

export const failOverLink = nodeOperation({
  ...command,
  name: 'link failover',
  summary: 'Makes mirrors writable without waiting for the source. Records that were not copied are lost.',
  route: 'POST /links/{name}/failover',
  input: s.object({
    ...changeFields,
    ...selectionFields,
    confirmed: s.optional(
      s.boolean(
        'Fail over even if the source still answers, or if the consistent cut removes more than a minute of records.'
      )
    ),
    allowTorn: s.optional(s.boolean('Remove no records, and list the transactions that are torn as a result.'))
  }),
  result: s.object({
    ...resultFields,
    partitions: partitionEnds,
    differences: topicProblems('What differed when the link last reached the source.'),
    lostSeconds: s.nullable(s.number('The recovery point. Null if it is unknown.')),
    completeUntilMs: s.nullable(
      s.number('Every record that the source had replicated by this time has been copied to this cluster.')
    ),
    cut: s.oneOf(
      ['exact', 'inferred', 'none'],
      'Where the consistent cut comes from: the source, or the transaction markers in the logs. With `none`, no records are removed.'
    ),
    removed: s.array(
      s.object({
        ...s.partitionFields,
        offset: s.integer('The offset at which the log is truncated.'),
        records: s.integer(
          'The records that a read_committed consumer could read before. In a dry run, an upper bound.'
        ),
        savedIn: s.string('The topic that receives these records.')
      }),
      'The partitions that have records beyond the cut.'
    ),
    transactions: s.array(
      s.object({
        producerId: s.string(),
        producerEpoch: s.integer(),
        abortedIn: s.array(s.string()),
        committedIn: s.array(
          s.string(),
          'The partitions that keep a commit marker. If there are any, the transaction is torn.'
        )
      }),
      'The transactions that are open at the cut, which are aborted.'
    ),
    unproven: s.array(
      s.object({ ...s.partitionFields, offset: s.integer() }),
      'The transactions that end at or after these offsets may be committed there, but not in all other partitions.'
    )
  })
})

export const reverseLink = nodeOperation({
  ...command,
  name: 'link reverse',
  summary: 'Turns the topics of this cluster (the old source) into mirrors of the cluster that took them over.',
  route: 'POST /links/{name}/reverse',
  input: s.object({ ...changeFields, bootstrap: s.optional(bootstrapField), ...connectionFields, ...selectionFields }),
  result: s.object({
    ...resultFields,
    sourceClusterId: s.string(),
    diverged: s.array(
      s.object({
        ...s.partitionFields,
        offset: s.integer('The offset at which the log is truncated.'),
        records: s.integer(),
        isExact: s.boolean('If false, `records` is an upper bound.')
      }),
      'The records that only this cluster has. They are saved to `TOPIC.diverged` before the log is truncated.'
    )
  })
})
