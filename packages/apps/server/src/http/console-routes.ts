import { consoleRoutes, type LocalNode, tierVitals, type Vitals } from '@gregor/console-api'
import { controllerMetrics } from '@gregor/controller'
import type { Route } from '@gregor/http'
import { sessionRoutes } from '@gregor/http/server'
import { logMetrics } from '@gregor/log'
import { isTieredTopic, lacksBucket } from '@gregor/metadata'
import { summarizeCheck } from '@gregor/migrate/io/check-files'
import { replicationMetrics } from '@gregor/replication'
import { tlsMetrics } from '@gregor/tls'
import { leaderTiers } from '../calls/reports.ts'
import { processMetrics } from '../metrics/process-metrics.ts'
import { pageRoutes } from './page-routes.ts'
import type { Wiring } from './wiring.ts'

const STRAY_LOGS_LISTED = 10

export const routes = (wiring: Wiring): readonly Route[] => [
  ...pageRoutes,
  ...sessionRoutes,
  ...consoleRoutes(localNode(wiring))
]

function localNode(wiring: Wiring): LocalNode {
  return {
    vitals: () => vitalsOf(wiring),
    knowsController: () => wiring.running().controller.leaderId >= 0,
    onsetOf: (partition) => wiring.recorder().onsets.partitions.get(partition),
    fencedMs: (broker) => wiring.recorder().onsets.fencedMs.get(broker)
  }
}

async function vitalsOf(wiring: Wiring): Promise<Vitals> {
  const { nodeId, version, clock, config, memory } = wiring.http()
  const { logs, controller, shortages, tier } = wiring.running()
  const recorder = wiring.recorder()
  recorder.watch()
  const { family } = recorder.metrics
  const [dirs, strays, migration] = await Promise.all([
    logs.describeDirs(),
    logs.strayLogs(),
    summarizeCheck(wiring.metadataDir())
  ])
  const { image } = controller
  return {
    id: nodeId,
    version,
    startedMs: recorder.startedMs,
    clockMs: clock.wallMs(),
    isController: controller.isActive,
    shortages,
    dirs: dirs.map((dir) => ({
      path: dir.path,
      failure: dir.failure?.message ?? null,
      freeBytes: dir.freeBytes ?? null,
      usedBytes: dir.usedBytes ?? null,
      totalBytes: dir.totalBytes ?? null,
      logs: dir.logs.length,
      logBytes: dir.logs.reduce((sum, log) => sum + log.sizeBytes, 0),
      isShort: dir.isShort,
      isCordoned: dir.isCordoned
    })),
    memory: {
      residentBytes: family(processMetrics.memoryBytes).value({ kind: 'resident' }) ?? 0,
      budgetBytes: config.values['gregor.memory.max.bytes'],
      limitBytes: family(processMetrics.memoryLimit).value() ?? 0,
      requests: { usedBytes: memory.requests.usedBytes, bytesMax: memory.requests.bytesMax },
      answers: { usedBytes: memory.answers.usedBytes, bytesMax: memory.answers.bytesMax }
    },
    failedLogs: family(logMetrics.failedLogs).value() ?? 0,
    logsWithMissingRecords: family(logMetrics.logsWithMissingRecords).value() ?? 0,
    logsWithInvalidBatches: family(logMetrics.logsWithInvalidBatches).value() ?? 0,
    logsWithUnverifiableBatches: family(logMetrics.logsWithUnverifiableBatches).value() ?? 0,
    strayLogs: { count: strays.length, first: strays.slice(0, STRAY_LOGS_LISTED) },
    commitMs: family(controllerMetrics.commitLatencyAverage).value() ?? 0,
    certificateDays: family(tlsMetrics.daysLeft).values(),
    followerLags: family(replicationMetrics.followerLag).values(),
    roundTrips: family(controllerMetrics.peerRoundTrip)
      .values()
      .map(([peer, seconds]) => [Number(peer), Math.round(seconds * 10_000) / 10]),
    tier: tierVitals(leaderTiers(wiring), tier?.bucketProblem),
    hasTieredTopics: [...image.topics.values()].some(({ name }) => isTieredTopic(image, name)),
    brokersWithoutBucket: [...image.brokers.values()].flatMap(({ id, features }) => (lacksBucket(features) ? id : [])),
    migration,
    history: recorder.lastHour.read()
  }
}
