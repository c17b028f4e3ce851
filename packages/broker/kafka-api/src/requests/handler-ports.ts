import type { BrokerId } from '@gregor/base'
import type { BrokerConfig } from '@gregor/config'
import type { SharePartitionManager } from '@gregor/share'
import type { AuditLog } from '../audit/audit-log.ts'
import { liveSettings } from '../configs/live-settings.ts'
import { registerFetchSessionGauges } from '../fetch/fetch-session-gauges.ts'
import { ELEMENT_COST } from '@gregor/protocol'
import { planMemory } from '../memory/broker-memory.ts'
import { FetchSessionCache } from '../fetch/fetch-sessions.ts'
import { StreamsTopics } from '../groups/streams-topics.ts'
import { RecentlyFenced } from '../metadata/recently-fenced.ts'
import { StartingBrokers } from '../metadata/starting-brokers.ts'
import { createTopicCreator } from '../metadata/topic-creator.ts'
import type { UnreachableBrokers } from '../metadata/unreachable-brokers.ts'
import type { BrokerPorts } from '../ports.ts'
import { TopicGuards } from '../produce/topic-guards.ts'
import type { ClientQuotas } from '../quotas/client-quotas.ts'
import { ClientSoftwareNames } from '../telemetry/client-software.ts'
import { ClientTelemetry } from '../telemetry/client-telemetry.ts'
import { ProducerIdManager } from '../transactions/producer-id-manager.ts'
import { createTransactionVerifier } from '../transactions/transaction-verifier.ts'
import { createTxnMarkerWriter, type OffsetsMarkers } from '../transactions/txn-marker-writer.ts'
import type { AdvertisedApi } from './api-registry.ts'

/**
 * The timeout for transaction verification. A coordinator that takes longer may be hung. The producer will retry and
 * reach the new coordinator.
 */
const VERIFY_MS_MAX = 3_000

export interface HandlerPortOptions {
  readonly nodeId: BrokerId
  readonly config: BrokerConfig
  readonly ports: BrokerPorts
  readonly unreachableBrokers: UnreachableBrokers
  readonly quotas: ClientQuotas
  readonly audit: AuditLog
  readonly shares: SharePartitionManager
  readonly advertisedApis: readonly AdvertisedApi[]
}

/** The process's dependencies (ports), plus the state that a broker's handlers share. */
export type HandlerPorts = ReturnType<typeof createHandlerPorts>

/** The dependencies (ports) that a handler needs. */
export type PortsOf<Name extends keyof HandlerPorts> = Pick<HandlerPorts, Name>

export function createHandlerPorts(options: HandlerPortOptions) {
  const { nodeId, config, ports, unreachableBrokers, quotas, audit, shares, advertisedApis } = options
  const { values } = config
  const timeoutMsMax = values['request.timeout.ms']
  const software = new ClientSoftwareNames()
  const sessions = new FetchSessionCache(
    values['max.incremental.fetch.session.cache.slots'],
    planMemory(values['gregor.memory.max.bytes']).lists / ELEMENT_COST
  )
  registerFetchSessionGauges(ports.metrics, sessions)
  // The group coordinator writes the markers for its own partitions, so that they stay in order with its other records.
  const offsetsMarkers: OffsetsMarkers = {
    complete: ({ partition, ...end }) => ports.groups.endTransaction(partition, end)
  }
  const topicCreator = createTopicCreator({ ...ports, settings: values, audit })
  return {
    ...ports,
    nodeId,
    config,
    advertisedApis,
    /** The current configs, some of which can change at runtime. */
    settings: liveSettings({ nodeId, config, metadata: ports.metadata }),
    timeoutMsMax,
    unreachableBrokers,
    quotas,
    audit,
    shares,
    recentlyFenced: new RecentlyFenced(ports),
    startingBrokers: new StartingBrokers({ ...ports, nodeId }),
    topicCreator,
    streamsTopics: new StreamsTopics({ ...ports, settings: values, audit }),
    topicGuards: new TopicGuards(ports.metadata, values),
    producerIds: new ProducerIdManager(ports.controller, ports.metadata.image),
    sessions,
    software,
    telemetry: new ClientTelemetry({ ...ports, software, settings: values }),
    verification: {
      ...ports,
      verifier: createTransactionVerifier({ ...ports, topicCreator, timeoutMs: Math.min(timeoutMsMax, VERIFY_MS_MAX) }),
      settings: values
    },
    writeTxnMarkers: createTxnMarkerWriter({ ...ports, timeoutMsMax, offsetsMarkers })
  }
}
