import { type BrokerConfig, ConfigResourceType } from '@gregor/config'
import type { ControllerNode } from '@gregor/controller'
import type { MetadataImage } from '@gregor/metadata'
import { asError, type Logger } from '@gregor/base'
import { listenerTlsValues } from '../../config/listener-security.ts'
import type { NodeConfig } from '../../config/node-config.ts'
import { peerTlsValues } from '../../config/peer-listener.ts'
import type { NodeTls } from '../../io/network/open-tls.ts'

/** Applies dynamic changes to key stores and trust stores, as Kafka does (KIP-226). */
export function followStores(options: {
  readonly config: Pick<NodeConfig, 'nodeId' | 'broker' | 'clientListeners' | 'peerListener'>
  readonly tls: NodeTls
  readonly metadata: Pick<ControllerNode, 'image' | 'onDelta'>
  readonly logger: Logger
}): void {
  const { config, tls, metadata, logger } = options
  const name = String(config.nodeId)

  async function use(changes: ReadonlyMap<string, string>): Promise<void> {
    const broker: BrokerConfig = { ...config.broker, explicit: new Map([...config.broker.explicit, ...changes]) }
    for (const listener of config.clientListeners) {
      const values = listenerTlsValues(broker, listener)
      if (values !== undefined) await tls.clients.get(listener.name)?.setValues(values)
    }
    await tls.peers?.tls.setValues(peerTlsValues(broker, config.peerListener))
  }
  const apply = (image: MetadataImage): void => {
    const changes = image.configOverrides(ConfigResourceType.broker, name)
    use(changes).catch((error: unknown) => logger.error({ err: error }, asError(error).message))
  }

  if (tls.clients.size === 0 && tls.peers === undefined) return
  if (metadata.image.configOverrides(ConfigResourceType.broker, name).size > 0) apply(metadata.image)
  metadata.onDelta(({ configs }, image) => {
    if (configs.some((changed) => changed.type === ConfigResourceType.broker && changed.name === name)) apply(image)
  })
}
