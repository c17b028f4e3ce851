import { plural } from '@gregor/base/format'
import { brokerSubject, type CheckResult, named, notChecked, type Observation } from './check.ts'
import { running, unprobed, vitalsOf } from './check-brokers.ts'
import { type ConditionId, thresholdOf } from './conditions.ts'
import type { BrokerVitals, Facts } from './facts.ts'
import { eventsOf, type RateName } from './history.ts'
import type { Subject } from './result.ts'

/** A value to compare with the threshold of a condition. */
type Measurement = { readonly count: number; readonly sinceMs?: number | undefined }
type Rule = readonly [condition: ConditionId, measured: Measurement, title: string, todo: string, follower?: number]

const percent = (ratio: number): string => `${Math.round(ratio * 100)} %`

const exceeded = (rules: readonly Rule[], subject: Subject, owner: string): Observation[] =>
  rules.flatMap(([condition, { count, sinceMs }, title, todo, follower]) => {
    const about = follower === undefined ? { key: owner } : { key: `${owner} ${follower}`, nodes: [follower] }
    return count > thresholdOf(condition) ? { condition, ...about, title, todo, sinceMs, subjects: [subject] } : []
  })

export function checkMetrics(facts: Facts): CheckResult {
  const vitals = facts.vitals.value
  if (vitals === undefined) return notChecked(facts.vitals.failure)
  const observations = [
    ...exceeded(quorumRules(vitals), { type: 'quorum' }, 'quorum'),
    ...vitals.flatMap((own) => exceeded(brokerRules(own), brokerSubject(own.id), String(own.id)))
  ]
  const silent = running(facts).flatMap(({ id }) => (vitalsOf(facts, id) ? [] : id))
  const why = `no metrics from ${named('broker', silent)} (overloaded or unreachable)`
  const unknown = silent.length > 0 ? why : unprobed(facts)
  return { summary: 'load, latency and error rates are normal', observations, unknown }
}

function quorumRules(vitals: readonly BrokerVitals[]): Rule[] {
  const active = vitals.filter(({ isController }) => isController).map(({ id }) => id)
  const [most = { count: 0 }] = vitals.map((own) => eventsOf(own, 'elections', 15)).sort((a, b) => b.count - a.count)
  // prettier-ignore
  return [
    ['several-active-controllers', { count: active.length }, `${named('node', active)} each act as the controller`,
      'check the network and the CPU load of these nodes'],
    ['controller-unstable', most, `the controller changed ${most.count} times in 15 minutes`,
      'unless a rolling restart is in progress, check the network and the disks that hold the metadata log']
  ]
}

function brokerRules(own: BrokerVitals): Rule[] {
  const { memory, commitMs, logsWithMissingRecords, logsWithInvalidBatches = 0, logsWithUnverifiableBatches = 0 } = own
  const findBatches =
    "search this broker's log for 'Stored batches', and see docs/operate/upgrade.md#batches-that-were-stored-unchecked"
  const broker = `broker ${own.id}`
  const events = (name: RateName, minutes: number) => eventsOf(own, name, minutes)
  // Only events from the last minute are counted, because a single burst is over before anyone can react to it.
  const ongoing = (name: RateName): Measurement => ({ ...events(name, 15), count: events(name, 1).count })
  // Brokers count the samples that exceed the threshold. If those make up more than 1% of all samples, the p99 is above
  // the threshold.
  const p99 = (slow: RateName, all: RateName): Measurement =>
    events(slow, 5).count > events(all, 5).count / 100 ? ongoing(slow) : { count: 0 }
  const shrinks = events('isrShrinks', 4).count > 0 ? events('isrShrinks', 10) : { count: 0 }
  const dropped = events('droppedLetters', 15)
  const busy = events('busy', 5).count / 300
  const used = memory.limitBytes > 0 ? memory.residentBytes / memory.limitBytes : 0
  // prettier-ignore
  return [
    ['log-failed', { count: own.failedLogs }, `${broker} cannot use ${own.failedLogs} of its logs`,
      'start any replicas that are down; if none is down, check the log of this broker'],
    ['records-missing', { count: logsWithMissingRecords },
      `${broker} has missing or unreadable records in ${logsWithMissingRecords} of its logs`,
      "find the partitions in this broker's log, and copy them from another replica or restore them from a backup"],
    ['batches-invalid', { count: logsWithInvalidBatches },
      `${broker} has invalid records in ${logsWithInvalidBatches} of its logs, so consumers may stop or skip records`, findBatches],
    ['batches-unverifiable', { count: logsWithUnverifiableBatches },
      `${broker} cannot check some batches in ${logsWithUnverifiableBatches} of its logs`, findBatches],
    ['log-damaged', events('damages', 60), `${broker} found corrupt data on its disks`,
      "the broker copies the data again if another replica has it, and otherwise its log says what to do; if this recurs, replace the disk and test the memory"],
    ['produce-fails', ongoing('failedProduces'),
      `${broker} rejects ${plural(events('failedProduces', 1).count, 'batch', 'batches')} a minute`,
      'follow the runbook to find the error that producers receive'],
    ['fetch-fails', ongoing('failedFetches'), `${broker} cannot read a log that consumers are fetching`,
      'stop this broker with SIGTERM, so that other replicas become leaders'],
    ['flush-slow', p99('slowFlushes', 'flushes'), `flushes on ${broker} take more than ${thresholdOf('flush-slow')} s`,
      'move other workloads off the disk, or use a faster disk'],
    ['event-loop-delayed', p99('lateTurns', 'turns'),
      `the event loop of ${broker} is delayed by more than ${thresholdOf('event-loop-delayed')} s`,
      'give the broker a dedicated core, and check its memory'],
    ['event-loop-busy', { count: busy }, `the event loop of ${broker} is ${percent(busy)} busy`,
      'rebalance the leaders, add brokers, or raise `linger.ms` on producers'],
    ['memory-high', { count: used }, `${broker} uses ${percent(used)} of its memory limit`,
      "keep the container's memory limit 25% above `gregor.memory.max.bytes`"],
    ['isr-flapping', shrinks, `the ISRs of partitions led by ${broker} shrank ${shrinks.count} times in 10 minutes`,
      'check the disk, CPU and network of the follower that keeps dropping out'],
    ['unclean-election', events('uncleanElections', 15), 'an out-of-sync replica became the leader of a partition',
      "notify the topic's owners that acknowledged records may be lost; the controller's log names the topic"],
    ['metadata-slow', { count: own.isController ? commitMs : 0 }, `metadata commits take ${Math.round(commitMs)} ms`,
      'give the metadata log its own disk with `metadata.log.dir`'],
    ['dead-letters-dropped', dropped, `${broker} has dropped ${plural(dropped.count, 'dead letter')}`,
      "check the broker's log to find out which share group is affected and which config you need to set"],
    ...own.followerLags.map(([follower, count]): Rule => ['replica-lag', { count },
      `broker ${follower} is ${plural(count, 'record')} behind ${broker}`,
      "if the lag does not shrink, check the follower's disk and network", Number(follower)])
  ]
}
