import type { LoggedRecord, TextRecord } from '@gregor/runtime'
import type { StoredJob } from '../job.ts'

const KEY_PREFIX = 'job:'
const VERSION = 1

/** A record that changes no definition. Once it is committed, all earlier records are known to be committed too. */
export const noopRecord: TextRecord = { key: 'noop', value: null }

export const recordOf = (name: string, job: StoredJob | null): TextRecord => ({
  key: KEY_PREFIX + name,
  value: job && JSON.stringify({ ...job, version: VERSION })
})

/** The current job definitions, built from the records in the jobs topic. */
export class Definitions {
  readonly jobs = new Map<string, StoredJob>()
  /** The jobs whose latest record is invalid. They must not be treated as deleted jobs, whose state is removed. */
  readonly unreadable = new Set<string>()

  apply({ key, value }: Pick<LoggedRecord, 'key' | 'value'>): string | undefined {
    if (!key.startsWith(KEY_PREFIX)) return undefined
    const name = key.slice(KEY_PREFIX.length)
    this.jobs.delete(name)
    this.unreadable.delete(name)
    if (value === null) return undefined
    const job = parseJob(value)
    if (job?.name === name) this.jobs.set(name, job)
    else this.unreadable.add(name)
    return this.unreadable.has(name) ? `The definition of job ${name} is invalid.` : undefined
  }
}

export const isValidJob = (job: StoredJob): boolean =>
  [job.id, job.kind, job.owner, job.ownerAddress, job.revision].every((field) => typeof field === 'string') &&
  // The id is used as a directory name.
  /^\w+$/.test(job.id) &&
  ['running', 'paused', 'stopped'].includes(job.target) &&
  [job.partition, job.taskCount].every((count) => Number.isInteger(count) && count >= 0 && count <= 10_000)

function parseJob(text: string): StoredJob | undefined {
  try {
    const { version, ...job } = JSON.parse(text) as StoredJob & { readonly version: unknown }
    return version === VERSION && isValidJob(job) ? job : undefined
  } catch {
    return undefined
  }
}
