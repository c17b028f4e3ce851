import { once } from 'node:events'
import type { Logger } from '@gregor/base'
import { LogLimiter } from '@gregor/kafka-api'
import { httpPortsOf } from '../config/http-ports.ts'
import { AdminHttp } from '../io/network/admin-http.ts'
import { avoidNodeAbort } from '../tuning/io/avoid-node-abort.ts'
import { onHangup } from '../io/lifecycle/hangup.ts'
import { nodeClock, nodeScheduler } from '../io/node-ports.ts'
import { notifySystemdReady } from '../io/lifecycle/notify-systemd.ts'
import { openFilesLimit } from '../io/open-files-limit.ts'
import { explained, openLog } from '../io/open-log.ts'
import { readConfigOr } from '../io/read-config.ts'
import { startAdmin } from '../io/network/start-admin.ts'
import { adviseNode } from '../node-advice.ts'
import { type AdminResponse, errorResponse } from '../node/admin/admin-responses.ts'
import { endpointText } from '../node/listen-problem.ts'
import { httpConnectionsMax } from '../node/plan-descriptors.ts'
import { hostResponse } from './host-responses.ts'
import { changeProblem, type HostConfig } from './host-config.ts'
import { startProcess } from './io/start-process.ts'
import { Supervisor } from './supervisor.ts'

/**
 * Runs the brokers of one config file, each in its own process, until SIGTERM or SIGINT. SIGHUP rereads the file and
 * performs a rolling restart. Returns the exit code.
 */
export async function runHost(file: string, host: HostConfig): Promise<number> {
  avoidNodeAbort()
  const { logger, output } = await openLog({ fields: {}, prefix: 'host | ' })
  warn(host, logger)
  adviseNode(logger)
  let failed = false
  const stop = new AbortController()
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => stop.abort())
  const response = (url: string): Promise<AdminResponse> => hostResponse(supervisor.brokers, url)
  const supervisor = new Supervisor(
    {
      startProcess: (config) => startProcess(file, config, response),
      clock: nodeClock,
      scheduler: nodeScheduler,
      logger
    },
    () => {
      failed = true
      stop.abort()
    }
  )
  /** The operation in progress, if any. A restart would interfere with that operation. */
  let busy: string | undefined = 'are starting'
  onHangup({
    closed: () => stop.abort(),
    reload: () => {
      if (busy !== undefined) {
        logger.warn({}, `SIGHUP: the brokers ${busy}. Send it again afterwards`)
        return
      }
      busy = 'are already restarting'
      void change({ file, host, supervisor, logger }).finally(() => (busy = undefined))
    }
  })

  const log = new LogLimiter(logger, nodeClock)
  const admin = adminServerOf(host, supervisor, log)
  try {
    // The admin port is mandatory here, because every broker has been configured to advertise it.
    await startAdmin(admin, { ...host.file, admin: host.file.admin && { ...host.file.admin, asked: true } }, log)
  } catch (error) {
    admin.close()
    logger.error({}, `cannot start: ${explained(error)}`)
    await output.close()
    return 1
  }
  void supervisor.start(host).then((serve) => {
    if (!serve) return
    busy = undefined
    logger.info({}, `all ${host.processes.length} brokers of this host are ready`)
    notifySystemdReady(logger)
  })
  if (!stop.signal.aborted) await once(stop.signal, 'abort')
  await supervisor.stop()
  admin.close()
  logger.info({}, 'all brokers have stopped')
  await output.close()
  return failed ? 1 : 0
}

function warn({ warnings }: HostConfig, logger: Logger): void {
  for (const warning of warnings) logger.warn({}, warning)
}

/**
 * Responses to metrics and health requests are aggregated over all brokers. Connections that carry any other request
 * are handed over to the first available broker.
 */
function adminServerOf({ file, processes }: HostConfig, supervisor: Supervisor, log: LogLimiter): AdminHttp {
  return new AdminHttp({
    answer: (url) => hostResponse(supervisor.brokers, url),
    handOver: (socket, first) => supervisor.brokers.some((broker) => broker.handOver(socket, first)),
    serve: async () =>
      errorResponse(503, 'No broker on this host is ready yet; /readyz shows why. Try again, or use another host.'),
    ...httpPortsOf(file),
    connectionsMax: httpConnectionsMax(openFilesLimit()),
    kafkaAddresses: processes.flatMap(({ config }) => config.advertised.map(endpointText)),
    log
  })
}

/** Rereads the config file and restarts the brokers with the new config, unless the change cannot be applied. */
async function change(options: {
  readonly file: string
  /** The config at startup. */
  readonly host: HostConfig
  readonly supervisor: Supervisor
  readonly logger: Logger
}): Promise<void> {
  const { file, host, supervisor, logger } = options
  const reject = (problem: string): void => logger.error({}, `SIGHUP: no broker is restarted. ${problem}`)
  const next = readConfigOr(file, reject)
  if (next === undefined) return
  const problem = changeProblem({ file: host.file, processes: supervisor.brokers.map(({ config }) => config) }, next)
  if (problem !== undefined) {
    reject(`With the changed file, ${problem}: stop and start the whole host to apply this change`)
    return
  }
  warn(next, logger)
  logger.info({}, 'SIGHUP: restarting the brokers one at a time')
  if (await supervisor.change(next)) logger.info({}, 'all brokers have restarted')
}
