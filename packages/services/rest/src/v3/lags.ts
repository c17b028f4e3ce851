import { lagsOfGroup, subscribed, totalLag, withLagSeconds } from '@gregor/admin/groups'
import { checked, partitionText, retry } from '@gregor/client'
import type { HttpRequest, Route } from '@gregor/http'
import { ErrorCode } from '@gregor/protocol'
import { errors } from '../errors.ts'
import { assignedTo, groupInPath, groupPath, partitionItem } from './groups.ts'
import { collectionRoutes, getRoute, type ResourcePath } from './resources.ts'

const permission = 'Describe on the group and its topics'

export const v3LagRoutes: readonly Route[] = [
  ...collectionRoutes({
    kind: 'KafkaConsumerLag',
    path: `${groupPath}/lags`,
    what: 'the lag of a group in each partition',
    permission,
    all: async (request, cluster) => (await lags(request, cluster)).all,
    item: partitionItem
  }),
  getRoute(
    { path: `${groupPath}/lag-summary`, doc: "Returns a group's total lag and maximum lag.", permission },
    summary
  )
]

/**
 * Sorts by lag, largest first. Fails if a partition has no leader, because a partial total could look healthy. Omits
 * the partitions in which the group's position is unknown, because their lag is only an upper bound and the response
 * format cannot express that. They are returned as `omitted`.
 */
async function lags(request: HttpRequest, cluster: ResourcePath) {
  const { session } = request
  const group = await groupInPath(request)
  const { id, members } = group
  const { partitions, omitted } = await retry(session, async () => {
    const found = await lagsOfGroup(session, await session.cluster.coordinator(id, session.pause), group)
    const counted = subscribed(found.lags)
    for (const name of counted.filter(({ lag }) => lag === null).map(partitionText))
      checked(found.ends.get(name)?.errorCode || ErrorCode.LEADER_NOT_AVAILABLE, `the end offset of ${name}`)
    // Reading the oldest unread record shows whether only transaction markers remain.
    const known = await withLagSeconds(session, [counted.filter(({ isUpperBound }) => !isUpperBound)])
    return { partitions: known.flat(), omitted: counted.filter(({ isUpperBound }) => isUpperBound) }
  })
  const owners = new Map(
    members.flatMap((member) => assignedTo(member).map((place) => [partitionText(place), member] as const))
  )
  const all = partitions.map(({ topic, partition, committedOffset, countedFrom, stableOffset, lag }) => {
    const owner = owners.get(partitionText({ topic, partition }))
    return cluster
      .at('consumer-group', id)
      .at('lag', topic)
      .at('partition', partition)
      .resource('KafkaConsumerLag', {
        consumer_group_id: id,
        topic_name: topic,
        partition_id: partition,
        consumer_id: owner?.id ?? '',
        instance_id: owner?.instanceId ?? null,
        client_id: owner?.clientId ?? '',
        current_offset: countedFrom ?? committedOffset!,
        log_end_offset: stableOffset!,
        lag: lag!
      })
  })
  return { all: all.sort((a, b) => b.lag - a.lag), omitted }
}

async function summary(request: HttpRequest, cluster: ResourcePath): Promise<object> {
  const id = request.param('group')
  const { all, omitted } = await lags(request, cluster)
  const [worst] = all
  if (worst === undefined)
    throw errors.notFound(`Group ${id} has no lag yet, because it has committed no valid offsets.`)
  const group = cluster.at('consumer-group', id)
  return group.at('lag-summary').resource('KafkaConsumerGroupLagSummary', {
    consumer_group_id: id,
    max_lag_consumer_id: worst.consumer_id,
    max_lag_instance_id: worst.instance_id,
    max_lag_client_id: worst.client_id,
    max_lag_topic_name: worst.topic_name,
    max_lag_partition_id: worst.partition_id,
    max_lag: worst.lag,
    total_lag: totalLag(all),
    ...(omitted.length > 0 && {
      omitted_partitions: omitted.map(partitionText),
      total_lag_upper_bound: totalLag([...all, ...omitted])
    }),
    max_lag_consumer: group.at('consumer', worst.consumer_id).related,
    max_lag_partition: cluster.at('topic', worst.topic_name).at('partition', worst.partition_id).related
  })
}
