import type { Caller, HttpNode } from '@gregor/http'
import type { CallHandlers, ChildProgram } from '@gregor/runtime/children'
import type { JobDefinition } from './job.ts'
import type { TableReport, TaskReport } from './task.ts'

/** One run of a job on this broker. */
export interface JobRun {
  readonly node: HttpNode
  readonly owner: Caller
  readonly job: JobDefinition
  /** Sets the function that removes secrets from the errors and reports of the job's process. */
  readonly maskWith: (mask: (text: string) => string) => void
}

/** The program that runs the jobs of one kind. Its entry file calls `serveJob`. */
export interface JobKind extends Pick<ChildProgram, 'entry' | 'environment'> {
  /** The broker's handlers for `context.call`. They must check the permissions of `owner`. */
  readonly handlers?: (run: JobRun) => CallHandlers
  /** The least that a new state topic of the job gets. */
  readonly stateSettings?: (node: HttpNode, job: JobDefinition) => StateSettings
  /** Called at intervals by the job's broker, also while the job is paused or failed. */
  readonly maintain?: (node: HttpNode, job: JobDefinition) => Promise<void>
  /** Returns what measures details while the job is paused, stopped or failed. It is opened again after the job has run. */
  readonly openProbe?: (node: HttpNode, job: JobDefinition) => Probe | undefined
  /** The tables that each task has last saved. The status shows them until the task reports. */
  readonly savedTables?: (node: HttpNode, job: JobDefinition) => Promise<TableReport[][]>
  /** The topics that a link must copy with the job. They need not exist. */
  readonly topicsOf?: (node: HttpNode, job: JobDefinition) => Promise<JobTopics>
  /** Returns the config that another cluster's link gets. It has no secrets unless the link's user is trusted. */
  readonly shareSecrets?: (job: JobDefinition, isTrusted: boolean) => Pick<JobDefinition, 'config'>
  /** Fills the gaps of a config that a link has got with the secrets that the job already has in this cluster. */
  readonly completeSecrets?: (
    offered: JobDefinition,
    local: JobDefinition | undefined
  ) => Pick<JobDefinition, 'config' | 'lacksSecrets'>
  /** Details for the job's status that need no process. */
  readonly status?: {
    /** What each task has last saved. */
    readonly saved: (node: HttpNode, job: JobDefinition) => Promise<TaskReport['details'][]>
    /** The limits that apply now. */
    readonly limits: (node: HttpNode) => TaskReport['details']
  }
}

export type JobTopics = Readonly<Record<'inputs' | 'outputs' | 'rejects', readonly string[]>>

export type Probe = (signal: AbortSignal) => Promise<TaskReport['details']>

export interface StateSettings {
  readonly replicas: number
  readonly configs: Readonly<Record<string, string>>
}

/** Each kind is loaded when this broker first runs a job of that kind. */
export type JobKinds = Readonly<Record<string, () => Promise<JobKind>>>
