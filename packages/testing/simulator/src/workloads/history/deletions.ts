/** Tracks the DeleteRecords requests for one partition. */
export class Deletions {
  /** Records below this offset may have been deleted, because a client requested it. */
  asked = 0
  /** Records below this offset have been deleted, because a deletion was acknowledged. */
  done = 0
  /** Whether the topic has a retention size limit. If so, the leader deletes records without a request. */
  hasRetention = false

  /** The highest possible log start offset. */
  get most(): number {
    return this.hasRetention ? Infinity : this.asked
  }
}
