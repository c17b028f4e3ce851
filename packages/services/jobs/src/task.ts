import type { ChildContext } from '@gregor/runtime/child'
import type { JobDefinition } from './job.ts'

export interface TableReport {
  readonly name: string
  readonly state: 'snapshot' | 'streaming' | 'stopped' | 'gone'
  readonly reason?: string
  readonly rows?: number
}

export interface TaskReport {
  /** A task is `building` while it computes a result that will replace the present one. */
  readonly phase: 'restoring' | 'building' | 'running'
  /** Values to show in the job's status, such as the size of its state. */
  readonly details: Readonly<Record<string, string | number | null>>
  /** The tables whose state has changed since the task's last report. A state of null removes the table. */
  readonly changedTables?: readonly (TableReport | { readonly name: string; readonly state: null })[]
}

/** `stopping` aborts when the task must end, for example because the job was paused or moves to another broker. */
export interface TaskContext<Config = unknown> extends ChildContext {
  readonly job: JobDefinition<Config>
  /** From 0 to `job.taskCount - 1`. */
  readonly task: number
  /** The job's owner is automatically allowed to use this transactional id, group and state topic. */
  readonly transactionalId: string
  readonly groupId: string
  readonly stateTopic: string
  /** Creates `stateTopic` unless it exists. The topic is compacted and has one partition. */
  readonly createStateTopic: () => Promise<void>
  /** The broker kills the process if its resident memory exceeds this size. */
  readonly memoryBytes: number
  /** A cache directory that outlives the process. The runner removes it when the job is deleted. */
  readonly directory: string
  /** The job's state is `starting` until each task has reported. */
  readonly report: (report: TaskReport) => void
}

export interface TaskFailure extends Error {
  /** Caps the restart backoff. Set this for a failure that may clear up without an operator's help. */
  readonly pauseMsMax?: number
}

/**
 * Runs until `context.stopping` aborts. If the promise rejects, the runner reports the error message and restarts the
 * task.
 */
export type RunTask<Config = unknown> = (context: TaskContext<Config>) => Promise<void>
