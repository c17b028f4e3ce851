import type { Metrics } from '@gregor/base'
import { groupCoordinatorMetrics } from '../metrics.ts'
import type { CoordinatorRuntime } from '../runtime/runtime.ts'
import { GroupStateName } from './classic/classic-group.ts'
import { ConsumerStateName } from './consumer/consumer-group.ts'
import type { GroupOutput } from './events.ts'
import { GroupCore } from './group-core.ts'
import { groupIds, groupStateOf, groupTypeOf } from './groups.ts'
import type { GroupInput } from './inputs.ts'
import type { GroupRecord } from './records.ts'
import { ShareStateName } from './share/share-group.ts'
import { StreamsStateName } from './streams/streams-group.ts'

export type GroupRuntime = CoordinatorRuntime<GroupRecord, GroupInput, GroupOutput>

/** This iterates over every group in the loaded partitions, so call it only when metrics are scraped. */
function countGroups(runtime: GroupRuntime) {
  const byType = {
    classic: new Map<string, number>(),
    consumer: new Map<string, number>(),
    share: new Map<string, number>(),
    streams: new Map<string, number>()
  }
  const totals = { groups: 0, members: 0, offsets: 0 }
  for (const shard of runtime.shards()) {
    if (shard.state !== 'active' || !(shard.core instanceof GroupCore)) continue
    const { state } = shard.core
    for (const groupId of groupIds(state)) {
      const name = groupStateOf(state, groupId)
      const counts = byType[groupTypeOf(state, groupId)]
      counts.set(name, (counts.get(name) ?? 0) + 1)
      totals.groups++
    }
    for (const { members } of state.classicGroups.values()) totals.members += members.size
    for (const { members } of [...state.consumerGroups, ...state.shareGroups, ...state.streamsGroups])
      totals.members += members.size
    totals.offsets += state.offsets.count()
  }
  return { ...byType, ...totals }
}

export function measureGroups(metrics: Metrics, runtime: GroupRuntime): void {
  const table = groupCoordinatorMetrics
  const byState = [
    [GroupStateName.empty, metrics.gauge(table.groupsEmpty)],
    [GroupStateName.preparingRebalance, metrics.gauge(table.groupsPreparingRebalance)],
    [GroupStateName.completingRebalance, metrics.gauge(table.groupsCompletingRebalance)],
    [GroupStateName.stable, metrics.gauge(table.groupsStable)]
  ] as const
  const consumerGroupsByState = Object.values(ConsumerStateName).map(
    (state) => [state, metrics.gauge(table.consumerGroups, { state: state.toLowerCase() })] as const
  )
  const shareGroupsByState = Object.values(ShareStateName).map(
    (state) => [state, metrics.gauge(table.shareGroups, { state: state.toLowerCase() })] as const
  )
  const streamsGroupsByState = Object.values(StreamsStateName).map((state) => {
    const label = state === StreamsStateName.notReady ? 'not_ready' : state.toLowerCase()
    return [state, metrics.gauge(table.streamsGroups, { state: label })] as const
  })
  const groups = metrics.gauge(table.groups)
  const members = metrics.gauge(table.members)
  const offsets = metrics.gauge(table.offsets)
  const loading = metrics.gauge(table.partitions, { state: 'loading' })
  const active = metrics.gauge(table.partitions, { state: 'active' })
  metrics.onScrape(() => {
    const counts = countGroups(runtime)
    for (const [state, gauge] of byState) gauge.set(counts.classic.get(state) ?? 0)
    for (const [state, gauge] of consumerGroupsByState) gauge.set(counts.consumer.get(state) ?? 0)
    for (const [state, gauge] of shareGroupsByState) gauge.set(counts.share.get(state) ?? 0)
    for (const [state, gauge] of streamsGroupsByState) gauge.set(counts.streams.get(state) ?? 0)
    groups.set(counts.groups)
    members.set(counts.members)
    offsets.set(counts.offsets)
    loading.set([...runtime.loadingPartitions()].length)
    active.set([...runtime.activePartitions()].length)
  })
}
