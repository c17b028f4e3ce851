import { countText } from '@gregor/base/format'
import { type FetchPosition, partitionText } from '@gregor/client'
import { SqlError } from '../../sql-error.ts'

/** The query needs records that no longer exist, so it cannot continue by itself. */
export class InputLostError extends SqlError {
  constructor(message: string) {
    super('invalid', message)
  }
}

export const topicReplaced = (topic: string): InputLostError =>
  new InputLostError(`Topic ${topic} was deleted or recreated. Any records that the query had not read yet are lost.`)

export function outOfRange({ offset, ...place }: FetchPosition, start: number): InputLostError {
  const name = partitionText(place)
  if (offset >= start)
    return new InputLostError(`${name} now ends before offset ${countText(offset)}, which the query had reached.`)
  const range = `${countText(offset)} to ${countText(start - 1)}`
  return new InputLostError(`The offsets ${range} of ${name} were deleted before the query read them.`)
}
