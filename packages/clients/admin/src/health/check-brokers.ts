import { addressText, sizeText } from '@gregor/base'
import { count, duration } from '@gregor/base/format'
import { list } from '../format/table.ts'
import type { BrokerFacts } from './broker-facts.ts'
import { type Check, type Finding, problem, remark } from './finding.ts'

/** Checks that every advertised address answers and that the controller hears from every broker. */
export function checkReach(facts: readonly BrokerFacts[]): Check {
  const findings = facts.flatMap(({ broker, failure }): Finding[] => {
    const { id, fenced } = broker
    const at = `broker ${id} at ${addressText(broker)}`
    if (fenced && failure !== undefined) return [problem(`${at} is down: ${failure}`, `start broker ${id}`)]
    if (fenced) {
      const todo = `check in the log of broker ${id} whether it can reach the controllers`
      return [problem(`${at} is fenced although it answers: the controller does not hear from it`, todo)]
    }
    if (failure === undefined) return []
    return [
      problem(
        `${at} cannot be reached from here, although the cluster considers it alive: ${failure}`,
        `correct advertised.listeners of broker ${id}, or the network between`
      )
    ]
  })
  findings.push(...sharedAddresses(facts))
  return { name: 'brokers', summary: `${count(facts.length, 'broker')} at their advertised addresses`, findings }
}

/** Finds brokers with the same advertised address: one of them gets the requests for the other. */
function sharedAddresses(facts: readonly BrokerFacts[]): Finding[] {
  const byAddress = groups(facts, ({ broker }) => addressText(broker))
  return byAddress.flatMap(([address, ids]) =>
    ids.length === 1
      ? []
      : [problem(`brokers ${list(ids)} all advertise ${address}`, 'set a different advertised.listeners for each')]
  )
}

/** Checks that all brokers belong to one cluster, agree on who is alive, and support the same versions. */
export function checkAgreement(facts: readonly BrokerFacts[]): Check {
  const findings: Finding[] = []
  const ids = groups(facts, ({ clusterId }) => clusterId)
  if (ids.length > 1)
    findings.push(
      problem(
        `there are several clusters behind these addresses: ${ids.map(([id, who]) => `${id} (broker ${list(who)})`).join(', ')}`,
        'correct the addresses, or the log.dirs of the broker that is in the wrong cluster'
      )
    )
  const views = groups(facts, ({ sees }) => sees?.join(','))
  if (views.length > 1)
    findings.push(
      problem(
        `brokers disagree about who is alive: ${views.map(([seen, who]) => `broker ${list(who)} sees ${seen}`).join('; ')}`,
        'run this again; if it persists, the broker with the different view cannot reach the controllers'
      )
    )
  const versions = groups(facts, ({ apis }) => apis)
  if (versions.length > 1)
    findings.push(
      remark(
        `brokers support different versions of the protocol: ${versions.map(([, who]) => `broker ${list(who)}`).join(' against ')}`,
        'this is normal during an upgrade; otherwise upgrade the older ones'
      )
    )
  return { name: 'agreement', summary: 'one cluster id, one view of who is alive, one version', findings }
}

/** Groups brokers by their answer; leaves out those that did not answer. */
function groups(
  facts: readonly BrokerFacts[],
  answer: (facts: BrokerFacts) => string | undefined
): [string, number[]][] {
  const found = new Map<string, number[]>()
  for (const item of facts) {
    const value = answer(item)
    if (value !== undefined) found.set(value, [...(found.get(value) ?? []), item.broker.id])
  }
  return [...found]
}

/** With a larger difference, timestamps, retention and lags in time are misleading. */
const SKEW_MS = 2000

/** Checks that the brokers' clocks agree, as far as HTTP dates show it. */
export function checkClocks(facts: readonly BrokerFacts[]): Check {
  const clocks = facts.flatMap(({ broker, clock }) => (clock === undefined ? [] : [{ id: broker.id, ...clock }]))
  const untold = facts.filter(({ failure, clock }) => failure === undefined && clock === undefined)
  const findings: Finding[] = []
  const sorted = clocks.toSorted((a, b) => a.aheadMs - b.aheadMs)
  const [first, last] = [sorted[0], sorted.at(-1)]
  if (first !== undefined && last !== undefined) {
    const apart = last.aheadMs - first.aheadMs
    if (apart - first.uncertainMs - last.uncertainMs > SKEW_MS)
      findings.push(
        problem(
          `the clock of broker ${last.id} is ${duration(apart)} ahead of that of broker ${first.id}`,
          'synchronize the clocks of their hosts with NTP'
        )
      )
  }
  if (untold.length > 0)
    findings.push(
      remark(
        `broker ${list(untold.map(({ broker }) => broker.id))} did not report its time`,
        'its admin port must be reachable from here (admin.listener, admin.port): the time comes from its HTTP Date header'
      )
    )
  const most = Math.max(0, ...clocks.map(({ aheadMs }) => Math.abs(aheadMs)))
  return {
    name: 'clocks',
    summary: `${count(clocks.length, 'clock')} within ${duration(Math.max(1000, most))} of this machine's, by the Date of admin HTTP`,
    findings
  }
}

/** Checks that brokers report to be ready. Shortages come with what to do about them. */
export function checkReadiness(facts: readonly BrokerFacts[]): Check {
  const findings = facts.flatMap(({ broker, unready }): Finding[] => {
    // Fenced brokers are reported by another check.
    if (unready === undefined || broker.fenced) return []
    return unready.split('\n').map((line) => {
      const [what, todo] = splitAtColon(line)
      return problem(`broker ${broker.id} is not ready for all clients: ${what}`, todo)
    })
  })
  return { name: 'readiness', summary: 'no broker is short of anything', findings }
}

function splitAtColon(line: string): [string, string] {
  const at = line.indexOf(': ')
  return at < 0 ? [line, 'look at its log'] : [line.slice(0, at), line.slice(at + 2)]
}

const FREE_BYTES_MIN = 1 << 30
const FREE_SHARE_MIN = 0.05

/** Checks that the disks work and have free space. */
export function checkDisks(facts: readonly BrokerFacts[]): Check {
  const findings: Finding[] = []
  let least = Infinity
  for (const { broker, dirs = [] } of facts) {
    for (const { path, offline, usableBytes, totalBytes } of dirs) {
      const where = `${path} of broker ${broker.id}`
      if (offline)
        findings.push(
          problem(`${where} is offline`, `look at its disk and at the log of broker ${broker.id}, then restart it`)
        )
      if (usableBytes === null) continue
      least = Math.min(least, usableBytes)
      const tight = totalBytes !== null && usableBytes < totalBytes * FREE_SHARE_MIN
      if (usableBytes < FREE_BYTES_MIN || tight)
        findings.push(
          problem(
            `${where} has ${sizeText(usableBytes)} left${totalBytes === null ? '' : ` of ${sizeText(totalBytes)}`}`,
            'free some space: lower retention.ms or retention.bytes of large topics, delete topics, move replicas to another log dir or broker, or use a larger disk'
          )
        )
    }
  }
  const summary =
    least === Infinity ? 'log dirs are online; no broker reports its free space' : `at least ${sizeText(least)} free`
  return { name: 'disks', summary, findings }
}
