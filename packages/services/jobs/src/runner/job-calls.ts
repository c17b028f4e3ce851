import type { JobDefinition } from '../job.ts'
import type { TaskContext, TaskReport } from '../task.ts'

/** The input of the `run` call, which the broker makes once. The call returns when all tasks have ended. */
export interface JobStart {
  readonly job: JobDefinition
  readonly tasks: readonly Pick<
    TaskContext,
    'task' | 'transactionalId' | 'groupId' | 'stateTopic' | 'directory' | 'memoryBytes'
  >[]
}

/** The input of the `report` call, which a task makes. */
export interface ReportCall extends TaskReport {
  readonly task: number
}
