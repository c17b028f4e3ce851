import type { Logger } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'

/** The result for one resource or topic. With an error, its message is for the client alone. */
interface ConfigAnswer {
  readonly errorCode: number
  readonly errorMessage: string | null
}

/** Returns the results, and logs those that accepted configs without an effect: few clients show such messages. */
export function withConfigWarnings<Answer extends ConfigAnswer>(
  logger: Logger,
  answers: readonly Answer[],
  nameOf: (answer: Answer) => string
): readonly Answer[] {
  for (const answer of answers) {
    const { errorCode, errorMessage } = answer
    if (errorCode === ErrorCode.NONE && errorMessage !== null) {
      logger.warn({ resource: nameOf(answer) }, `Accepted configs that have no effect: ${errorMessage}`)
    }
  }
  return answers
}
