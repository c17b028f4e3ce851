import { setMaxListeners } from 'node:events'
import { addressText, asError, type BrokerId, type HostPort, pause, randomUuid } from '@gregor/base'
import type { AdminRequest, AdminResponse } from '@gregor/admin'
import { BrokerConnection, Cluster, type Connection, handshake, KafkaError } from '@gregor/client'
import { storedBatchBytesMax } from '@gregor/config'
import type { ApiVersionsResponse } from '@gregor/protocol/messages/api-versions'
import { type OpenSession, RETRY_TIMEOUT_MS } from '@gregor/runtime'
import { type Link, type LinkHandlers, LinkWire } from '@gregor/runtime/link-wire'
import type { HttpNode } from '../http-node.ts'
import type { Client } from './link.ts'
import type { Relay } from './relay.ts'

export interface SessionPorts {
  readonly node: Pick<HttpNode, 'nodeId' | 'config' | 'metadata' | 'clock' | 'scheduler' | 'random'>
  readonly relay: Relay
}

/** A placeholder address for this broker, which works even before the broker is registered. */
const here: HostPort = { host: 'this broker', port: 0 }
const ADMIN_TIMEOUT_MS = 4000

/** Opens sessions for the operations and Kafka clients that run inside the broker. */
export class Sessions {
  readonly #ports: SessionPorts
  /** Caches each broker's API versions to save a round trip. The versions change only when the metadata changes. */
  readonly #versions = new Map<number, ApiVersionsResponse>()

  constructor(ports: SessionPorts) {
    this.#ports = ports
    ports.node.metadata.onDelta(() => this.#versions.clear())
  }

  open(client: Client, timeoutMs: number): Omit<OpenSession, 'call'> {
    const { nodeId, config, clock, scheduler, random } = this.#ports.node
    const stop = new AbortController()
    const stopping = stop.signal
    setMaxListeners(0, stopping)
    const dial = async (address: HostPort): Promise<Connection> => {
      if (stopping.aborted) throw new KafkaError('the request has ended')
      return this.#dial(address, client, timeoutMs)
    }
    const cluster = new Cluster({ bootstrap: [here], dial, advice: () => 'try again, or use another broker' })
    return {
      nodeId,
      batchBytesMax: storedBatchBytesMax(config.values),
      http: (server, request) => this.#http(client, server.id, { ...request, signal: stopping }),
      cluster,
      clock,
      stopping,
      retryTimeoutMs: RETRY_TIMEOUT_MS,
      remark: () => {},
      // Yield to the event loop even after an abort, so that a loop that ignores the signal cannot stall the broker.
      pause: (delayMs, until = stopping) => (until.aborted ? pause(scheduler, 0) : pause(scheduler, delayMs, until)),
      newId: () => randomUuid(random),
      close: () => {
        stop.abort()
        cluster.close()
      }
    }
  }

  async #dial(address: HostPort, client: Client, timeoutMs: number): Promise<Connection> {
    const { node, relay } = this.#ports
    const broker = this.brokerAt(address)
    const open = (handlers: LinkHandlers): Link => relay.link(broker, client, handlers)
    const wire = new LinkWire({ broker, clientId: client.clientId, timeoutMs, scheduler: node.scheduler, open })
    try {
      const versions = this.#versions.get(broker) ?? (await handshake(wire, address))
      this.#versions.set(broker, versions)
      return new BrokerConnection(wire, address, versions)
    } catch (error) {
      wire.close()
      throw error
    }
  }

  /** Prefers unfenced brokers, because a new broker may have reused the address of a stopped broker. */
  brokerAt(address = here): BrokerId {
    if (address === here) return this.#ports.node.nodeId
    const there = [...this.#ports.node.metadata.image.brokers.values()].filter(({ endpoints }) =>
      endpoints.some(({ host, port }) => host === address.host && port === address.port)
    )
    const found = there.find(({ fenced }) => !fenced) ?? there[0]
    if (found === undefined) throw new KafkaError(`no broker in this cluster has the address ${addressText(address)}`)
    return found.id
  }

  /** Relays the request, because the admin port of another node is rarely reachable from this node. */
  async #http(
    client: Client,
    nodeId: number,
    { method = 'GET', timeoutMs = ADMIN_TIMEOUT_MS, ...request }: AdminRequest & { readonly signal: AbortSignal }
  ): Promise<AdminResponse> {
    try {
      const { status, headers, body } = await this.#ports.relay.ask(nodeId, client, {
        ...request,
        body: request.body ?? '',
        method,
        timeoutMs
      })
      return { status, text: body.toString(), date: headers['date'] }
    } catch (cause) {
      throw new KafkaError(asError(cause).message, { cause })
    }
  }
}
