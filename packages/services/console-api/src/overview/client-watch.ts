import { isRedriveGroup } from '@gregor/admin/queues'
import { roughly } from '@gregor/base/format'
import type { Caller, HttpNode, Part } from '@gregor/http'
import { historyAt } from '../groups/history.ts'
import { scheduledIn } from '../groups/lag-total.ts'
import { type GroupLag, groupLags } from '../groups/lags.ts'
import { openTransactions } from '../transactions/open.ts'
import { Recent } from '../vitals/recent.ts'
import { checkGroups, groupsBehind, LagTrend, NAMED_GROUPS_MAX } from './check-groups.ts'
import { checkTransactions } from './check-transactions.ts'
import { unknown, type Verdict } from './conditions.ts'

const GROUPS_FRESH_MS = 5000
/** All partitions are asked for their producers. */
const TRANSACTIONS_FRESH_MS = 15_000
const WATCHES_MAX = 50

/** The groups and transactions that one caller may see. They take many requests, so its tabs share the result. */
class ClientWatch {
  readonly #node: HttpNode
  readonly #caller: Caller
  readonly #trend = new LagTrend()
  readonly #groups: Recent<Verdict>
  readonly #transactions: Recent<Verdict>

  constructor(node: HttpNode, caller: Caller) {
    this.#node = node
    this.#caller = caller
    this.#groups = new Recent(node, GROUPS_FRESH_MS, () => this.#checkGroups())
    this.#transactions = new Recent(node, TRANSACTIONS_FRESH_MS, async () => {
      const { transactions, missing } = await openTransactions({ node, caller })
      return checkTransactions(transactions, missing)
    })
  }

  async verdicts(): Promise<Verdict[]> {
    const [groups, transactions] = await Promise.all([this.#groups.get(), this.#transactions.get()])
    return [
      groups.value ?? unknown('Groups', groups.failure),
      transactions.value ?? unknown('Transactions', transactions.failure)
    ]
  }

  async #checkGroups(): Promise<Verdict> {
    const session = this.#caller.openSession()
    const { groups: all, missing } = await groupLags({ node: this.#node, caller: this.#caller, session }).finally(
      session.close
    )
    // Such a group only marks which dead letters were sent again. No worker is meant to read for it.
    const groups = all.filter(({ id, type }) => type !== 'share' || !isRedriveGroup(id))
    const nowMs = this.#node.clock.wallMs()
    const watched = this.#trend.add(groups.map(withoutScheduled), nowMs)
    const named = new Set(
      groupsBehind(watched)
        .slice(0, NAMED_GROUPS_MAX)
        .map(({ id }) => id)
    )
    const losses = await Promise.all(
      groups.map(async (group) => (named.has(group.id) ? this.#lastLoss(group, nowMs) : undefined))
    )
    return checkGroups(
      watched.map((group, index) => ({ ...group, lastLoss: losses[index] })),
      missing,
      nowMs
    )
  }

  /** Only a loss from about the time at which the group fell behind can explain it. */
  async #lastLoss({ id, coordinator, lagSeconds }: GroupLag, nowMs: number): Promise<string | undefined> {
    const history = await historyAt(this.#caller, coordinator, id)
    const loss = history?.events.findLast(({ what }) => what === 'left')
    if (loss === undefined || nowMs - loss.atMs > (lagSeconds! + 60) * 1000) return undefined
    const cause = loss.detail.startsWith('left') ? '' : ` (${loss.detail})`
    return `A member left ${roughly(Math.max(0, nowMs - loss.atMs))} ago${cause}.`
  }
}

/** Records that wait for their time are no backlog, however many more of them are written. */
const withoutScheduled = (group: GroupLag): GroupLag => ({
  ...group,
  lag: group.lag === null ? null : Math.max(0, group.lag - scheduledIn(group.partitions))
})

const watches: Part<Map<string, ClientWatch>> = { open: () => new Map() }

export function checkClients(node: HttpNode, caller: Caller): Promise<Verdict[]> {
  const byCaller = node.part(watches)
  const key = `${caller.address} ${caller.principal}`
  const watch = byCaller.get(key) ?? new ClientWatch(node, caller)
  // The map is in the order of use.
  byCaller.delete(key)
  byCaller.set(key, watch)
  if (byCaller.size > WATCHES_MAX) byCaller.delete(byCaller.keys().next().value!)
  return watch.verdicts()
}
