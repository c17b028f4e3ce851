import { count } from '@gregor/base/format'
import type { BrokerFacts } from './broker-facts.ts'
import { type Check, type Finding, problem } from './finding.ts'

/** Enough to have a new certificate issued. */
const DAYS_MIN = 14

/** Checks that no certificate of a listener expires soon. No check for clusters without TLS. */
export function checkCertificates(facts: readonly BrokerFacts[]): Check[] {
  const all = facts.flatMap(({ broker, certificates = [] }) => certificates.map((one) => ({ ...one, id: broker.id })))
  if (all.length === 0) return []
  const findings = all
    .filter(({ daysLeft }) => daysLeft < DAYS_MIN)
    .map(({ id, listener, daysLeft }): Finding => {
      const when = daysLeft < 0 ? 'has expired' : `expires in ${count(daysLeft, 'day')}`
      return problem(
        `the certificate of listener ${listener} of broker ${id} ${when}`,
        'replace the file in ssl.keystore.location: the broker uses the new one within 10 s, without a restart'
      )
    })
  const least = Math.min(...all.map(({ daysLeft }) => daysLeft))
  const summary = `${count(all.length, 'certificate')}, valid for ${count(least, 'day')} at least`
  return [{ name: 'certificates', summary, findings }]
}
