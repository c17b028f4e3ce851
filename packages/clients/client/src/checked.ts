import { ErrorCode, errorInfo } from '@gregor/protocol'
import { KafkaError } from './errors.ts'

/** Formats a broker's error, using its message if there is one and the code's description otherwise. */
export function responseText(code: number, message?: string | null): string {
  const { name, message: general } = errorInfo(code)
  return `${(message ?? '').trim() || general} (${name})`
}

/** Throws a KafkaError if `code` is an error. `what` is the prefix of the message. */
export function checked(code: number, what: string, message?: string | null): void {
  if (code === ErrorCode.NONE) return
  throw new KafkaError(`${what}: ${responseText(code, message)}`, { code })
}

/** Returns undefined if the request fails with a KafkaError. `isTolerated` restricts which errors are ignored. */
export async function unlessFailed<Result>(
  pending: Promise<Result>,
  isTolerated: (error: KafkaError) => boolean = () => true
): Promise<Result | undefined> {
  return pending.catch((error: unknown) => {
    if (error instanceof KafkaError && isTolerated(error)) return undefined
    throw error
  })
}

export const unlessCode = <Result>(code: number, pending: Promise<Result>): Promise<Result | undefined> =>
  unlessFailed(pending, (error) => error.code === code)

/** Returns undefined if the user is not authorized for the request. */
export const ifAllowed = <Result>(pending: Promise<Result>): Promise<Result | undefined> =>
  unlessFailed(pending, ({ code }) => authorizationErrors.has(code))

const authorizationErrors: ReadonlySet<number | undefined> = new Set([
  ErrorCode.GROUP_AUTHORIZATION_FAILED,
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.CLUSTER_AUTHORIZATION_FAILED
])
