import type { Logger } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'

/** The result for one resource or topic. With an error, its message is for the client alone. */
interface ConfigResponse {
  readonly errorCode: number
  readonly errorMessage: string | null
}

/** Returns the results, and logs those that accepted configs without an effect: few clients show such messages. */
export function withConfigWarnings<Answer extends ConfigResponse>(
  logger: Logger,
  responses: readonly Answer[],
  nameOf: (response: Answer) => string
): readonly Answer[] {
  for (const response of responses) {
    const { errorCode, errorMessage } = response
    if (errorCode === ErrorCode.NONE && errorMessage !== null) {
      logger.warn({ resource: nameOf(response) }, `Accepted configs that have no effect: ${errorMessage}`)
    }
  }
  return responses
}
