import { asError } from '@gregor/base'
import { RecordRejectedError } from '@gregor/client'
import { isOutOfMemory, withoutValues } from './step-error.ts'

/** Returns the message of a task's failure, with the remedy if the error does not name it. */
export function failureText(error: unknown, stateTopic: string): string {
  if (isOutOfMemory(error)) return 'The query exceeded its memory limit. Raise gregor.jobs.memory.max.bytes.'
  if (error instanceof RecordRejectedError && error.topic === stateTopic)
    return "A row of the query's state is too large to be saved. Store less data per key, for example by using shorter lists."
  return withoutValues(asError(error).message)
}
