import type { Logger } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'

/** The result for one resource or topic. An error's message is sent to the client but is not logged. */
interface ConfigResponse {
  readonly errorCode: number
  readonly errorMessage: string | null
}

/**
 * Logs a warning for each config that was accepted but has no effect. The warning is logged because most clients do not
 * display the warnings in a response.
 */
export function logConfigWarnings<Response extends ConfigResponse>(
  logger: Logger,
  responses: readonly Response[],
  nameOf: (response: Response) => string
): void {
  for (const response of responses) {
    const { errorCode, errorMessage } = response
    if (errorCode === ErrorCode.NONE && errorMessage !== null) {
      logger.warn({ resource: nameOf(response) }, `Some configs were accepted but have no effect: ${errorMessage}`)
    }
  }
}
