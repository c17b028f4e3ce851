import { data, int32, string } from '../schema.ts'

/** The __consumer_offsets key for a committed offset. Its record type is 1 (0 before Kafka 0.9). */
export const offsetCommitKey = data({
  name: 'OffsetCommitKey',
  versions: '0',
  flexible: 'none',
  fields: [string('group', '0'), string('topic', '0'), int32('partition', '0')]
})
