import { addressText, asError, type Logger, LoggerTree, silentLogger } from '@gregor/base'
import { startNode } from '../node/start-node.ts'
import type { BrokerSettings } from './broker-settings.ts'
import { embeddedConfig } from './embedded-config.ts'

export type { BrokerSettings, Logger }

export interface StartBrokerOptions {
  /** The logger for the broker: a pino logger, or an object with the same methods. By default, nothing is logged. */
  readonly logger?: Logger
  /**
   * Called after the broker has failed and stopped, for example because of a disk failure. By default, the failure is
   * reported with `process.emitWarning`.
   */
  readonly onFailure?: (error: Error) => void
}

/** A broker that runs in this process. */
export interface Broker {
  /** `node.id` */
  readonly id: number
  /** The comma-separated addresses for Kafka clients (`bootstrap.servers`), such as `127.0.0.1:9092`. */
  readonly bootstrap: string
  /** Completes in-flight requests, then flushes and closes everything. */
  stop(): Promise<void>
  /** Same as `stop()`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>
}

/**
 * Starts a broker in this process, and resolves when the broker is serving clients. The only required setting is
 * `log.dirs`. With no other settings, you get a single-broker cluster on 127.0.0.1:9092. To join a larger cluster, pass
 * the same settings as in a `server.properties` file.
 *
 * The broker does not handle signals, write to standard output or exit the process. It has no admin port unless
 * `admin.port` is set.
 */
export async function startBroker(settings: BrokerSettings, options: StartBrokerOptions = {}): Promise<Broker> {
  const { logger = silentLogger, onFailure = warnOfFailure } = options
  const config = embeddedConfig(settings)
  const loggers = new LoggerTree(logger, 'TRACE')
  for (const warning of config.warnings) logger.warn({}, warning)

  let fail!: (error: Error) => void
  const failure = new Promise<Error>((resolve) => (fail = resolve))
  const node = await startNode({ config, loggers, lostLogLines: () => 0, onFailure: fail, ownsProcess: false })
  let stopped: Promise<void> | undefined
  const stop = (): Promise<void> => (stopped ??= node.stop())
  const early = await Promise.race([failure, node.ready.then(() => undefined, asError)])
  if (early !== undefined) {
    await stop()
    throw early
  }
  void failure.then(async (error) => {
    if (stopped !== undefined) return
    logger.error({ err: error }, `the broker is stopping: ${error.message}`)
    await stop().catch((cause: unknown) => logger.error({ err: cause }, 'the broker did not stop cleanly'))
    onFailure(error)
  })
  return {
    id: config.nodeId,
    bootstrap: config.advertised.map(addressText).join(','),
    stop,
    [Symbol.asyncDispose]: stop
  }
}

function warnOfFailure(error: Error): void {
  process.emitWarning(`the broker has stopped: ${error.message}`, 'GregorWarning')
}
