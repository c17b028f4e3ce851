/** The per-partition fields of a fetch request. */
export interface FetchPosition {
  readonly offset: number
  readonly epoch: number
  readonly maxBytes: number
}

export interface SessionRequest<Member> {
  readonly sessionId: number
  readonly sessionEpoch: number
  readonly listed: readonly (readonly [Member, FetchPosition])[]
  readonly forgotten: readonly Member[]
  /** False if some changed partition had to be deferred to the next request. */
  readonly isComplete: boolean
}

const EPOCH_MAX = 0x7fff_ffff

/**
 * The client's side of a fetch session (KIP-227). Idle members (partitions) add no work to an incremental fetch
 * request.
 */
export class FetchSession<Member> {
  /**
   * The members that received records most recently are last, so that full fetch requests serve every member in turn.
   */
  readonly members = new Set<Member>()
  readonly #changed = new Set<Member>()
  readonly #forgotten = new Set<Member>()
  /** The members that the broker knows about. */
  readonly #sent = new Set<Member>()
  #id = 0
  #epoch = 0
  #needsFullRequest = true

  add(member: Member): void {
    this.members.add(member)
    this.#changed.add(member)
  }

  delete(member: Member): void {
    this.members.delete(member)
    this.#changed.delete(member)
    if (this.#sent.delete(member)) this.#forgotten.add(member)
  }

  /** Notes that the member's position has changed. */
  move(member: Member): void {
    this.members.delete(member)
    this.members.add(member)
    this.#changed.add(member)
  }

  /** Whether the member has been in the session since before the last request. */
  wasRequested(member: Member): boolean {
    return this.#sent.has(member)
  }

  /** Makes the next request a full fetch request, which also closes the current session on the broker. */
  reset(): void {
    this.#needsFullRequest = true
  }

  nextRequest(positionOf: (member: Member) => FetchPosition): SessionRequest<Member> {
    const isFull = this.#needsFullRequest || this.#id === 0
    // The broker omits unchanged partitions from its response. A partition that was removed and re-added must therefore
    // be sent as forgotten first. Otherwise, the broker would not resend its high watermark.
    const members = isFull ? [...this.members] : [...this.#changed].filter((member) => !this.#forgotten.has(member))
    const forgotten = isFull ? [] : [...this.#forgotten]
    for (const member of members) this.#sent.add(member)
    for (const member of members) this.#changed.delete(member)
    this.#forgotten.clear()
    this.#needsFullRequest = false
    this.#epoch = isFull ? 0 : (this.#epoch % EPOCH_MAX) + 1
    const listed = members.map((member) => [member, positionOf(member)] as const)
    return { sessionId: this.#id, sessionEpoch: this.#epoch, listed, forgotten, isComplete: this.#changed.size === 0 }
  }

  /** The id is 0 if the broker has not granted a session, or has ended it. */
  respondedWith(sessionId: number): void {
    this.#id = sessionId
  }
}
