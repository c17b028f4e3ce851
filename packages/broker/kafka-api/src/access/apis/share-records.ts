import type { Access } from '../access.ts'
import { group, topic } from '../permissions.ts'

/** The handler authorizes each topic, because a share session includes topics that are not in the request. */
export function shareRecordsAccess<Request extends { readonly groupId: string | null }, ResponseInput>(): Access<
  Request,
  ResponseInput
> {
  return {
    needs: [{ permissions: [group.read] }, { permissions: [topic.read] }],
    guard: ({ request, context, client, proceed, refuse }) => {
      const refusal = client.check(group.read, request.groupId ?? '')
      if (refusal !== undefined) return refuse(refusal)
      return proceed(request, { ...context, mayUseTopic: (name) => client.may(topic.read, name) })
    }
  }
}
