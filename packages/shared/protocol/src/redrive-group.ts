/**
 * Returns the name of a queue's redrive group, which is a share group with no members. The group's start offsets track
 * which of the queue's dead letters have been resent. A consumer group would not work here, because its offsets expire.
 * The same dead letters would then be resent a second time.
 *
 * During a redrive, the group also has checkpoints in the queue's topics. After a checkpoint is removed, its partition
 * has no start offset. Such a partition must not count toward the lag.
 */
export const redriveGroupOf = (group: string): string => `${group}.redrive`
export const isRedriveGroup = (group: string): boolean => group.endsWith(redriveGroupOf(''))

/** The protocol type of the classic group that serves as the lock of a queue's redrives. */
export const REDRIVE_LOCK_PROTOCOL = 'gregor-redrive'
