import { type Connection, KafkaError, retry, type RetryContext } from '@gregor/client'
import { ErrorCode } from '@gregor/protocol'
import type { Session } from '../session.ts'

const isMoving = (error: unknown): boolean =>
  error instanceof KafkaError &&
  (error.code === ErrorCode.NOT_COORDINATOR || error.code === ErrorCode.COORDINATOR_LOAD_IN_PROGRESS)

/** Repeats `attempt` while a coordinator is moving or loading its groups. Each attempt must look the coordinator up. */
export const retryWhileMoving = <Value>(context: RetryContext, attempt: () => Promise<Value>): Promise<Value> =>
  retry(context, attempt, { retryIf: isMoving })

/** Runs `attempt` with the group's coordinator, and repeats it while the coordinator is moving or loading its groups. */
export function withCoordinator<Value>(
  session: RetryContext & Pick<Session, 'cluster'>,
  group: string,
  attempt: (coordinator: Connection) => Promise<Value>
): Promise<Value> {
  const { cluster, pause } = session
  return retryWhileMoving(session, async () => attempt(await cluster.coordinator(group, pause)))
}
