import { data, int32, string } from '../schema.ts'

/** The __consumer_offsets key for a committed offset. Its record type is 1. Before Kafka 0.9, it was 0. */
export const offsetCommitKey = data({
  name: 'OffsetCommitKey',
  versions: '0',
  flexible: 'none',
  fields: [string('group', '0'), string('topic', '0'), int32('partition', '0')]
})
