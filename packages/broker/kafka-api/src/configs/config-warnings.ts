import type { Logger } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'

/**
 * The result for one resource or topic. If it has an error, the message is only sent to the client and is not logged.
 */
interface ConfigResponse {
  readonly errorCode: number
  readonly errorMessage: string | null
}

/**
 * Returns the results unchanged, and logs warnings about accepted configs that have no effect, because few clients
 * display them.
 */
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
