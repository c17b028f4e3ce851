/** What clients had deleted of a partition (DeleteRecords). */
export class Deletions {
  /** Below it records may be gone, since somebody asked for that. */
  asked = 0
  /** Below it they are, since somebody was told so. */
  done = 0
  /** The topic has a limit of its size, so its leader deletes without being asked. */
  hasRetention = false

  /** The log starts here at the latest. */
  get most(): number {
    return this.hasRetention ? Infinity : this.asked
  }
}
