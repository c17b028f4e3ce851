import { some } from '@gregor/admin/health'
import { sentence } from '@gregor/base/format'
import { type LeaderTier, tierReports, tierSizes, tierTroubles, troubleText } from '@gregor/admin/tier'
import { partitionText } from '@gregor/client'
import { type HttpRequest, permissions } from '@gregor/http'
import type { TopicTier } from './responses.ts'
import { topicOf } from './topic-of.ts'

export async function describeTier(request: HttpRequest): Promise<TopicTier> {
  const topic = topicOf(request, permissions.topic.describe)
  const denied = request.caller.lacks(permissions.cluster.describe)
  if (denied !== undefined) return { sizes: null, troubles: [], denied }
  const { partitions } = await tierReports(request.session, { topic: topic.name })
  return {
    sizes: partitions.length === topic.partitions.length ? tierSizes(partitions) : null,
    troubles: tierTroubles(partitions).map((trouble) => {
      const text = troubleText(trouble, ` in ${some(trouble.places.map(partitionText))}`)
      return `${sentence(text)} ${sentence(trouble.todo)}`
    })
  }
}

/**
 * Estimates the size of each partition as it is counted for `retention.bytes`. This is the sum of the bytes that have
 * been uploaded and the bytes that have not been uploaded yet.
 */
export async function tieredSizes(
  request: HttpRequest,
  topic: string
): Promise<ReadonlyMap<number, number | undefined>> {
  if (!request.caller.may(permissions.cluster.describe) || !request.caller.may(permissions.topic.describe, topic))
    return new Map()
  const { partitions } = await tierReports(request.session, { topic })
  return new Map(
    partitions.map((report) => [report.partition, report.remote && report.remote.bytes + onlyLocalBytes(report)])
  )
}

function onlyLocalBytes({ localBytes, localStartOffset, tierEndOffset, logEndOffset }: LeaderTier): number {
  const lacked = logEndOffset - Math.max(tierEndOffset, localStartOffset)
  return lacked > 0 ? (localBytes * lacked) / (logEndOffset - localStartOffset) : 0
}
