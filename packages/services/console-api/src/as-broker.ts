import type { Session } from '@gregor/admin'
import type { HttpNode } from '@gregor/http'

/** Runs `work` with all permissions. The result must be filtered by the caller's permissions before it is shown. */
export async function asBroker<Result>(
  node: HttpNode,
  work: (session: Session) => Promise<Result>,
  options: { readonly timeoutMs?: number } = {}
): Promise<Result> {
  const session = node.self.openSession(options)
  try {
    return await work(session)
  } finally {
    session.close()
  }
}
