import type { Producer } from '@gregor/client'
import type { TaskContext as JobContext } from '@gregor/jobs'
import type { Converter } from '../converters/open.ts'
import type { openTransforms } from '../transforms/open.ts'
import type { Plugin, TaskContext } from '../kit/index.ts'
import type { BadRecords } from './bad-records.ts'
import type { OpenScratch } from './scratch.ts'
import type { StoredState } from './stored-offsets.ts'
import type { TaskStatus } from './task-status.ts'

/** The converters and transforms of a connector. */
export interface Codec {
  readonly key: Converter
  readonly value: Converter
  readonly transform: ReturnType<typeof openTransforms>
}

/** The objects that are passed to a source or sink loop when its task starts. */
export interface TaskParts {
  readonly kafka: JobContext
  readonly plugin: Plugin
  readonly context: Omit<TaskContext, 'reject'>
  readonly codec: Codec
  readonly badRecords: BadRecords
  readonly status: TaskStatus
  readonly openScratch: OpenScratch
  /** This producer has fenced the task's predecessor. */
  readonly producer: Producer
  /** All tasks of the connector share this object. */
  readonly stored: StoredState
}
