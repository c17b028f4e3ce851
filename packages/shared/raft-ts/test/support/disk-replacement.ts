import { type ConfState, decodeConfChange, isVoter, type RaftNode } from '../../src/index.ts'
import { changedConf } from '../../src/conf-change.ts'
import type { SimNode } from './sim-node.ts'

interface Position {
  readonly index: number
  readonly term: number
}

/**
 * Models the permanent loss of a disk, and follows the README's procedure to bring the member back under its old id.
 * The member is removed and then re-added as a learner. Its new disk contains only the leader's term. The member
 * resumes voting once it has applied the entry that re-added it.
 */
export class DiskReplacement {
  readonly member: SimNode
  /** The change that re-adds the member. Undefined until that change is proposed. */
  private added: Position | undefined
  private started = false

  constructor(member: SimNode) {
    this.member = member
  }

  /** Whether the member may be started. */
  get mayRun(): boolean {
    return this.started
  }

  /** Performs the next step on a leader. `isCommitted` reports the outcome of a proposal. */
  advance(leader: SimNode, isCommitted: (position: Position) => boolean): void {
    const { node } = leader
    if (node === undefined || this.started) return
    const { added } = this
    const status = node.status()
    if (added !== undefined && isCommitted(added) && status.appliedIndex >= added.index) this.start(status.term)
    else this.proposeNext(node)
  }

  private proposeNext(node: RaftNode): void {
    const { id } = this.member
    const { confState } = node.status()
    if (confState.votersOutgoing.length > 0 && !confState.autoLeave) {
      node.proposeConfChange({ steps: [], transition: 'auto' })
    } else if (isVoter(confState, id) || confState.learners.includes(id)) {
      node.proposeConfChange({ steps: [{ type: 'remove', id }], transition: 'auto' })
    } else {
      const proposed = node.proposeConfChange({ steps: [{ type: 'addLearner', id }], transition: 'auto' })
      if (proposed.ok) this.added = { index: proposed.firstIndex, term: proposed.term }
    }
  }

  private start(term: number): void {
    this.started = true
    this.member.replaceDisk({ term })
    this.member.voting = false
  }

  /** Enables voting once the member is ready. Returns whether voting is enabled. */
  complete(): boolean {
    const { node } = this.member
    if (!this.started || node === undefined || node.status().appliedIndex < (this.added?.index ?? Infinity))
      return false
    this.member.voting = true
    node.setVoting(true)
    return true
  }
}

/**
 * Whether the group can survive losing the disk of `id`. If `id` is a voter in a current or pending membership, that
 * membership must have at least two other voters.
 */
export function canSpareDisk(members: readonly SimNode[], id: number): boolean {
  return members
    .flatMap(confsOf)
    .every(({ voters, votersOutgoing }) =>
      [voters, votersOutgoing].every((half) => !half.includes(id) || half.length >= 3)
    )
}

function confsOf({ disk, writes }: SimNode): readonly ConfState[] {
  const snapshots = [disk.snapshot, ...writes.flatMap(({ snapshot }) => snapshot ?? [])]
  const changes = [...disk.entries, ...writes.flatMap(({ entries }) => entries)]
    .filter(({ kind }) => kind === 'config')
    .map(({ data }) => decodeConfChange(data))
  const confs = new Map(snapshots.map(({ confState }) => [JSON.stringify(confState), confState]))
  for (const change of changes) {
    const before = [...confs.values()]
    for (const conf of before) {
      const next = changedConf(conf, change)
      if (typeof next !== 'string') confs.set(JSON.stringify(next), next)
    }
  }
  return [...confs.values()]
}
