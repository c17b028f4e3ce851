/** Tracks the DeleteRecords requests for one partition. */
export class Deletions {
  /** A client has requested the deletion of the records below this offset, so they may no longer exist. */
  asked = 0
  /** The highest offset up to which a deletion has been acknowledged. The records below this offset are gone. */
  done = 0
  /** Whether the topic has a retention size limit. If so, the leader also deletes records on its own. */
  hasRetention = false

  /** An upper bound on the log start offset. */
  get most(): number {
    return this.hasRetention ? Infinity : this.asked
  }
}
