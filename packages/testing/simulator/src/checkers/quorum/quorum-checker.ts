import type { RaftWrite } from '@gregor/controller'
import type { MetadataDelta, MetadataImage } from '@gregor/metadata'
import type { Entry, RaftMessage, RaftStatus } from 'raft-ts'
import { type Checker, type ObservedNode, Violation } from '../../types.ts'
import { CommitOnMajority } from './commit-on-majority.ts'
import { CommittedEntries } from './committed-entries.ts'
import { ForwardOnly } from './forward-only.ts'
import { LeaderAppendOnly } from './leader-append-only.ts'
import { LogMatching } from './log-matching.ts'
import { OneLeaderPerTerm } from './one-leader-per-term.ts'
import { OneMembershipChange } from './one-membership-change.ts'
import type { Member, QuorumRule } from './rule.ts'
import { StoredLog, type StoredEntry } from './stored-log.ts'
import { VotesDurable } from './votes-durable.ts'

interface WatchedMember extends Member {
  log: StoredLog
  wipes: number
  incarnation: number
  status: RaftStatus | undefined
  /** Whether the member has written or applied anything since the last observation. If not, the checks are skipped. */
  isDirty: boolean
}

/** Tracks what the members of the metadata quorum write, send and apply. Checks the rules R1 to R9 and R11. */
export class QuorumChecker implements Checker {
  readonly #members = new Map<number, WatchedMember>()
  readonly #rules: readonly QuorumRule[]

  constructor() {
    this.#rules = [
      new OneLeaderPerTerm(),
      new LeaderAppendOnly(),
      new LogMatching(),
      new CommitOnMajority(this.#members),
      new CommittedEntries(),
      new VotesDurable(),
      new ForwardOnly(),
      new OneMembershipChange()
    ]
  }

  started(node: ObservedNode): void {
    this.#observe(this.#member(node))
  }

  stopped(node: ObservedNode): void {
    this.#member(node).status = undefined
  }

  raftSent(node: ObservedNode, message: RaftMessage): void {
    const member = this.#member(node)
    for (const rule of this.#rules) rule.sent?.(member, message)
  }

  raftWritten(node: ObservedNode, write: RaftWrite): void {
    const member = this.#member(node)
    member.isDirty = true
    const removed = store(member, write)
    for (const rule of this.#rules) rule.written?.(member, { write, removed })
  }

  applied(node: ObservedNode, _delta: MetadataDelta, { appliedIndex }: MetadataImage): void {
    const member = this.#member(node)
    member.isDirty = true
    for (const rule of this.#rules) rule.applied?.(member, appliedIndex)
  }

  afterEvent(node: ObservedNode): void {
    const member = this.#members.get(node.id)
    if (member?.isDirty === true) this.#observe(member)
  }

  #observe(member: WatchedMember): void {
    member.isDirty = false
    const now = member.node.running?.controller.quorumStatus
    if (now === undefined) return
    const before = member.status
    member.status = now
    for (const rule of this.#rules) rule.observed?.(member, now, before)
  }

  #member(node: ObservedNode): WatchedMember {
    const { incarnation } = node
    const wipes = node.wipes + node.metadataLosses
    let member = this.#members.get(node.id)
    if (member === undefined) {
      member = { node, log: new StoredLog(), wipes, incarnation, status: undefined, isDirty: false }
      this.#members.set(node.id, member)
    }
    if (member.wipes !== wipes) Object.assign(member, { log: new StoredLog(), wipes })
    if (member.incarnation !== incarnation) Object.assign(member, { incarnation, status: undefined })
    return member
  }
}

/** Applies a disk write to the model. Returns the entries that the write removed. */
function store({ node, log }: WatchedMember, { snapshot, entries }: RaftWrite): readonly StoredEntry[] {
  if (snapshot !== undefined) log.install(snapshot)
  const replaced = entries.flatMap((entry) => storeOne(node, log, entry))
  return replaced.filter(({ index, term, digest }) => {
    const now = log.entry(index)
    return now?.term !== term || now.digest !== digest
  })
}

function storeOne(node: ObservedNode, log: StoredLog, entry: Entry): readonly StoredEntry[] {
  const replaced = log.append(entry)
  if (replaced !== undefined) return replaced
  const after = `after entry ${log.lastIndex}`
  throw new Violation('R3', `node ${node.id} wrote entry ${entry.index} ${after}: its log has a gap`)
}
