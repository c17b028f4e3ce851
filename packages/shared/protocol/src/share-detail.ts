/** How much of a share partition's state DescribeShareGroupOffsets returns. Kafka always returns `offsets`. */
export const ShareDetail = {
  offsets: 0,
  /** Adds `revision` and `seenEndOffset`, and the partitions that the group will start at offset 0. */
  revisions: 1,
  /** Also adds `stateBatches` and `notes`. They can take megabytes, so the request must name only one partition. */
  state: 2
} as const
