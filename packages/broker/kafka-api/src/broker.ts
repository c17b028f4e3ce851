import type { BrokerId, HostPort } from '@gregor/base'
import type { BrokerConfig } from '@gregor/config'
import type { ShareReports } from '@gregor/share'
import { AuditLog } from './audit/audit-log.ts'
import { AuditTopic } from './audit/audit-topic.ts'
import { audited } from './audit/audited.ts'
import { createSaslListener } from './authentication/create-sasl-listener.ts'
import type { SaslListener } from './authentication/sasl-authenticator.ts'
import { ScramUsers } from './authentication/scram-users.ts'
import { TokenLogins } from './authentication/token-logins.ts'
import { ConnectionQuota } from './network/connection-quota.ts'
import { ListenerQuota } from './network/listener-quota.ts'
import { ClientRedirects } from './requests/client-redirects.ts'
import { Dispatcher } from './requests/dispatcher.ts'
import type { Authorizer } from './access/authorizer.ts'
import { createAuthorizer, guarded } from './access/guard.ts'
import { createApiRegistry } from './handlers/all.ts'
import type { InterceptRequests } from './requests/api-registry.ts'
import type { ClientListener, CreateClientListener, ListenerAddress } from './network/client-listener.ts'
import { liveListenerSettings, liveSettings } from './configs/live-settings.ts'
import { LogLimiter } from './network/log-limiter.ts'
import { createTopicCreator } from './metadata/topic-creator.ts'
import type { BrokerMemory } from './memory/broker-memory.ts'
import { registerMemoryGauges } from './memory/memory-gauges.ts'
import { RequestMetrics } from './requests/request-metrics.ts'
import { brokerRequestServer, type ServeBrokerRequest } from './requests/broker-requests.ts'
import type { BrokerPorts } from './ports.ts'
import { ClientQuotas } from './quotas/client-quotas.ts'
import { registerQuotaGauges } from './quotas/quota-gauges.ts'
import { shareStateApis } from './share-state/state-handlers.ts'
import { createShares } from './share/create-shares.ts'
import { UnreachableBrokers } from './metadata/unreachable-brokers.ts'

export interface BrokerOptions {
  readonly nodeId: BrokerId
  /** The addresses to listen on. The addresses advertised to clients are in the broker's registration. */
  readonly listeners: readonly ListenerAddress[]
  /** The node's static config. It provides the handlers' settings and the values for DescribeConfigs. */
  readonly config: BrokerConfig
  /** Accepts connections. This is `createKafkaListener` from `io/`, except in the simulator. */
  readonly createListener: CreateClientListener
  readonly memory: BrokerMemory
  /** The number of file descriptors available for client connections. Unlimited by default. */
  readonly connectionDescriptors?: number
  /** The node's HTTP address, or undefined if it does not serve HTTP. */
  readonly admin?: HostPort | undefined
  /** Lets tests override responses to clients. Requests from other brokers are not affected. */
  readonly interceptRequests?: InterceptRequests | undefined
  readonly ports: BrokerPorts
}

/**
 * The parts of the broker that are needed to serve clients that do not connect through a Kafka listener. The usual
 * rules still apply.
 */
export interface BrokerInside {
  readonly dispatcher: Dispatcher
  /** Dispatches the broker's own requests, without ACLs or quotas. */
  readonly ownDispatcher: Dispatcher
  readonly authorizer: Authorizer | undefined
  readonly audit: AuditLog
  readonly memory: BrokerMemory
  /** Undefined if no listener uses SASL. */
  readonly scramUsers: ScramUsers | undefined
  readonly saslOf: (listener: string) => SaslListener | undefined
}

/**
 * The Kafka protocol side of a node. A request passes through the following files. Its response passes back through the
 * first three.
 *
 * - `io/client-socket.ts` turns received bytes into frames, as memory allows, and writes responses
 * - `requests/request-pipeline.ts` keeps a connection's requests and responses in order
 * - `requests/dispatcher.ts` decodes the request, calls its handler and encodes the response
 * - `handlers/` has one file for each API; Produce and Fetch call into `@gregor/replication`
 */
export interface KafkaBroker {
  /** Starts all listeners. If one fails, closes the others and rejects with Node's error (such as EADDRINUSE). */
  start(): Promise<void>
  /** Stops accepting connections, waits up to `graceMs` for in-flight requests, and closes all connections. */
  stop(options: { readonly graceMs: number }): Promise<void>
  /** Reports a lost connection to a broker. `alive` resolves with the controller's decision and never rejects. */
  peerLost(broker: BrokerId, alive: Promise<boolean>): void
  readonly serveBrokerRequest: ServeBrokerRequest
  inside(): BrokerInside
  /** Provides reports on share groups for the partitions that this broker leads. */
  readonly shares: ShareReports
  /** The listeners, with their actual ports. */
  readonly addresses: readonly ListenerAddress[]
  readonly connectionCount: number
  /** True while connections are being refused because the process is out of file descriptors. */
  readonly isOutOfDescriptors: boolean
}

/**
 * A response that names other brokers as leaders is delayed by this long, so that this broker has time to notice if one
 * of them has crashed.
 */
const NOTICE_MS = 10

/**
 * The accept backlog to use if `socket.listen.backlog.size` is not set. Kafka's default assumes a dedicated acceptor
 * thread. In Gregor, a thousand clients may connect within one event-loop iteration. The kernel drops connection
 * attempts that overflow the backlog, and those clients retry only after 1, 3, 7 and 15 s.
 */
const BACKLOG_BY_DEFAULT = 4096

export function createBroker(options: BrokerOptions): KafkaBroker {
  const { memory } = options
  const { clock, scheduler, metrics, logger } = options.ports
  const log = new LogLimiter(logger, clock)
  const unreachableBrokers = new UnreachableBrokers({ ...options.ports, self: options.nodeId, noticeMs: NOTICE_MS })
  const { values, explicit } = options.config
  const quotas = new ClientQuotas({ ...options.ports, settings: values })
  const auditTopicName = values['gregor.audit.topic']
  const auditTopic =
    auditTopicName === ''
      ? undefined
      : new AuditTopic({
          ...options.ports,
          nodeId: options.nodeId,
          name: auditTopicName,
          topicCreator: createTopicCreator({ ...options.ports, settings: values })
        })
  const audit = new AuditLog({ ...options.ports, topic: auditTopic })
  const shares = createShares(options)
  const registry = createApiRegistry({ ...options, unreachableBrokers, quotas, audit, shares })
  registerMemoryGauges(metrics, memory)
  registerQuotaGauges(metrics, quotas)
  const live = { ...options, metadata: options.ports.metadata }
  const settings = liveSettings(live)
  const quota = new ConnectionQuota(settings, options.connectionDescriptors, (address) =>
    quotas.chargeConnection(address)
  )
  const accessPorts = { ...options.ports, settings }
  const authorizer = createAuthorizer({ ...options, ports: accessPorts, audit })
  const unguarded = audited(registry, audit)
  const open = guarded(unguarded, authorizer, accessPorts)
  const forClients = options.interceptRequests?.(open, options.ports.metadata.image) ?? open
  const requestMetrics = new RequestMetrics(metrics)
  const dispatching = { registry: forClients, metrics: requestMetrics, log, clock, scheduler, quotas }
  const dispatcher = new Dispatcher({ ...dispatching, redirects: new ClientRedirects(options.ports) })
  const backlogKey = 'socket.listen.backlog.size'
  const backlog = explicit.has(backlogKey) ? values[backlogKey] : BACKLOG_BY_DEFAULT
  const isSasl = options.listeners.some(({ sasl }) => sasl !== undefined)
  const users = isSasl ? new ScramUsers(options.ports) : undefined
  const secret = values['delegation.token.secret.key']
  const delegationTokens = isSasl && secret !== undefined ? new TokenLogins({ ...options.ports, secret }) : undefined
  const exemptName = options.listeners.length > 1 ? values['inter.broker.listener.name']?.toUpperCase() : undefined
  const logins = new Map(
    options.listeners.map(({ name, sasl }) => [
      name,
      sasl && createSaslListener(sasl, { ...options.ports, users: users!, delegationTokens })
    ])
  )
  const listeners: readonly Bound[] = options.listeners.map((address) => ({
    address,
    listener: options.createListener({
      address,
      config: values,
      backlog,
      dispatcher,
      sasl: logins.get(address.name),
      clock,
      scheduler,
      log,
      audit,
      metrics,
      quota: new ListenerQuota(quota, liveListenerSettings(live, address.name), address.name === exemptName),
      memory,
      admin: options.admin
    })
  }))
  const stop = async (stopOptions: { readonly graceMs: number }): Promise<void> => {
    await Promise.all(listeners.map(({ listener }) => listener.stop(stopOptions)))
    shares.close()
    if (stopOptions.graceMs > 0) await auditTopic?.close()
  }

  return {
    async start() {
      const started = await Promise.allSettled(listeners.map(({ listener }) => listener.start()))
      const failure = started.find((result) => result.status === 'rejected')
      if (failure === undefined) return
      await stop({ graceMs: 0 })
      throw failure.reason
    },
    stop,
    shares,
    inside: () => ({
      dispatcher: new Dispatcher(dispatching),
      ownDispatcher: new Dispatcher({ registry: unguarded, metrics: requestMetrics, log, clock, scheduler }),
      authorizer,
      audit,
      memory,
      scramUsers: users,
      saslOf: (listener) => logins.get(listener)
    }),
    serveBrokerRequest: brokerRequestServer(registry, shareStateApis(options.ports.shareCoordinator)),
    peerLost: (broker, alive) => unreachableBrokers.connectionLost(broker, alive),
    get addresses() {
      return listeners.map(({ address, listener }) => ({ ...address, port: listener.port }))
    },
    get isOutOfDescriptors() {
      return quota.isOutOfDescriptors
    },
    get connectionCount() {
      return listeners.reduce((sum, { listener }) => sum + listener.connectionCount, 0)
    }
  }
}

interface Bound {
  readonly address: ListenerAddress
  readonly listener: ClientListener
}
