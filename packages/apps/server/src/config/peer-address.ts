import type { BrokerConfigValues } from '@gregor/config'
import type { ListenerAddress } from './listeners.ts'

/** Large enough to avoid the client ports of other brokers on the same host. */
const PORTS_APART = 10_000
const PORT_MAX = 65_535

export interface DefaultPeerListener {
  readonly listener: ListenerAddress
  /** The client listener whose host is also used for the inter-node listener. */
  readonly beside: string
  readonly warning: string
}

/**
 * Kafka brokers communicate over a client port, so Kafka's sample `broker.properties` has no inter-node listener.
 * Gregor brokers need a separate port, which this function chooses.
 */
export function defaultPeerListener(options: {
  readonly name: string
  readonly clientListeners: readonly ListenerAddress[]
  readonly values: BrokerConfigValues
}): DefaultPeerListener | undefined {
  const { name, clientListeners, values } = options
  const between = values['inter.broker.listener.name']?.toUpperCase()
  const served = clientListeners.find((listener) => listener.name === between) ?? clientListeners[0]
  if (served === undefined) return undefined
  const port = peerPortBeside(served.port)
  return {
    listener: { name, host: served.host, port },
    beside: served.name,
    warning: `Gregor brokers communicate over a separate port. listeners has no entry for it, so this broker uses ${port}. To choose another port, add ${name}://HOST:PORT to listeners`
  }
}

/** Returns the inter-node port for a broker whose client port is `port`. */
export function peerPortBeside(port: number): number {
  return port + (port + PORTS_APART > PORT_MAX ? -PORTS_APART : PORTS_APART)
}
