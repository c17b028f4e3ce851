import { groupBy, type TopicId } from '@gregor/base'
import { partitionText } from '@gregor/client'
import { ConfigResourceType } from '@gregor/config'
import type { Link, LinkProblem, PromotionPoint } from '@gregor/metadata'
import { type CommandContext, problemOf } from '../commands/context.ts'
import { type NamedMirror, partitionsOf, type Reports } from '../commands/mirrors.ts'
import type { LinkResults } from '../commands/types.ts'
import { unfinishedAt } from './core/find-cut.ts'
import type { Part } from './core/parts.ts'
import type { Placed } from './core/transactions.ts'
import { oldBrokers, type Search, searchCut, type SearchedLog } from './search.ts'

/** The end of a partition that a failover removes. */
export interface Removal {
  readonly topic: string
  readonly topicId: TopicId
  readonly partition: number
  readonly point: PromotionPoint
  /** The range that has the records to save. It starts before the point if a removed marker has committed records there. */
  readonly from: number
  readonly to: number
  /** An upper bound if the range was not read to its end. */
  readonly records: number
  /** Whatever the source committed before this time stays. */
  readonly lostFromMs: number
  /** For how long the source had been writing the removed records. */
  readonly spanMs: number
}

export interface Plan extends Pick<LinkResults['failover'], 'cut' | 'transactions' | 'unproven'> {
  readonly removals: readonly Removal[]
  readonly warnings: readonly LinkProblem[]
}

/** Decides where the partitions end. The result depends only on what is stored, once the mirrors are closing. */
export async function planFailover(
  context: CommandContext,
  link: Link,
  mirrors: readonly NamedMirror[],
  { reports, allowsTorn }: { readonly reports: Reports; readonly allowsTorn: boolean }
): Promise<Plan> {
  const search = await searchCut(context, link.name, mirrors, reports)
  const { logs } = search
  const old = oldBrokers(context)
  const cuts = !allowsTorn && old.length === 0
  const ends = logs.map((log, index) =>
    cuts && log.isSelected ? Math.min(search.ends[index]!, unreadFrom(log)) : Infinity
  )
  const cutLogs = logs.map((log, index) => ({ ...log, offset: ends[index]! })).filter(({ offset }) => offset < Infinity)
  const { transactions, unproven } = listUnfinished(search, ends)
  const searched = new Set(logs.map(partitionText))
  const others = partitionsOf(context, mirrors)
    .map(partitionText)
    .filter((name) => !searched.has(name))
    .flatMap((name) =>
      reports.get(name)!.openTransactions.map(({ producerId, producerEpoch }) => ({
        producerId,
        producerEpoch,
        abortedIn: [name],
        committedIn: []
      }))
    )
  const namesWhere = (test: (log: (typeof cutLogs)[number]) => boolean): string[] =>
    cutLogs.filter(test).map(partitionText)
  const offsetsMs = context.clock.wallMs() - (context.state.report(link.name).offsetsAgeMs ?? Infinity)
  const isTorn = unproven.length > 0 || transactions.some(({ committedIn }) => committedIn.length > 0)
  const warnings = [
    ...problemOf(
      isTorn && !allowsTorn ? old.map(String) : [],
      'too-old-to-cut',
      'the failover cannot end at a consistent cut, because these brokers run an earlier release',
      'Check the transactions that are listed.'
    ),
    ...problemOf(
      search.unknown,
      'transactions-not-searched',
      'transactions that also wrote to these partitions may be incomplete, because the partitions are far behind or could not be read far enough',
      'Check the last transactions of the producers that write to them.'
    ),
    ...problemOf(
      namesWhere(({ cut, offset, parts }) =>
        cut === undefined
          ? (firstAt(parts, offset)?.marker!.atMs ?? Infinity) < offsetsMs
          : link.groups.length > 0 && offset < cut.floor
      ),
      'offsets-ahead',
      'the cut is earlier than the copied group offsets, so a job that writes to these partitions may skip input',
      'Before you start such a job, reset the offsets of its group to the recovery point, using `gregor groups reset-offsets`.'
    ),
    ...problemOf(
      namesWhere(({ parts, offset }) => removedFrom(parts, offset).some(({ isWhole }) => !isWhole)),
      'not-all-saved',
      'the failover aborts committed transactions whose first records in these partitions may be too far back to be saved',
      'Those records stay in the partitions, where a consumer with isolation.level=read_uncommitted finds them.'
    )
  ]
  return {
    cut: !cuts ? 'none' : search.isExact ? 'exact' : 'inferred',
    removals: cutLogs.map((log) => removalOf(context, log)),
    transactions: [...transactions, ...others],
    unproven,
    warnings
  }
}

/** Batches that could not be read may contain commit markers. */
function unreadFrom({ reached, to, cut, report }: SearchedLog): number {
  const offset = Math.max(reached, cut?.end ?? 0)
  const isUnread = reached < to ? cut !== undefined : report!.state === 'closing'
  return isUnread && offset < (report!.gapOffset ?? report!.endOffset) ? offset : Infinity
}

const removedFrom = (parts: readonly Part[], offset: number): Part[] =>
  parts.filter(({ marker }) => marker !== undefined && marker.offset >= offset)
const firstAt = (parts: readonly Part[], offset: number): Part | undefined => removedFrom(parts, offset)[0]

function removalOf({ image, clock }: CommandContext, log: SearchedLog & { readonly offset: number }): Removal {
  const { topic, topicId, partition, offset, to, reached, cut, report, completeMs } = log
  const removed = removedFrom(log.parts, offset)
  const marker = removed[0]?.marker
  const undone = removed.flatMap(({ producerId, data }) =>
    data !== undefined && data.firstOffset < offset
      ? { producerId, producerEpoch: data.epoch, firstOffset: data.firstOffset }
      : []
  )
  const records = removed.reduce(
    (sum, part) => sum + part.records,
    log.plainRecords - (marker?.plainRecords ?? log.plainRecords)
  )
  const cutMs = cut !== undefined && offset >= cut.end ? cut.atMs : -Infinity
  const markerMs = marker?.atMs ?? cut?.atMs ?? completeMs ?? image.mirrors.get(topicId)!.sinceMs
  // A commit is acknowledged before its markers are written, but after its last batch.
  const writtenMs = removed.reduce((least, { stampedMs, afterMs }) => {
    const knownMs = Math.max(stampedMs, afterMs)
    return knownMs > 0 ? Math.min(least, knownMs) : least
  }, markerMs)
  const isTiered = image.configOverrides(ConfigResourceType.topic, topic).get('remote.storage.enable') === 'true'
  return {
    topic,
    topicId,
    partition,
    point: {
      offset,
      sourceEpoch: marker?.leaderEpoch ?? report!.sourceEpoch,
      removed: { endOffset: report!.endOffset, undone: isTiered ? undone : undefined }
    },
    from: undone.reduce((least, { firstOffset }) => Math.min(least, firstOffset), offset),
    to: Math.min(to, report!.gapOffset ?? Infinity),
    records: records + Math.max(0, to - Math.max(reached, offset)),
    lostFromMs: Math.min(clock.wallMs(), Math.max(cutMs, writtenMs)),
    spanMs: Math.min(clock.wallMs(), log.newestMs) - Math.max(markerMs, cutMs)
  }
}

/** Lists the transactions of the selected topics that end up aborted, torn, or possibly torn. */
function listUnfinished(
  { logs, isExact, unbounded }: Search,
  ends: readonly number[]
): Pick<Plan, 'transactions' | 'unproven'> {
  const ids = new Set(logs.flatMap(({ isSelected, parts }) => (isSelected ? parts.map((one) => one.producerId) : [])))
  // A transaction with a marker below an exact cut is finished everywhere.
  const relevant = logs.map(({ parts, end }) => ({
    parts: parts.filter(({ producerId, marker }) => ids.has(producerId) && !(isExact && (marker?.offset ?? end) < end))
  }))
  const { transactions, doubtful } = unfinishedAt(relevant, ends)
  const isSelected = ({ log }: Placed): boolean => logs[log]!.isSelected
  const namesOf = (parts: readonly Placed[]): string[] =>
    [...new Set(parts.map(({ log }) => partitionText(logs[log]!)))].sort()
  const concerned = transactions.filter(({ aborted, committed }) => [...aborted, ...committed].some(isSelected))
  const isLost = (part: Placed): boolean => isSelected(part) || logs[part.log]!.report === undefined
  const doubts = [
    ...unbounded.map((log) => ({ log, offset: logs[log]!.report!.startOffset ?? 0 })),
    ...doubtful.map(({ log, marker }) => ({ log, offset: marker!.offset })),
    // The part of a mirror that is still being copied may yet be committed.
    ...concerned.flatMap(({ aborted }) =>
      aborted.filter((part) => !isLost(part)).map(({ log, data }) => ({ log, offset: data!.firstOffset }))
    ),
    // Beyond the cut, the other parts of a transaction may be missing altogether.
    ...relevant.flatMap(({ parts }, log) => {
      const offset = firstAt(parts, logs[log]!.end)?.marker!.offset ?? Infinity
      return offset < ends[log]! ? { log, offset } : []
    })
  ]
  return {
    transactions: concerned
      .filter(({ aborted }) => aborted.some(isLost))
      .map(({ aborted, committed }) => ({
        producerId: String(aborted[0]!.producerId),
        producerEpoch: aborted[0]!.data?.epoch ?? aborted[0]!.marker!.epoch,
        abortedIn: namesOf(aborted.filter(isLost)),
        committedIn: namesOf(committed)
      })),
    unproven: Array.from(
      groupBy(doubts, ({ log }) => log),
      ([log, same]) => {
        const { topic, partition } = logs[log]!
        return { topic, partition, offset: same.reduce((least, { offset }) => Math.min(least, offset), Infinity) }
      }
    )
  }
}
