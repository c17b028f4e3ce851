import { noMetrics, randomUuid, silentLogger } from '@gregor/base'
import { run } from '@gregor/cli/io/run'
import { planRecovery, type RaftStorage, RaftStorageError } from '@gregor/controller'
import { supportedFeatures } from '@gregor/metadata'
import { createPeers } from '@gregor/rpc'
import { CommandError } from '@gregor/cli/errors'
import type { Report } from '@gregor/cli'
import type { NodeConfig } from '../config/node-config.ts'
import { nodeClock, nodeRandom } from '../io/node-ports.ts'
import { openTls } from '../io/network/open-tls.ts'
import { readConfigOr } from '../io/read-config.ts'
import { withMetadataLog } from './io/open-stopped-log.ts'
import { dryRunText, mayBeNeedlessText, planText, recoveredText } from './report-text.ts'

export interface RecoverOptions {
  readonly dryRun?: true
  readonly acceptLoss?: true
  readonly json?: true
}

/** `gregor recover-quorum FILE`: makes a stopped controller the only voter of its quorum. Returns the exit code. */
export function runRecoverQuorum(file: string, options: RecoverOptions): Promise<number> {
  return run(options, async () => {
    const config = readConfigOr(file, abort)!.file
    if (!config.roles.controller) {
      abort(
        `node ${config.nodeId} does not have the controller role. Run this command on a controller. Leave this node running, because recovery will use this node's copy of the metadata if that copy is the newest`
      )
    }
    const onCopy = options.dryRun === true
    return withMetadataLog(config, { onCopy }, (storage) => recover(config, storage, options)).catch(
      (error: unknown) => {
        if (error instanceof RaftStorageError) abort(error.message)
        throw error
      }
    )
  })
}

async function recover(config: NodeConfig, storage: RaftStorage, options: RecoverOptions): Promise<Report> {
  const { nodeId, voters, bootstrapServers, advertisedRpc } = config
  const ports = { logger: silentLogger, metrics: noMetrics }
  const { peers: security } = await openTls({ config, ...ports })
  const identity = { nodeId, incarnationId: randomUuid(nodeRandom), features: supportedFeatures }
  const planned = await planRecovery({
    nodeId,
    stored: await storage.load(),
    address: { host: advertisedRpc.host, port: advertisedRpc.port },
    configured: voters.map(({ id, host, port }) => ({ nodeId: id, host, port })),
    bootstrapServers,
    createPeers: (clusterId) =>
      createPeers({ ...ports, identity: { ...identity, clusterId: () => clusterId }, security }),
    config: config.broker,
    wallMs: nodeClock.wallMs(),
    logger: silentLogger
  })
  if (!planned.ok) abort(planned.error)
  const { write, ...plan } = planned.value
  if (options.dryRun === true) {
    return { json: { recovered: false, ...plan }, text: `${planText(plan)}\n\n${dryRunText(nodeId, plan)}` }
  }
  if (plan.mayBeNeedless && options.acceptLoss !== true) abort(mayBeNeedlessText(nodeId, plan))
  await storage.write(write)
  return { json: { recovered: true, ...plan }, text: `${planText(plan)}\n\n${recoveredText(nodeId)}` }
}

function abort(reason: string): never {
  throw new CommandError(`${reason.replace(/\.$/, '')}.\nNothing was changed.`)
}
