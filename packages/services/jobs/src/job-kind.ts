import type { Caller, HttpNode } from '@gregor/http'
import type { CallHandlers } from './bridge/channel.ts'

/** The program that runs the jobs of one kind. */
export interface JobKind {
  /** The file that the job's process runs. It calls `serveJob`. */
  readonly entry: URL
  /** The broker's handlers for `context.call`. They must check the permissions of `owner`. */
  readonly handlers?: (job: { readonly node: HttpNode; readonly owner: Caller }) => CallHandlers
}

/** Each kind is loaded when this broker first runs a job of that kind. */
export type JobKinds = Readonly<Record<string, () => Promise<JobKind>>>
