import type { FetchRequest, FetchResponseInput } from '@gregor/protocol/messages/fetch'
import type { Access } from '../access.ts'
import { topic } from '../permissions.ts'

/** The handler authorizes each partition, because a fetch session includes partitions that are not in the request. */
export const fetchAccess: Access<FetchRequest, FetchResponseInput> = {
  needs: [{ permissions: [topic.read] }],
  guard: ({ request, context, client, proceed }) =>
    proceed(request, { ...context, mayUseTopic: (name) => client.may(topic.read, name) })
}
