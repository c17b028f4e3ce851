import { type TopicId, within } from '@gregor/base'
import { partitionText, type TopicPartition } from '@gregor/client'
import { CUTS_LEVEL, gregorVersion, isReadOnly, levelsOf, storedCutOf } from '@gregor/metadata'
import type { CommandContext } from '../commands/context.ts'
import { type NamedMirror, namedMirrors, partitionsOf, type Reports } from '../commands/mirrors.ts'
import { type PartitionProducer, producersOf } from '../commands/writers.ts'
import type { PartitionReport } from '../reports.ts'
import { type CutLog, findCut, firstCommitBeyond, type IsRead } from './core/find-cut.ts'
import type { Part } from './core/parts.ts'
import { type Scan, scanLogs } from './scan-logs.ts'

/** How far the logs are read back, in turn, until that is enough. Kafka's longest transaction takes 15 minutes. */
const LOOK_BACK_MS = [3000, 60_000, 960_000]
const PRODUCERS_TIMEOUT_MS = 2000
/** A partition without transactions that is further behind than this does not hold back the others. */
const LAG_MS_MAX = 60_000

/** A partition of the link. */
export interface Place extends TopicPartition {
  readonly topicId: TopicId
  readonly isSelected: boolean
  /** Undefined if the topic is writable, or if the partition has no leader. */
  readonly report: PartitionReport | undefined
  /** The end of the copied records that can be read. */
  readonly to: number
  readonly cut:
    | {
        readonly end: number
        readonly floor: number
        readonly isExact: boolean
        readonly atMs: number
        readonly isTakeover?: true
      }
    | undefined
  /** The partition has everything that the source had by this time. */
  readonly completeMs: number | undefined
}

export type SearchedLog = Place & Scan & CutLog

export interface Search {
  readonly logs: readonly SearchedLog[]
  /** For each log, the offset of the first commit marker that is not part of the cut, or Infinity. */
  readonly ends: readonly number[]
  readonly isExact: boolean
  /** The partitions that may hold, or lack, parts of transactions without the search having seen it. */
  readonly unknown: readonly string[]
  /** The logs without a cut whose transactions may have written to a partition that has never caught up. */
  readonly unbounded: readonly number[]
}

/** Finds the consistent cut of all the link's topics, whether or not they fail over now. */
export async function searchCut(
  context: CommandContext,
  link: string,
  selected: readonly NamedMirror[],
  reports: Reports
): Promise<Search> {
  // An earlier release does not report whether a partition has transactions.
  const isMixed = oldBrokers(context).length > 0
  const hasTransactions = ({ cut, report }: Place): boolean =>
    isMixed || cut !== undefined || report?.hasTransactions === true || report?.openTransactions.length !== 0
  const all = withTakeoverCuts(context, placesOf(context, link, selected, reports), hasTransactions)
  const mirrored = all.filter(({ topicId }) => isReadOnly(context.image.mirrors.get(topicId)))
  const searched = mirrored.filter((place) => place.report !== undefined && hasTransactions(place))
  if (!searched.some(({ isSelected }) => isSelected))
    return { logs: [], ends: [], isExact: true, unknown: [], unbounded: [] }
  const isExact = searched.every(({ cut }) => cut?.isExact === true)
  // A topic that has failed over shows which transactions the others must lose too.
  const places = isExact ? searched : [...searched, ...all.filter((place) => !mirrored.includes(place))]
  const newestMs = mirrored.reduce((newest, { completeMs = -Infinity }) => Math.max(newest, completeMs), -Infinity)
  const behind = mirrored.filter(
    (place) => place.completeMs === undefined || (!hasTransactions(place) && newestMs - place.completeMs > LAG_MS_MAX)
  )
  const pace = mirrored.filter((place) => !behind.includes(place)).sort((a, b) => a.completeMs! - b.completeMs!)
  // Without a stored cut, a marker proves that its transaction is here only if all other partitions were complete then.
  const horizonOf = (place: Place): number => pace.find((other) => other !== place)?.completeMs ?? Infinity
  const startMs = (pace[0]?.completeMs ?? context.clock.wallMs()) - LOOK_BACK_MS[0]!
  const producers = (await within(context.scheduler, PRODUCERS_TIMEOUT_MS, producersOf(context.local, searched))) ?? []
  const read = async (sinceOf: (place: Place, index: number) => number): Promise<SearchedLog[]> => {
    const stretches = places.map((place, index) => ({
      ...place,
      from: Math.min(place.to, place.cut?.floor ?? Infinity),
      sinceMs: Math.min(sinceOf(place, index), place.cut === undefined ? startMs : Infinity)
    }))
    return (await scanLogs(context, stretches)).map((scan, index) =>
      logOf(places[index]!, scan, producers, horizonOf(places[index]!))
    )
  }
  let logs = await read(() => Infinity)
  let found = assess(logs, isExact, Infinity, producers)
  for (const lookBackMs of LOOK_BACK_MS) {
    if (found.lacking.size === 0 || logs.some(isCutShort)) break
    const { lacking } = found
    const sinceMs = (found.firstMs < Infinity ? found.firstMs : startMs) - lookBackMs
    const wider = await read((_, index) =>
      lacking.has(index) || logs[index]!.from < (places[index]!.cut?.floor ?? 0) ? sinceMs : Infinity
    )
    if (wider.some(isCutShort)) break
    logs = wider
    found = assess(logs, isExact, logs.every(({ from }) => from === 0) ? -Infinity : sinceMs, producers)
  }
  const isUncut = logs.some(
    ({ cut, report, parts }) =>
      (cut === undefined || (cut.isTakeover === true && !isExact)) && report !== undefined && parts.length > 0
  )
  const unknown = [
    ...(isUncut && mirrored.length > 1 ? behind : []),
    ...mirrored.filter(({ report }) => report === undefined),
    ...(isExact ? [] : logs.filter((log, index) => isCutShort(log) || (found.isOpenEnded && found.lacking.has(index))))
  ]
  const uncopied = behind.filter(({ completeMs }) => completeMs === undefined).map(partitionText)
  const unbounded = logs.flatMap((log, index) => {
    const isUnchecked = log.isSelected && log.cut === undefined && log.report?.hasTransactions === true
    return isUnchecked && uncopied.some((name) => name !== partitionText(log)) ? index : []
  })
  return { logs, ends: found.ends, isExact, unknown: [...new Set(unknown.map(partitionText))], unbounded }
}

/** Returns the brokers that would not truncate their logs at a failover. */
export const oldBrokers = ({ image }: CommandContext): number[] =>
  [...image.brokers.values()].flatMap(({ id, features }) =>
    levelsOf(features, gregorVersion).maxLevel < CUTS_LEVEL ? id : []
  )

const isCutShort = ({ reached, to }: SearchedLog): boolean => reached < to

function placesOf(context: CommandContext, link: string, selected: readonly NamedMirror[], reports: Reports): Place[] {
  const nowMs = context.clock.wallMs()
  const ids = new Set(selected.map(({ topicId }) => topicId))
  const mirrors = namedMirrors(context, link).filter(({ state }) => state !== 'promoted')
  // The others have long since passed the end of a stopped mirror, and keep the transactions that it shares with them.
  const isRunning = ({ state, previousState }: NamedMirror) =>
    (state === 'closing' ? previousState : state) !== 'stopped'
  const hasRunning = namedMirrors(context, link).some(isRunning)
  return (hasRunning ? mirrors.filter(isRunning) : mirrors).flatMap((mirror) => {
    const { topicId } = mirror
    const stored = isReadOnly(mirror) ? storedCutOf(context.image, link, topicId) : undefined
    const partitions = partitionsOf(context, [mirror]).map((place) => ({
      ...place,
      report: reports.get(partitionText(place))
    }))
    const isReached = partitions.every(
      ({ partition, report }) => (report?.endOffset ?? Infinity) >= (stored?.ends[partition] ?? 0)
    )
    return partitions.map(({ topic, partition, report }) => {
      const end = stored?.ends[partition] ?? 0
      const floor = stored?.floors === undefined ? end : Math.min(end, stored.floors[partition] ?? 0)
      return {
        topic,
        topicId,
        partition,
        report,
        isSelected: ids.has(topicId),
        to: report?.committedOffset ?? mirror.promotionPoints?.[partition]?.offset ?? 0,
        cut: stored !== undefined && isReached ? { end, floor, isExact: stored.isExact, atMs: stored.atMs } : undefined,
        completeMs: report?.recoveryPointMs === undefined ? undefined : nowMs - report.recoveryPointMs
      }
    })
  })
}

/**
 * Just after `reverse`, some partitions may still have this cluster's own last transactions, while others already have
 * the other cluster's. If one has not caught up yet, the points at which that cluster took over serve as the cut.
 */
export function withTakeoverCuts(
  { image }: CommandContext,
  places: readonly Place[],
  hasTransactions: (place: Place) => boolean
): readonly Place[] {
  const takeoverOf = (place: Place) => {
    const { takeoverPoints, takeoverAtMs: atMs } = image.mirrors.get(place.topicId)!
    if (takeoverPoints === undefined || atMs === undefined || place.cut !== undefined) return undefined
    const end = takeoverPoints[place.partition]?.offset ?? 0
    const isReached = place.report !== undefined && place.report.endOffset >= end
    return isReached && hasTransactions(place) ? { end, floor: end, atMs, isTakeover: true as const } : undefined
  }
  if (!places.some((place) => place.completeMs === undefined && takeoverOf(place) !== undefined)) return places
  // A later cut of another topic may include transactions that these partitions lose.
  const isExact = places.every(({ cut }) => cut === undefined)
  return places.map((place) => {
    const cut = takeoverOf(place)
    return cut === undefined ? place : { ...place, cut: { ...cut, isExact } }
  })
}

function logOf(place: Place, scan: Scan, producers: readonly PartitionProducer[], horizonMs: number): SearchedLog {
  const { topic, partition, report, cut } = place
  const seen = new Set(scan.parts.filter(({ marker }) => marker === undefined).map(({ producerId }) => producerId))
  const older = (report?.openTransactions ?? [])
    .filter(({ producerId, firstOffset }) => firstOffset < scan.from && !seen.has(Number(producerId)))
    .map(({ producerId: id, producerEpoch: epoch, firstOffset }): Part => {
      const producerId = Number(id)
      const state = producers.find(
        (one) => one.producerId === producerId && one.partition === partition && one.topic === topic
      )
      const times = { stampedMs: state?.lastTimestamp ?? -Infinity, afterMs: -Infinity, previousMs: -Infinity }
      return { producerId, data: { epoch, firstOffset }, isWhole: true, records: 0, ...times }
    })
  const late = scan.parts.find(({ marker }) => report !== undefined && (marker?.atMs ?? -Infinity) > horizonMs)
  const end = cut?.end ?? late?.marker!.offset ?? place.to
  return { ...place, ...scan, parts: [...scan.parts, ...older], end, floor: cut?.floor ?? scan.from }
}

/** Finds the cut in what has been read. `lacking` are the logs that should be read further back. */
function assess(
  logs: readonly SearchedLog[],
  isExact: boolean,
  sinceMs: number,
  producers: readonly PartitionProducer[]
) {
  // A transaction may be open for minutes. The producer's states then show that it has written no marker since.
  const isRead: IsRead = (id, fromMs) => {
    if (fromMs >= sinceMs) return true
    const states = producers.filter(({ producerId }) => producerId === id)
    const isEarlier = states.every((one) => one.currentTxnStartOffset >= 0 || one.lastTimestamp < fromMs)
    return states.length > 0 && isEarlier && !hasMarkers(logs, id)
  }
  const { ends, isOpenEnded } = isExact
    ? { ends: logs.map(firstCommitBeyond), isOpenEnded: false }
    : findCut(logs, isRead)
  const lacking = new Set<number>()
  let firstMs = Infinity
  for (const [index, { parts, from }] of logs.entries()) {
    const dropped = parts.filter(({ marker }) => marker !== undefined && marker.offset >= ends[index]!)
    firstMs = Math.min(firstMs, dropped[0]?.marker!.atMs ?? Infinity)
    if (from > 0 && (isOpenEnded || dropped.some(({ isWhole }) => !isWhole))) lacking.add(index)
  }
  // The logs must be read back to the same time, because the matching compares them.
  const isUnaligned = sinceMs === Infinity && logs.some(({ parts }) => parts.length > 0)
  if (!isExact && (lacking.size > 0 || isUnaligned)) for (const index of logs.keys()) lacking.add(index)
  return { ends, lacking, firstMs, isOpenEnded }
}

const hasMarkers = (logs: readonly SearchedLog[], id: number): boolean =>
  logs.some(({ parts }) => parts.some(({ producerId, marker }) => producerId === id && marker !== undefined))
