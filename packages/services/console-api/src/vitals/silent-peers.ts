import { type BrokerVitals, thresholdOf } from '@gregor/admin/health'
import { type HttpNode, type Part, pingRequest } from '@gregor/http'

/** Sends a request to every other unfenced broker, and returns the ids of those that do not respond in time. */
export async function silentPeersOf({ metadata, nodeId, self }: HttpNode): Promise<number[]> {
  const peers = [...metadata.image.brokers.values()].filter(({ id, fenced }) => !fenced && id !== nodeId)
  const request = { ...pingRequest, timeoutMs: thresholdOf('link-down') * 1000 }
  const silent = await Promise.all(
    peers.map(({ id }) =>
      self.askBroker(id, request).then(
        () => [],
        () => [id]
      )
    )
  )
  return silent.flat()
}

/**
 * If a silent peer has not been checked for this long, the measured duration of its silence is reset, because the peer
 * may have recovered in the meantime.
 */
const FORGET_MS = 30_000
const silences: Part<Map<number, { readonly firstMs: number; readonly lastMs: number }>> = { open: () => new Map() }

/** Also measures how long the peers have been silent, because a busy peer can miss a single request. */
export async function watchPeers(node: HttpNode): Promise<Pick<BrokerVitals, 'silentPeers' | 'silentForMs'>> {
  const known = node.part(silences)
  const startMs = node.clock.monotonicMs()
  const silentPeers = await silentPeersOf(node)
  const nowMs = node.clock.monotonicMs()
  for (const [id, { lastMs }] of known) if (!silentPeers.includes(id) || startMs - lastMs > FORGET_MS) known.delete(id)
  for (const id of silentPeers) known.set(id, { firstMs: known.get(id)?.firstMs ?? nowMs, lastMs: nowMs })
  return { silentPeers, silentForMs: Math.max(0, ...Array.from(known.values(), ({ firstMs }) => nowMs - firstMs)) }
}
