import { once } from 'node:events'
import { asError } from '@gregor/base'
import { planMemory } from '@gregor/kafka-api'
import { tuneThreadsForBulkWrites, useAlignedArenas } from '@gregor/log'
import type { NodeConfig } from './config/node-config.ts'
import type { Host } from './host/io/join-host.ts'
import { limitGarbage } from './tuning/io/collect-garbage.ts'
import { onHangup } from './io/lifecycle/hangup.ts'
import { growHeap } from './tuning/io/heap-growth.ts'
import { explained, openLog, traceOf } from './io/open-log.ts'
import { optimizeEarly } from './tuning/io/optimize-early.ts'
import { startStopWatchdog } from './io/lifecycle/stop-watchdog.ts'
import { notifySystemdReady } from './io/lifecycle/notify-systemd.ts'
import { sizeThreadPool } from './tuning/io/thread-pool.ts'
import { type GregorNode, startNode } from './node/start-node.ts'
import { adviseNode } from './node-advice.ts'

const noReload =
  'SIGHUP is ignored: a single broker reads its config file only at startup. With gregor.processes above 1, SIGHUP restarts the processes one at a time'

/**
 * Runs one node in this process until SIGTERM or SIGINT, and returns the exit code. `host` is the parent `gregor
 * server`, if any. If there is a parent, it logs the config warnings and notifies systemd.
 */
export async function runBroker(config: NodeConfig, host?: Host): Promise<number> {
  sizeThreadPool(config.logDirs.length)
  tuneThreadsForBulkWrites()
  growHeap()
  const memory = planMemory(config.values['gregor.memory.max.bytes'])
  limitGarbage(memory.buffers, config.values['gregor.memory.max.bytes'])
  // The arenas cannot use memory that malloc has kept, so they add to the peak usage and must stay small.
  useAlignedArenas({ write: memory.recentRecords / 2, read: memory.recentRecords / 8 })
  const { loggers, logger, output } = await openLog({
    fields: { node: config.nodeId },
    ...(host && { prefix: `broker ${config.nodeId} | ` })
  })
  if (host === undefined) {
    for (const warning of config.warnings) logger.warn({}, warning)
    adviseNode(logger)
  }

  let failed = false
  const stop = new AbortController()
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => stop.abort())
  if (host === undefined) onHangup({ closed: () => stop.abort(), reload: () => logger.warn({}, noReload) })
  // With several processes, SIGHUP is handled by the parent.
  else process.on('SIGHUP', () => {})
  const onFailure = (error: Error) => {
    failed = true
    logger.error(traceOf(error), `stopping: ${explained(error)}`)
    stop.abort()
  }

  let node: GregorNode
  try {
    node = await startNode({
      config,
      loggers,
      lostLogLines: () => output.lost,
      onFailure,
      ownsProcess: true,
      askHost: host?.ask
    })
  } catch (error) {
    logger.error(traceOf(error), `cannot start: ${explained(error)}`)
    await output.close()
    return 1
  }
  host?.serve(node)
  node.ready.then(
    () => {
      optimizeEarly()
      return host === undefined ? notifySystemdReady(logger) : host.ready()
    },
    () => {}
  )
  startStopWatchdog({ stoppedMs: config.values['stopped.process.kill.ms'], nodeId: config.nodeId, logger })
  if (!stop.signal.aborted) await once(stop.signal, 'abort')
  try {
    await node.stop()
  } catch (error) {
    logger.error(
      traceOf(error),
      `the shutdown did not complete, so the next startup may check the logs as it does after a crash: ${asError(error).message}`
    )
    await output.close()
    // The components that were not stopped would keep the process running.
    process.exit(1)
  }
  logger.info({}, 'stopped')
  await output.close()
  return failed ? 1 : 0
}
