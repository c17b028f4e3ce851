import type { BrokerFacts } from './broker-facts.ts'
import { type Check, remark } from './finding.ts'

/** Checks that nobody can go round what protects the listeners for clients. No check for clusters that protect nothing. */
export function checkSecurity(facts: readonly BrokerFacts[]): Check[] {
  const open = facts.filter((one) => one.believesEveryNode === true).map(({ broker }) => broker.id)
  if (open.length === 0) return []
  const finding = remark(
    `clients are secured, but other nodes speak in the clear with broker ${open.join(',')}: whoever reaches that port can do everything`,
    'set the first of controller.listener.names to SSL in listener.security.protocol.map, or keep its ports in a private network'
  )
  return [{ name: 'security', summary: '', findings: [finding] }]
}
