import type { FetchRequest, FetchResponseInput } from '@gregor/protocol/messages/fetch'
import type { Access } from '../access.ts'
import { topic } from '../rights.ts'

/** The handler asks for each partition, because a session remembers partitions that the request does not name. */
export const fetchAccess: Access<FetchRequest, FetchResponseInput> = {
  needs: [{ rights: [topic.read] }],
  guard: ({ request, context, client, proceed }) =>
    proceed(request, { ...context, mayUseTopic: (name) => client.may(topic.read, name) })
}
