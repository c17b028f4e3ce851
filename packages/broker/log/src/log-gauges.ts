import { entryOf, type Gauge, type Metrics } from '@gregor/base'
import type { LogDir } from './dirs/log-dir.ts'
import type { LogDirWatch } from './files/log-dir-watch.ts'
import type { LogServices } from './log-state.ts'
import { logMetrics } from './metrics.ts'
import type { FilePartitionLog } from './partition-log.ts'
import type { LogIdentity } from './types.ts'

/** Updates the gauges of all logs before each scrape, so that appends do not have to update them. */
export function registerGauges(
  metrics: Metrics,
  services: LogServices,
  {
    dirs,
    watch,
    rejected,
    seriesMax
  }: {
    /** The online log dirs. A dir is removed from the list when it fails. */
    readonly dirs: readonly LogDir[]
    readonly watch: LogDirWatch
    /** The logs that could not be opened. */
    readonly rejected: ReadonlySet<string>
    /** The maximum number of logs that get their own time series. The logs that were opened first take precedence. */
    readonly seriesMax: number
  }
): void {
  const openFiles = metrics.gauge(logMetrics.openFiles)
  const cacheBytes = metrics.gauge(logMetrics.cacheBytes)
  const unwrittenBytes = metrics.gauge(logMetrics.unwrittenBytes)
  const offlineDirs = metrics.gauge(logMetrics.offlineDirs)
  const bound = new WeakMap<FilePartitionLog, LogSeries>()
  const leftOut = metrics.gauge(logMetrics.leftOut)
  const paths = dirs.map(({ path }) => path)
  const failedLogs = metrics.gauge(logMetrics.failedLogs)
  const withMissingRecords = metrics.gauge(logMetrics.logsWithMissingRecords)
  const withInvalid = metrics.gauge(logMetrics.logsWithInvalidBatches)
  const withUnverifiable = metrics.gauge(logMetrics.logsWithUnverifiableBatches)
  const strayLogs = metrics.gauge(logMetrics.strayLogs)
  const dirtiest = metrics.gauge(logMetrics.cleanerDirtiest)
  const cleanerIdle = metrics.gauge(logMetrics.cleanerIdle)
  metrics.onScrape(() => {
    const present = dirs.flatMap(({ logs }) => logs)
    openFiles.set(services.files.openFiles)
    cacheBytes.set(services.cacheBudget.memoryBytes)
    unwrittenBytes.set(dirs.reduce((bytes, { diskSpace }) => bytes + diskSpace.unwrittenBytes, 0))
    offlineDirs.set(watch.failures.length)
    failedLogs.set(present.filter((log) => log.failure !== undefined).length + rejected.size)
    withMissingRecords.set(present.filter((log) => log.failure === undefined && log.hasMissingRecords).length)
    withInvalid.set(present.filter((log) => log.hasSuspects('invalid')).length)
    withUnverifiable.set(present.filter((log) => log.hasSuspects('unverifiable')).length)
    strayLogs.set(dirs.reduce((count, { strays }) => count + strays.all.length, 0))
    const dirtyRatio = present.reduce((most, { compaction }) => Math.max(most, compaction?.dirtyRatio ?? 0), 0)
    dirtiest.set(Math.floor(100 * dirtyRatio))
    cleanerIdle.set(dirs.reduce((longest, { maintenance }) => Math.max(longest, maintenance.cleaner.idleMs), 0))
    for (const { path, diskSpace, logs } of dirs) {
      const uncompacted = logs.filter(({ compaction }) => compaction?.failed === true).length
      metrics.gauge(logMetrics.cleanerFailures, { logDirectory: path }).set(uncompacted)
      if (Number.isFinite(diskSpace.freeBytes))
        metrics.gauge(logMetrics.freeBytes, { dir: path }).set(diskSpace.freeBytes)
      metrics.gauge(logMetrics.dirShort, { dir: path }).set(diskSpace.isShort ? 1 : 0)
    }
    for (const dir of paths) {
      const isOffline = watch.failureOf(dir) !== undefined
      metrics.gauge(logMetrics.dirOffline, { logDirectory: dir }).set(isOffline ? 1 : 0)
    }
    for (const log of present.slice(0, seriesMax)) {
      const series = entryOf(bound, log, () => seriesOf(metrics, log))
      show(log, series)
    }
    leftOut.set(Math.max(0, present.length - seriesMax))
  })
}

interface LogSeries {
  readonly size: Gauge
  readonly startOffset: Gauge
  readonly endOffset: Gauge
  readonly segments: Gauge
}

function seriesOf(metrics: Metrics, log: FilePartitionLog): LogSeries {
  const labels = labelsOf(log.identity)
  return {
    size: metrics.gauge(logMetrics.size, labels),
    startOffset: metrics.gauge(logMetrics.startOffset, labels),
    endOffset: metrics.gauge(logMetrics.endOffset, labels),
    segments: metrics.gauge(logMetrics.segments, labels)
  }
}

function show(log: FilePartitionLog, series: LogSeries): void {
  series.size.set(log.sizeBytes)
  series.startOffset.set(log.logStartOffset)
  series.endOffset.set(log.logEndOffset)
  series.segments.set(log.segmentCount)
}

export function dropGauges(metrics: Metrics, log: FilePartitionLog): void {
  for (const metric of [logMetrics.size, logMetrics.startOffset, logMetrics.endOffset, logMetrics.segments]) {
    metrics.remove(metric, labelsOf(log.identity))
  }
}

function labelsOf(identity: LogIdentity): { readonly topic: string; readonly partition: string } {
  return { topic: identity.topic, partition: String(identity.partition) }
}
