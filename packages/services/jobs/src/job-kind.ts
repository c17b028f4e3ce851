import type { Caller, HttpNode } from '@gregor/http'
import type { CallHandlers } from './bridge/channel.ts'
import type { JobDefinition } from './job.ts'

/** One run of a job on this broker. */
export interface JobRun {
  readonly node: HttpNode
  readonly owner: Caller
  readonly job: JobDefinition
  /** Sets the function that removes secrets from the errors and reports of the job's process. */
  readonly maskWith: (mask: (text: string) => string) => void
}

/** The program that runs the jobs of one kind. */
export interface JobKind {
  /** The file that the job's process runs. It calls `serveJob`. */
  readonly entry: URL
  /** The environment variables of the process. */
  readonly environment?: Readonly<Record<string, string>>
  /** The broker's handlers for `context.call`. They must check the permissions of `owner`. */
  readonly handlers?: (run: JobRun) => CallHandlers
}

/** Each kind is loaded when this broker first runs a job of that kind. */
export type JobKinds = Readonly<Record<string, () => Promise<JobKind>>>
