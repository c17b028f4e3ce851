import { countText } from '@gregor/base/format'
import { partitionText } from '@gregor/client'
import { SqlError } from '../../sql-error.ts'
import type { InputPartition } from './input-partition.ts'

/** The query needs records that no longer exist, so it cannot continue by itself. */
export class InputLostError extends SqlError {
  constructor(message: string) {
    super('invalid', message)
  }
}

export const topicReplaced = (topic: string): InputLostError =>
  new InputLostError(`Topic ${topic} was deleted or recreated. Any records that the query had not read yet are lost.`)

export function outOfRange({ place, fetchOffset }: InputPartition, start: number): InputLostError {
  const name = partitionText(place)
  if (fetchOffset >= start)
    return new InputLostError(`${name} now ends before offset ${countText(fetchOffset)}, which the query had reached.`)
  const range = `${countText(fetchOffset)} to ${countText(start - 1)}`
  return new InputLostError(`The offsets ${range} of ${name} were deleted before the query read them.`)
}
