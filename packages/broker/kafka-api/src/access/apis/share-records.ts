import type { Access } from '../access.ts'
import { group, topic } from '../rights.ts'

/** For ShareFetch and ShareAcknowledge. The handler asks for each topic, because a session has some that the request does not name. */
export function shareRecordsAccess<Request extends { readonly groupId: string | null }, ResponseInput>(): Access<
  Request,
  ResponseInput
> {
  return {
    needs: [{ rights: [group.read] }, { rights: [topic.read] }],
    guard: ({ request, context, client, proceed, refuse }) => {
      const refusal = client.check(group.read, request.groupId ?? '')
      if (refusal !== undefined) return refuse(refusal)
      return proceed(request, { ...context, mayUseTopic: (name) => client.may(topic.read, name) })
    }
  }
}
