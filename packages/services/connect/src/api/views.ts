import type { ConnectorInfo, ConnectorStatus, ConnectState, WorkerState } from '@gregor/admin/connect'
import { stoppedTables, stopReasons } from '@gregor/admin/jobs'
import { addressText, type BrokerId } from '@gregor/base'
import type { HttpNode } from '@gregor/http'
import type { JobStatus } from '@gregor/jobs'
import { pluginOf } from '../config/index.ts'
import { maskConfig } from '../config/masks.ts'
import type { Connector } from './stored-connectors.ts'

const states: Readonly<Record<JobStatus['state'], ConnectState>> = {
  starting: 'UNASSIGNED',
  restoring: 'UNASSIGNED',
  building: 'RUNNING',
  running: 'RUNNING',
  failed: 'FAILED',
  stopping: 'UNASSIGNED',
  paused: 'PAUSED',
  stopped: 'STOPPED',
  unknown: 'UNASSIGNED'
}

/** A stopped connector has no tasks (KIP-875). */
export const tasksOf = ({ target, taskCount }: Connector): number[] =>
  Array.from({ length: target === 'stopped' ? 0 : taskCount }, (_, task) => task)

export function infoOf(connector: Connector): ConnectorInfo {
  const { name } = connector
  const tasks = tasksOf(connector).map((task) => ({ connector: name, task }))
  return { name, config: maskConfig(connector.config.config).masked, tasks, type: connector.connector.type }
}

export function statusOf(
  node: Pick<HttpNode, 'metadata' | 'version'>,
  connector: Connector,
  job: JobStatus
): ConnectorStatus {
  const { name, state, owner, broker, restarts, error, lag, memoryBytes, details, tables = [], tableCount = 0 } = job
  const endpoint = broker === null ? undefined : node.metadata.image.brokers.get(broker as BrokerId)?.endpoints[0]
  const worker = (shown: Pick<JobStatus, 'state' | 'error'>): WorkerState => ({
    state: states[shown.state],
    ...(shown.error !== null && (shown.state === 'failed' || shown.state === 'unknown') && { trace: shown.error }),
    worker_id: endpoint === undefined ? '' : addressText(endpoint),
    version: node.version
  })
  const { type, class: connectorClass } = connector.connector
  const leavesBehind = pluginOf(connectorClass)?.leavesBehind ?? null
  return {
    name,
    connector: worker(job),
    tasks: tasksOf(connector).map((id) => ({ id, ...worker(taskState(job, id)) })),
    type,
    gregor: {
      state,
      owner,
      broker,
      restarts,
      error,
      lag,
      memoryBytes,
      details,
      tables,
      tableCount,
      class: connectorClass,
      leavesBehind
    }
  }
}

/**
 * The tasks share a process, so they fail together, unless a task reports an error and keeps running. A task that has
 * stopped a table is shown as failed, because that is what Kafka Connect's tools and alerts look for.
 */
function taskState(job: JobStatus, id: number): Pick<JobStatus, 'state' | 'error'> {
  const stopped = job.state === 'running' ? stoppedTables(job).filter(({ task }) => task === id) : []
  if (stopped.length > 0) return { state: 'failed', error: stopReasons(stopped) }
  const hasOwnState =
    job.state === 'failed'
      ? 'error' in job.details && job.details['error'] !== null
      : job.state === 'starting' || job.state === 'restoring'
  if (!hasOwnState) return job
  const task = job.tasks.find((one) => one.task === id)
  const error = task?.details['error']
  return typeof error === 'string' ? { state: 'failed', error } : { state: task?.phase ?? 'starting', error: null }
}
