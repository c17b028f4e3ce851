import { groupBy } from '@gregor/base'
import { downBrokers } from './absence.ts'
import { brokerSubject, type CheckResult, named, type Observation } from './check.ts'
import { vitalsOf } from './check-brokers.ts'
import { thresholdOf } from './conditions.ts'
import type { Facts } from './facts.ts'

type Link = readonly [number, number]

/** Reports running brokers that cannot reach each other. A broker that has lost several peers is reported once. */
export function checkNetwork(facts: Facts): CheckResult | undefined {
  const down = downBrokers(facts)
  const vitals = facts.vitals.value ?? []
  // A request and its response test both directions. So if the peer can reach this broker, the link works and one of
  // the two brokers was just busy.
  const reaches = (from: number, to: number): boolean => vitalsOf(facts, from)?.silentPeers.includes(to) === false
  const reported = vitals.flatMap(({ id, silentPeers }) =>
    silentPeers.filter((peer) => !reaches(peer, id)).map((peer): Link => [Math.min(id, peer), Math.max(id, peer)])
  )
  const isBetweenRunning = (link: Link): boolean => link.every((id) => !down.includes(id))
  const links = Array.from(groupBy(reported.filter(isBetweenRunning), String).values(), (same) => same[0]!)
  if (links.length === 0) return undefined
  const lostLinks = (id: number): number => links.filter((link) => link.includes(id)).length
  const byBroker = groupBy(links, ([one, other]) => (lostLinks(other) > lostLinks(one) ? other : one))
  const observations = Array.from(byBroker, ([id, own]): Observation => {
    const peers = own.flat().filter((peer) => peer !== id)
    const nodes = peers.length > 1 ? [id] : [id, ...peers]
    const forMs = Math.max(...own.flat().map((end) => vitalsOf(facts, end)?.silentForMs ?? 0))
    return {
      sinceMs: facts.nowMs - forMs,
      condition: 'link-down',
      key: nodes.join(),
      title:
        peers.length > 1
          ? `broker ${id} is cut off from ${named('broker', peers)}`
          : `${named('broker', nodes)} cannot reach each other`,
      detail: `requests between them fail or take more than ${thresholdOf('link-down')} s`,
      todo: `check the network, the firewall and the CPU load of ${named('broker', nodes)}`,
      subjects: nodes.map(brokerSubject)
    }
  })
  return { summary: '', observations }
}
