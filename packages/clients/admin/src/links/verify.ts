import { nodeOperation } from '../node-operation.ts'
import * as s from '../schema.ts'
import { topicProblems } from './differences.ts'
import { changeFields, selectionFields } from './fields.ts'

export const verifyLink = nodeOperation({
  name: 'link verify',
  summary:
    'Compares the mirrors and the copied state with the source. Repeat the call while it returns a continuation.',
  route: 'POST /links/{name}/verify',
  isNew: true,
  runsOn: 'any broker',
  timeoutMs: 60_000,
  permission: { cluster: 'Describe' },
  input: s.object({
    name: changeFields.name,
    ...selectionFields,
    bytesPerSecond: s.optional(s.integer("The limit for reading each cluster. Default: the link's.", { min: 1 })),
    continuation: s.optional(s.name('From the previous result. It expires after a minute.'))
  }),
  result: s.object({
    link: s.string(),
    continuation: s.nullable(s.string('Null once the verification has finished.')),
    ready: s.boolean('True if it has finished, and `obstacles`, `differences` and `unchecked` are empty.'),
    topics: s.array(s.string()),
    partitions: s.integer(),
    finishedPartitions: s.integer(),
    sourceBytes: s.integer('The bytes of records that were read from the source.'),
    compared: s.array(s.string(), 'What was compared completely, such as `records` and `offsets`.'),
    leftOut: s.array(s.string(), 'What the link is set not to copy.'),
    obstacles: topicProblems('What would stop a promotion.'),
    differences: topicProblems(),
    records: s.array(
      s.object({ ...s.partitionFields, offset: s.integer(), what: s.string() }),
      'The first differing record of each partition.'
    ),
    unchecked: topicProblems('What could not be compared.')
  })
})
