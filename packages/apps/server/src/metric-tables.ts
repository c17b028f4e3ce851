import { brokerMetrics } from '@gregor/kafka-api'
import { controllerMetrics } from '@gregor/controller'
import { groupCoordinatorMetrics, shareCoordinatorMetrics, transactionCoordinatorMetrics } from '@gregor/coordinator'
import { httpMetrics } from '@gregor/http/metrics'
import { jobMetrics } from '@gregor/jobs/metrics'
import { linkMetrics } from '@gregor/link/metric-table'
import { logMetrics } from '@gregor/log'
import { replicationMetrics } from '@gregor/replication'
import { rpcMetrics } from '@gregor/rpc'
import { shareMetrics } from '@gregor/share'
import { sqlMetrics } from '@gregor/sql/metrics'
import { tierMetrics } from '@gregor/tier/metric-table'
import { tlsMetrics } from '@gregor/tls'
import { processMetrics } from './metrics/process-metrics.ts'

export const metricTables = [
  brokerMetrics,
  controllerMetrics,
  groupCoordinatorMetrics,
  httpMetrics,
  jobMetrics,
  linkMetrics,
  logMetrics,
  processMetrics,
  replicationMetrics,
  rpcMetrics,
  shareCoordinatorMetrics,
  shareMetrics,
  sqlMetrics,
  tierMetrics,
  tlsMetrics,
  transactionCoordinatorMetrics
] as const
