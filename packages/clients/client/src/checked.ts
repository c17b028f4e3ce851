import { ErrorCode, errorInfo } from '@gregor/protocol'
import { KafkaError } from './errors.ts'

/** The error of a broker as one sentence: its own message if there is one, otherwise the meaning of the code. */
export function answerText(code: number, message?: string | null): string {
  const { name, message: general } = errorInfo(code)
  return `${(message ?? '').trim() || general} (${name})`
}

/** Throws a KafkaError when `code` is an error; `what` names the request. */
export function checked(code: number, what: string, message?: string | null): void {
  if (code === ErrorCode.NONE) return
  throw new KafkaError(`${what}: ${answerText(code, message)}`, { code })
}

/** Undefined when the user lacks the right for what was asked. */
export async function ifAllowed<Answer>(asked: Promise<Answer>): Promise<Answer | undefined> {
  try {
    return await asked
  } catch (error) {
    if (error instanceof KafkaError && refusals.has(error.code)) return undefined
    throw error
  }
}

const refusals: ReadonlySet<number | undefined> = new Set([
  ErrorCode.GROUP_AUTHORIZATION_FAILED,
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.CLUSTER_AUTHORIZATION_FAILED
])
