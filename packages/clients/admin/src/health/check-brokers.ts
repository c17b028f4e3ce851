import { addressText, groupBy } from '@gregor/base'
import { count, duration } from '@gregor/base/format'
import { isDown, isUnresponsive, lostVoters } from './absence.ts'
import { brokerSubject, type CheckResult, named, type Observation, splitAtColon } from './check.ts'
import { type ConditionId, thresholdOf } from './conditions.ts'
import type { BrokerFacts, BrokerProbe, BrokerStatus, Facts } from './facts.ts'

const about = (id: number, ...key: string[]) => ({ key: [id, ...key].join(' '), subjects: [brokerSubject(id)] })

export const vitalsOf = ({ vitals }: Facts, broker: number) => vitals.value?.find(({ id }) => id === broker)

export const running = ({ brokers }: Facts) => brokers.filter(({ probe, fenced }) => probe.value && !fenced)

/** Explains why some brokers could not be checked. */
export function unprobed({ brokers }: Facts): string | undefined {
  const silent = brokers.filter(isUnresponsive).map(({ id }) => id)
  const unknown = brokers.find(({ probe }) => probe.isUnknown)?.probe.failure
  if (unknown !== undefined || silent.length === 0) return brokers.length > 0 ? unknown : 'no broker is registered'
  return `${named('broker', silent)} did not respond`
}

function statuses<Field extends keyof BrokerStatus>(facts: Facts, field: Field) {
  const read = running(facts).map(({ id, status }) => ({ id, value: status?.[field] ?? vitalsOf(facts, id)?.[field] }))
  const silent = read.filter(({ value }) => value === undefined).map(({ id }) => id)
  const why = `no status from ${named('broker', silent)}; check admin.listener and admin.port`
  const known = read.filter(({ value }) => value !== undefined) as { id: number; value: BrokerStatus[Field] }[]
  return { known, unknown: unprobed(facts) ?? (silent.length > 0 ? why : undefined) }
}

function idsBy(brokers: readonly BrokerFacts[], valueOf: (broker: BrokerFacts) => string | undefined) {
  return Array.from(groupBy(brokers, valueOf)).flatMap(([value, own]) =>
    value === undefined ? [] : { value, ids: own.map(({ id }) => id) }
  )
}

export function checkReach(facts: Facts): CheckResult {
  // Skip the unavailable voters, because the quorum finding already explains why they do not respond.
  const brokers = facts.brokers.filter(({ id }) => lostVoters(facts)?.ids.includes(id) !== true)
  const todo = 'give each broker its own advertised.listeners'
  const shared = idsBy(brokers, addressText).map(({ value, ids }): Observation | false => {
    const title = `${named('broker', ids)} all advertise ${value}`
    return ids.length > 1 && { condition: 'shared-address', ...about(ids[0]!), title, todo }
  })
  return {
    summary: `${count(brokers.length, 'broker')} reachable`,
    observations: [...brokers.map((broker) => absenceOf(facts, broker)), ...shared],
    unknown:
      brokers.length < facts.brokers.length
        ? unprobed(facts)
        : brokers.find(({ probe }) => probe.isUnknown)?.probe.failure
  }
}

function absenceOf(facts: Facts, broker: BrokerFacts): Observation | false {
  const { id, fenced, probe } = broker
  // Between brokers, a closed port produces a long gRPC error.
  const failure = probe.isUnknown
    ? undefined
    : probe.failure?.replace(/.*ECONNREFUSED ([^\s]*\d).*/s, 'nothing listens at $1')
  const name = `broker ${id} at ${addressText(broker)}`
  const common = { ...about(id), sinceMs: fenced ? broker.fencedMs : undefined }
  if (failure === undefined) {
    const detail = 'it sends no heartbeats or has not caught up with the metadata, so it leads no partitions'
    const todo = `if broker ${id} is running, check its log to see whether it can reach the controllers`
    return fenced && { ...common, condition: 'broker-fenced', title: `broker ${id} is fenced`, detail, todo }
  }
  if (isDown(facts, broker)) {
    const title = `${name} ${fenced ? 'is down' : 'does not respond'}`
    const hasTimedOut = /within \d+ ms|timed out/.test(failure)
    const todo = hasTimedOut
      ? `check the host and the network of broker ${id}, and restart the broker if it hangs`
      : `start broker ${id}`
    return { ...common, condition: 'broker-down', title, detail: failure, todo }
  }
  const { checkedBy, quorum } = facts
  const from = checkedBy === undefined ? 'here' : `broker ${checkedBy}`
  const title = `${name} cannot be reached from ${from}${quorum.isUnknown ? '' : ', although the controller considers it alive'}`
  // Brokers connect to each other without using the advertised address.
  const todo =
    checkedBy === undefined
      ? `fix advertised.listeners on broker ${id}, or check the network`
      : `check the network between ${named('broker', [checkedBy, id])}`
  return { ...common, condition: 'broker-unreachable', title, detail: failure, todo }
}

export function checkAgreement(facts: Facts): CheckResult {
  const differences = (condition: ConditionId, valueOf: (probe: BrokerProbe) => string, what: string, todo: string) => {
    const sides = idsBy(facts.brokers, ({ probe }) => probe.value && valueOf(probe.value))
    const describe = ({ value, ids }: (typeof sides)[number]): string =>
      condition === 'mixed-versions' ? named('broker', ids) : `${value} (${named('broker', ids)})`
    const detail = sides.map(describe).join(' versus ')
    return sides.length > 1 && { condition, title: `brokers report different ${what}`, detail, todo, subjects: [] }
  }
  const fixCluster = 'correct the addresses, or correct log.dirs on the broker that is in the wrong cluster'
  const fixView = 'if this persists, check whether the broker that disagrees can reach the controllers'
  const upgrade = 'this is normal during an upgrade; otherwise upgrade the older brokers'
  return {
    summary: 'all brokers report the same cluster id, live brokers and API versions',
    observations: [
      differences('mixed-clusters', ({ clusterId }) => clusterId, 'cluster ids', fixCluster),
      differences('brokers-disagree', ({ liveBrokers }) => liveBrokers.join(), 'sets of live brokers', fixView),
      differences('mixed-versions', ({ apis }) => apis, 'API versions', upgrade)
    ],
    unknown: unprobed(facts)
  }
}

export function checkClocks(facts: Facts): CheckResult {
  // The two sources use different reference clocks, so they cannot be mixed. Choose the one that covers more brokers.
  const direct = statuses({ ...facts, vitals: { value: [] } }, 'clock')
  const relayed = statuses({ ...facts, brokers: facts.brokers.map((broker) => ({ ...broker, status: {} })) }, 'clock')
  const { known, unknown } = direct.known.length > relayed.known.length ? direct : relayed
  const sorted = known.map(({ id, value }) => ({ id, ...value })).sort((a, b) => a.aheadMs - b.aheadMs)
  const [first, last] = [sorted[0], sorted.at(-1)]
  const limitMs = thresholdOf('clock-skew') * 1000
  const result = { summary: `${count(sorted.length, 'clock')}, no skew detected`, observations: [], unknown }
  if (!first || !last || last.aheadMs - last.uncertainMs - (first.aheadMs + first.uncertainMs) <= limitMs) return result
  const title = `the clock of broker ${last.id} is ${duration(last.aheadMs - first.aheadMs)} ahead of the clock of broker ${first.id}`
  const detail = 'clock skew affects timestamps, retention and time lag'
  const todo = 'synchronize the clocks of both hosts with NTP'
  const subjects = [last.id, first.id].map(brokerSubject)
  return { ...result, observations: [{ condition: 'clock-skew', title, detail, todo, subjects }] }
}

export function checkReadiness(facts: Facts): CheckResult {
  const { known, unknown } = statuses(facts, 'shortages')
  const observations = known.flatMap(({ id, value }) => {
    // These directories are reported by the disk check.
    const full = vitalsOf(facts, id)?.dirs.filter(({ isShort }) => isShort) ?? []
    return value.map((line, index): Observation | false => {
      const [detail, todo = `check broker ${id}'s logs`] = splitAtColon(line)
      const title = `broker ${id} is not ready to serve some clients`
      const isReported = full.some(({ path }) => line.includes(path))
      return !isReported && { condition: 'broker-not-ready', ...about(id, String(index)), title, detail, todo }
    })
  })
  const isDiskShort = (facts.vitals.value ?? []).some(({ dirs }) => dirs.some(({ isShort }) => isShort))
  const summary = isDiskShort ? 'no shortages other than disk space' : 'no broker is low on resources'
  return { summary, observations, unknown }
}

export function checkCertificates(facts: Facts): CheckResult | undefined {
  const condition = 'certificate-expires'
  const { known, unknown } = statuses(facts, 'certificateDays')
  const all = known.flatMap(({ id, value }) => value.map(([listener, days]) => ({ id, listener, days })))
  if (all.length === 0 && unknown === undefined) return undefined
  const todo = 'replace the file at ssl.keystore.location; the broker reloads it within 10 s, without a restart'
  const observations = all.map(({ id, listener, days }): Observation | false => {
    const state = days < 0 ? 'has expired' : `expires in ${count(days, 'day')}`
    const title = `the certificate of listener ${listener} on broker ${id} ${state}`
    return days < thresholdOf(condition) && { condition, ...about(id, listener), title, todo }
  })
  const least = count(Math.min(...all.map(({ days }) => days)), 'day')
  return { summary: `${count(all.length, 'certificate')}, valid for at least ${least}`, observations, unknown }
}

export function checkSecurity({ brokers }: Facts): CheckResult | undefined {
  const ids = brokers.filter(({ probe }) => probe.value?.hasOpenNodePort).map(({ id }) => id)
  const open: Observation = {
    condition: 'open-node-port',
    title: `client listeners are secured, but other nodes connect to ${named('broker', ids)} in plaintext`,
    detail: 'anyone who can reach that port has full access',
    todo: 'in listener.security.protocol.map, map the first listener in controller.listener.names to SSL, or keep the ports of that listener in a private network',
    subjects: ids.map(brokerSubject)
  }
  return ids.length === 0 ? undefined : { summary: '', observations: [open] }
}
