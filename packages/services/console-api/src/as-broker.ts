import type { Session } from '@gregor/admin'
import type { HttpNode } from '@gregor/http'

/** Works with all rights. What comes of it must be filtered by the caller's rights before it is shown. */
export async function asBroker<Result>(node: HttpNode, work: (session: Session) => Promise<Result>): Promise<Result> {
  const session = node.self.openSession()
  try {
    return await work(session)
  } finally {
    session.close()
  }
}
