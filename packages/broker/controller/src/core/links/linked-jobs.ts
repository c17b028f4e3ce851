import { copiedJobsOf, kinds, type Link, type LinkedJob, type MetadataRecord } from '@gregor/metadata'

/** The request may come from a round that began before a failover, and must not turn a moved job into a copy again. */
export function copyJobs(link: Link, jobs: readonly LinkedJob[]): MetadataRecord[] {
  if (link.state === 'ended') return []
  const moved = (link.jobs ?? []).filter(
    ({ name, id, hasMoved }) => hasMoved && !jobs.some((job) => job.name === name && job.id !== id)
  )
  const copied = jobs.filter(({ name }) => !moved.some((job) => job.name === name))
  return [kinds.links.record(link.name, { ...link, jobs: [...moved, ...copied] })]
}

/** Returns the link's record for an entry that makes these topics writable, if the link changes. */
export function linkAfterMove(link: Link, writable: ReadonlySet<string>, state?: Link['state']): MetadataRecord[] {
  const moving = copiedJobsOf(link).filter(({ stateTopic }) => state === 'ended' || writable.has(stateTopic))
  if (state === undefined && moving.length === 0) return []
  const jobs = link.jobs?.map((job) => (moving.includes(job) ? { ...job, hasMoved: true as const } : job))
  return [kinds.links.record(link.name, { ...link, state: state ?? link.state, jobs })]
}
