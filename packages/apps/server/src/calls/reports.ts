import { describeHistory, describeStarts, STARTS_GROUPS_MAX } from '@gregor/admin/groups'
import { planBalance } from '@gregor/admin/moves'
import { describeTier, type LeaderTier } from '@gregor/admin/tier'
import { describeDeliveries } from '@gregor/admin/why'
import { type Caller, HttpError, permissions } from '@gregor/http'
import { ErrorCode, errorInfo } from '@gregor/protocol'
import { nodeCall } from '@gregor/runtime/calls'
import type { Wiring } from '../http/wiring.ts'
import type { Calls } from './table.ts'

/** The state that coordinators, leaders and the controller keep only in memory. */
export const calls = (wiring: Wiring): Calls => [
  nodeCall({
    ...describeHistory,
    async run({ node, caller }, { group }) {
      const { errorCode, sinceMs, events, members } = await wiring.running().groups.history(group)
      if (errorCode !== ErrorCode.NONE) throw groupError(group, errorCode)
      const visible = events.map(({ topics = [], ...event }) => ({
        ...event,
        // Kafka likewise describes a streams group only to those who may describe all of its topics.
        detail: topics.every((topic) => caller.may(permissions.topic.describe, topic))
          ? event.detail
          : `${event.detail.split(':')[0]} (the cause is hidden without Describe on all topics of the group)`,
        partitions: event.partitions && visibleTo(caller, event.partitions)
      }))
      return { group, sinceMs, events: visible, members, coordinator: node.nodeId }
    }
  }),
  nodeCall({
    ...describeStarts,
    async run({ caller }, { group: first, others = [] }) {
      if (others.length >= STARTS_GROUPS_MAX)
        throw new HttpError(400, `This request names too many groups. The limit is ${STARTS_GROUPS_MAX}.`)
      for (const group of others) caller.require(permissions.group.describe, group)
      const found = [first, ...others].map(async (group) => {
        const { errorCode, starts } = await wiring.running().groups.starts(group)
        return errorCode === ErrorCode.NONE ? [{ group, starts: visibleTo(caller, starts) }] : []
      })
      return { groups: (await Promise.all(found)).flat() }
    }
  }),
  nodeCall({
    ...describeDeliveries,
    run({ node, caller }, { group: groupId, topic: name, partition: only, offset }) {
      const { image } = node.metadata
      const topics = name === undefined ? [...image.topics.values()] : [image.topicByName(name) ?? []].flat()
      const here = { leader: node.nodeId, atMs: node.clock.wallMs() }
      const wanted = topics
        .flatMap(({ partitions }) => partitions)
        .filter((at) => at.partition === (only ?? at.partition))
      const reports = wanted.flatMap(({ topic, topicId, partition }) => {
        const report = wiring.running().shares.report({ groupId, topicId, partition }, offset)
        return report === undefined ? [] : { ...report, topic, ...here }
      })
      return { partitions: visibleTo(caller, reports), missing: [] }
    }
  }),
  nodeCall({
    ...describeTier,
    run({ node, caller }, wanted) {
      const reports = leaderTiers(wiring).filter(
        ({ topic, partition }) => topic === (wanted.topic ?? topic) && partition === (wanted.partition ?? partition)
      )
      const message = wiring.running().tier?.bucketProblem
      const withoutBucket = message === undefined ? [] : [{ broker: node.nodeId, message }]
      return { partitions: visibleTo(caller, reports), withoutBucket, missing: [] }
    }
  }),
  nodeCall({
    ...planBalance,
    async run() {
      const report = await wiring.running().controller.balance()
      if (report === undefined) throw new HttpError(503, 'The active controller has changed. Try again.')
      return report
    }
  })
]

/** Returns a report for each tiered partition that this broker leads. */
export function leaderTiers({ http, running }: Wiring): LeaderTier[] {
  const { nodeId, clock } = http()
  const here = { leader: nodeId, atMs: clock.wallMs() }
  return (running().tier?.reports() ?? []).map((report) => ({ ...report, ...here }))
}

function visibleTo<Place extends { readonly topic: string }>(caller: Caller, places: readonly Place[]): Place[] {
  return places.filter(({ topic }) => caller.may(permissions.topic.describe, topic))
}

function groupError(group: string, errorCode: number): HttpError {
  if (errorCode === ErrorCode.GROUP_ID_NOT_FOUND) return new HttpError(404, `group ${group} does not exist`)
  const { name, message } = errorInfo(errorCode)
  return new HttpError(503, `${name}: ${message}`)
}
