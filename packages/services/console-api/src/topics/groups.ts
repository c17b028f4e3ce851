import { type HttpRequest, permissions } from '@gregor/http'
import { groupRow, lateFirst } from '../groups/lag-total.ts'
import { groupLags } from '../groups/lags.ts'
import type { TopicGroups } from './responses.ts'
import { topicOf } from './topic-of.ts'

export async function topicGroups(request: HttpRequest): Promise<TopicGroups> {
  const { name: topic } = topicOf(request, permissions.topic.describe)
  const { groups, missing } = await groupLags(request, { topic })
  return {
    groups: groups.sort(lateFirst).map((group) => ({
      ...groupRow(group),
      isUnsubscribed: group.partitions.every(({ isUnsubscribed }) => isUnsubscribed)
    })),
    missing,
    isFiltered: !request.caller.may(permissions.group.describe, '*')
  }
}
