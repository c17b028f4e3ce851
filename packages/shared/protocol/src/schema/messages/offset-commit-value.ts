import { bool, data, FIRST_OWN_TAG, int32, int64, string, uuid } from '../schema.ts'

/** A committed offset, as stored in __consumer_offsets. */
export const offsetCommitValue = data({
  name: 'OffsetCommitValue',
  versions: '0-4',
  flexible: '4+',
  fields: [
    int64('offset', '0+'),
    int32('leaderEpoch', '3+', { default: -1, ignorable: true }),
    string('metadata', '0+'),
    int64('commitTimestamp', '0+'),
    int64('expireTimestamp', '1', { default: -1, ignorable: true }),
    uuid('topicId', '4+', { tag: 0, ignorable: true }),
    // Only for an offset in a mirror of a cluster link. Kafka and older releases skip these fields.
    int64('sourceOffset', '4+', { tag: FIRST_OWN_TAG, default: -1, ignorable: true }),
    string('sourceMetadata', '4+', { nullable: '4+', tag: FIRST_OWN_TAG + 1, default: null, ignorable: true }),
    bool('isOwn', '4+', { tag: FIRST_OWN_TAG + 2, default: false, ignorable: true })
  ]
})
