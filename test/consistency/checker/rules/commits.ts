import type { Anomaly } from '../anomaly.ts'
import type { Commit, CommitRead, History } from '../history.ts'

/**
 * Checks committed offsets. A coordinator must never return an offset that was not committed, or one that is older than
 * the last acknowledged commit. During faults, each coordinator is checked separately, because a deposed coordinator
 * may return stale data until it learns that it was replaced. After the faults are healed, all coordinators are checked
 * together. If a commit gets no response, it may take effect late and overwrite newer commits.
 */
export function checkCommits({ commits, commitReads }: History): Anomaly[] {
  const histories = new Map<string, Commit[]>()
  for (const commit of commits) {
    const key = `${commit.group}, partition ${commit.partition}`
    const list = histories.get(key)
    if (list === undefined) histories.set(key, [commit])
    else list.push(commit)
  }
  return commitReads.flatMap((read) => {
    const key = `${read.group}, partition ${read.partition}`
    return checkRead(key, read, histories.get(key) ?? [])
  })
}

function checkRead(key: string, { offset, node, askedMs, final }: CommitRead, commits: readonly Commit[]): Anomaly[] {
  const counts = ({ sentMs, fate, node: by }: Commit) =>
    sentMs <= askedMs && fate === 'acknowledged' && (final || by === node)
  const newest = commits.findLastIndex(counts)
  const allowed = commits.some(
    (commit, at) =>
      commit.offset === offset && (commit.fate === 'unknown' || (commit.fate === 'acknowledged' && at >= newest))
  )
  if (allowed || (offset === -1 && newest < 0)) return []
  const where = `${key}: offset ${offset} is read at node ${node} ${final ? 'at the end' : 'while there was trouble'}`
  const known = offset === -1 || commits.some((commit) => commit.offset === offset && commit.fate !== 'refused')
  if (!known) return [{ kind: 'commit-phantom', message: `${where}; nobody committed it` }]
  const { offset: last, node: by } = commits[newest]!
  return [{ kind: 'commit-regress', message: `${where}, though ${last} had been acknowledged by node ${by}` }]
}
