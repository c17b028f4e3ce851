import type { HttpNode } from '@gregor/http'
import type { Child, ChildProgram } from '@gregor/runtime/children'
import type { JobKinds } from '../job-kind.ts'
import type { JobResources } from '../store/resources.ts'

/** The jobs' cache directories on this broker, by `cacheIdOf`. */
export interface Directories {
  /** Returns the path. */
  create(id: string, task: number): Promise<string>
  list(): Promise<readonly string[]>
  remove(id: string): Promise<void>
}

export interface RunnerPorts {
  readonly node: HttpNode
  readonly kinds: JobKinds
  /** Whether this broker may have lost partition leadership without knowing it. */
  readonly isIsolated: () => boolean
  readonly resources: Pick<JobResources, 'limitErasingDelays' | 'createStateTopic' | 'deleteTopic' | 'fence' | 'lagOf'>
  readonly directories: Directories
  readonly startChild: (program: ChildProgram) => Child
}
