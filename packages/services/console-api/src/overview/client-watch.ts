import type { Session } from '@gregor/admin'
import { type GroupFacts, groupsBehind, type InternalFacts, isLate, NAMED_GROUPS_MAX } from '@gregor/admin/health'
import { LruMap } from '@gregor/base'
import { roughly } from '@gregor/base/format'
import type { Caller, HttpNode, Part } from '@gregor/http'
import { isRedriveGroup } from '@gregor/protocol'
import { historyOf } from '../groups/history.ts'
import { groupFacts } from '../groups/facts.ts'
import type { GroupPartitionLag } from '../groups/lag-total.ts'
import { groupLags } from '../groups/lags.ts'
import { openTransactions } from '../transactions/open.ts'
import { CachedValue } from '../vitals/cached-value.ts'

const GROUPS_FRESH_MS = 5000
/** Results are cached for this long, because listing the transactions requires querying every partition. */
const TRANSACTIONS_FRESH_MS = 7000
const WATCHES_MAX = 50
/** This period is longer than the usual interval between two offset commits. */
const TREND_MS = 120_000
/** A group is not catching up if its worst partition has not advanced for this long, even if the others have. */
const STUCK_MS = 60_000

type Sampled = Omit<GroupFacts, 'growth'> & { readonly worstPosition?: string | undefined }

/** Tracks the lag of slow groups over time, to determine whether they are falling further behind or catching up. */
export class LagTrend {
  #samples: { readonly atMs: number; readonly groups: ReadonlyMap<string, Sampled> }[] = []

  add<Group extends Sampled>(groups: readonly Group[], nowMs: number): (Group & GroupFacts)[] {
    const late = new Map(groups.filter(isLate).map((group) => [group.id, group]))
    this.#samples = [...this.#samples.filter(({ atMs }) => nowMs - atMs <= TREND_MS), { atMs: nowMs, groups: late }]
    return groups.map((group) => {
      const { atMs = nowMs, groups: sampled } = this.#samples.find((sample) => sample.groups.has(group.id)) ?? {}
      const before = sampled?.get(group.id) ?? group
      const growth = (group.lag ?? 0) - (before.lag ?? 0)
      const isStuck = nowMs - atMs >= STUCK_MS && before.worstPosition === group.worstPosition
      return { ...group, growth: isStuck ? Math.max(0, growth) : growth }
    })
  }
}

function beyondEndIn(partitions: readonly GroupPartitionLag[]): GroupFacts['beyondEnd'] {
  for (const { topic, partition, committedOffset, endOffset } of partitions)
    if (endOffset !== null && committedOffset !== null && committedOffset > endOffset)
      return { topic, partition, committedOffset, endOffset }
  return undefined
}

async function readGroups(node: HttpNode, caller: Caller, session: Session, trend: LagTrend) {
  const { groups, missing } = await groupLags({ node, caller, session })
  const nowMs = node.clock.wallMs()
  const current = groups
    // A redrive group has no workers. It only tracks which dead letters have been resent.
    .filter(({ id, type }) => type !== 'share' || !isRedriveGroup(id))
    .map((group) => ({ ...groupFacts(group), beyondEnd: beyondEndIn(group.partitions) }))
  const items = trend.add(current, nowMs)
  const explain = async (group: (typeof items)[number]): Promise<void> => {
    const loss = (await historyOf(session, group.id))?.events.findLast(({ what }) => what === 'left')
    // If a member left long before the group fell behind, its departure cannot be the cause of the lag.
    if (loss === undefined || nowMs - loss.atMs > (group.lagSeconds! + 60) * 1000) return
    const cause = loss.detail.startsWith('left') ? '' : ` (${loss.detail})`
    Object.assign(group, { lastLoss: `a member left ${roughly(Math.max(0, nowMs - loss.atMs))} ago${cause}` })
  }
  await Promise.all(groupsBehind(items).slice(0, NAMED_GROUPS_MAX).map(explain))
  return { items, missing }
}

function watchOf(node: HttpNode, caller: Caller) {
  const trend = new LagTrend()
  return {
    groups: new CachedValue(node, GROUPS_FRESH_MS, () => {
      const session = caller.openSession()
      return readGroups(node, caller, session, trend).finally(session.close)
    }),
    transactions: new CachedValue(node, TRANSACTIONS_FRESH_MS, async () => {
      const { transactions: items, missing } = await openTransactions({ node, caller })
      return { items, missing }
    })
  }
}

const watches: Part<LruMap<ReturnType<typeof watchOf>>> = { open: () => new LruMap(WATCHES_MAX) }

/** Caches the groups and transactions that each caller is allowed to see, because reading them takes many requests. */
export async function clientFacts(node: HttpNode, caller: Caller): Promise<Omit<InternalFacts, 'vitals'>> {
  const byCaller = node.part(watches)
  const key = `${caller.address} ${caller.principal}`
  const watch = byCaller.get(key) ?? watchOf(node, caller)
  byCaller.set(key, watch)
  const [groups, transactions] = await Promise.all([watch.groups.get(), watch.transactions.get()])
  return { groups, transactions }
}
