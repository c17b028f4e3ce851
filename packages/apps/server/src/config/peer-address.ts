import type { BrokerConfigValues } from '@gregor/config'
import type { ListenerAddress } from './listeners.ts'

/** Far enough from the client ports of other brokers on the same host. */
const PORTS_APART = 10_000
const PORT_MAX = 65_535

/** The address at which a broker serves other nodes when its file does not set one. */
export interface DefaultPeerListener {
  readonly listener: ListenerAddress
  /** The client listener with the same host: other brokers reach this one at that host. */
  readonly beside: string
  readonly warning: string
}

/**
 * Kafka brokers serve each other on a client port, so the `broker.properties` of its distribution has no listener for other
 * nodes. Gregor brokers have a separate port for that.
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

/** The port for other nodes of a broker whose clients use `port`. */
export function peerPortBeside(port: number): number {
  return port + (port + PORTS_APART > PORT_MAX ? -PORTS_APART : PORTS_APART)
}
