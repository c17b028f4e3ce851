import { replicaCounts } from '@gregor/admin/brokers'
import { diskCapacity, fullInMs } from '@gregor/admin/health'
import { addressText, BrokerId, namesSite, siteOfRack } from '@gregor/base'
import { ConfigResourceType } from '@gregor/config'
import type { HttpNode } from '@gregor/http'
import type { BrokerRegistration, MetadataImage } from '@gregor/metadata'
import type { QuorumView } from '../quorum/responses.ts'
import { readQuorum } from '../quorum/read.ts'
import { clusterVitals, type ReportedVitals } from '../vitals/index.ts'
import type { LocalNode } from '../vitals/vitals.ts'
import type { BrokerDir, BrokerReport, BrokerRow, BrokerState } from './responses.ts'

/** The result is not filtered by permissions. */
export async function surveyBrokers(node: HttpNode, local: LocalNode): Promise<BrokerRow[]> {
  const [quorum, vitals] = await Promise.all([readQuorum(node, local), node.part(clusterVitals).read()])
  const { image } = node.metadata
  const hasSites = [...image.brokers.values()].some(({ rack }) => namesSite(rack ?? ''))
  const brokers = Array.from(image.brokers.values(), (broker): BrokerRow => {
    const heard = vitals.find(({ id }) => id === broker.id)
    const state = stateOf(broker, heard, quorum)
    return {
      ...fromMetadata(image, broker),
      ...replicaCounts(broker.id, [...image.partitionsOf(broker.id)], {
        hasFailed: state === 'silent' || state === 'fenced'
      }),
      site: hasSites && broker.rack ? siteOfRack(broker.rack) : null,
      state,
      fencedMs: local.fencedMs(broker.id) ?? null,
      isController: quorum.leader?.id === broker.id,
      report: heard === undefined ? null : reportOf(image, heard)
    }
  })
  return brokers.sort((a, b) => a.id - b.id)
}

function fromMetadata(image: MetadataImage, { id, rack, endpoints }: BrokerRegistration) {
  const drain = image.configOverrides(ConfigResourceType.broker, String(id)).get('gregor.drain')
  return {
    id,
    rack: rack ?? null,
    listeners: endpoints.map((endpoint) => ({
      name: endpoint.name,
      address: addressText(endpoint),
      protocol: endpoint.securityProtocol
    })),
    isDraining: drain?.trim().toLowerCase() === 'true'
  }
}

function stateOf(broker: BrokerRegistration, heard: ReportedVitals | undefined, quorum: QuorumView): BrokerState {
  if (broker.fenced) return 'fenced'
  if (broker.inControlledShutdown) return 'stopping'
  // An overloaded broker may send no status report in time, but the quorum leader still knows whether that broker is alive.
  const inQuorum = quorum.members.find(({ id }) => id === broker.id)?.state
  return heard !== undefined || inQuorum === 'leading' || inQuorum === 'following' ? 'up' : 'silent'
}

const capacityOf = ({ freeBytes, usedBytes, totalBytes }: BrokerDir): number | null =>
  freeBytes === null || totalBytes === null ? null : diskCapacity({ freeBytes, usedBytes, totalBytes })

function reportOf(image: MetadataImage, vitals: ReportedVitals): BrokerReport {
  const { version, startedMs, clock, dirs, memory, roundTrips } = vitals
  return {
    version,
    startedMs,
    clockAheadMs: Math.abs(clock.aheadMs) > clock.uncertainMs ? Math.round(clock.aheadMs) : 0,
    dirs: dirs.map((dir) => ({ ...dir, capacityBytes: capacityOf(dir), fullInMs: fullInMs(vitals, dir.path) })),
    memory,
    roundTrips: roundTrips
      .map(([peer, ms]) => ({ peer, rack: image.brokers.get(BrokerId(peer))?.rack ?? null, ms }))
      .sort((a, b) => a.peer - b.peer)
  }
}

export function bootstrapOf({ metadata, nodeId }: HttpNode): string {
  const endpoint = metadata.image.brokers.get(nodeId)?.endpoints[0]
  return endpoint === undefined ? 'BROKER:9092' : addressText(endpoint)
}
