import { HttpError } from '@gregor/http'
import type { StoredJob } from '../job.ts'

/** A compare-and-set on the job with this name. Null stands for a job that does not exist. */
export interface Change {
  readonly name: string
  readonly expectedRevision: string | null
  readonly next: Omit<StoredJob, 'partition'> | null
}

export interface Placement {
  readonly jobs: ReadonlyMap<string, StoredJob>
  /** The leader of each partition of the jobs topic, or -1. */
  readonly leaders: readonly number[]
  readonly jobsMax: number
}

/**
 * Returns the job to store. If an earlier attempt has already applied the change, returns the job that is already
 * stored (the same object).
 */
export function decide({ name, expectedRevision, next }: Change, placement: Placement): StoredJob | null {
  const current = placement.jobs.get(name) ?? null
  if (current?.revision === next?.revision) return current
  if (expectedRevision === null) checkRoom(name, placement)
  else if (current?.revision !== expectedRevision) {
    throw new HttpError(409, `Job ${name} was changed by another request in the meantime. Try again.`)
  }
  return next && { ...next, partition: current?.partition ?? emptiestPartition(placement) }
}

export function checkRoom(name: string, { jobs, jobsMax }: Omit<Placement, 'leaders'>): void {
  if (jobs.has(name)) throw new HttpError(409, `A job named ${name} already exists. Delete it, or choose another name.`)
  if (jobs.size >= jobsMax) {
    throw new HttpError(
      409,
      `The cluster has reached its limit of ${jobsMax} jobs. Delete one, or raise gregor.jobs.max.`
    )
  }
}

/** Prefers partitions that have a leader, then those with the fewest jobs, then the broker with the fewest jobs. */
function emptiestPartition({ jobs, leaders }: Placement): number {
  const used = Array.from(jobs.values(), ({ partition }) => partition)
  const candidates = leaders.map((leader, partition) => ({
    partition,
    isOffline: Number(leader < 0),
    own: used.filter((other) => other === partition).length,
    ofLeader: used.filter((other) => leaders[other] === leader).length
  }))
  return candidates.sort((a, b) => a.isOffline - b.isOffline || a.own - b.own || a.ofLeader - b.ofLeader)[0]!.partition
}
