import { plural } from '@gregor/base/format'
import { eventsOf } from '../vitals/history.ts'
import type { RateName, Vitals } from '../vitals/vitals.ts'
import { brokerSubject, type Finding, type Verdict } from './conditions.ts'
import { theyAre } from './words.ts'

/** What would be said of a broker, and whether it holds. The limits are those of the alerts. */
type Sign = Omit<Finding, 'subjects'> & { readonly holds: boolean }

export function checkVitals(vitals: readonly Vitals[]): Verdict {
  const findings = vitals.flatMap((own) =>
    [damage, failures, strain, resources, replication, control]
      .flatMap((signsOf) => signsOf(own))
      .filter(({ holds }) => holds)
      .map((sign): Finding => ({ ...sign, of: `${own.id} ${sign.of ?? ''}`, subjects: [brokerSubject(own.id)] }))
  )
  return { findings: [...findings, ...ofQuorum(vitals)] }
}

function damage(own: Vitals): Sign[] {
  const { count, sinceMs } = eventsOf(own, 'damages', 60)
  return [
    {
      condition: 'log-failed',
      holds: own.failedLogs > 0,
      title: `Broker ${own.id} cannot use ${own.failedLogs} of its logs`,
      detail: 'They are damaged or their disk failed, and no new copy has replaced them yet.'
    },
    {
      condition: 'log-damaged',
      holds: count > 0,
      sinceMs,
      title: `Broker ${own.id} found damage on its disks`,
      detail: 'It copies the damaged data again from other brokers.'
    }
  ]
}

/** One burst is over before anybody can act: only what still happens counts. */
function ongoing(own: Vitals, name: RateName, countMax = 0): Pick<Sign, 'holds' | 'sinceMs'> {
  const holds = eventsOf(own, name, 1).count > 0 && eventsOf(own, name, 5).count > countMax
  return { holds, sinceMs: eventsOf(own, name, 15).sinceMs }
}

function failures(own: Vitals): Sign[] {
  const batches = plural(eventsOf(own, 'failedProduces', 1).count, 'batch', 'batches')
  return [
    {
      condition: 'produce-fails',
      ...ongoing(own, 'failedProduces'),
      title: `Broker ${own.id} refuses ${batches} a minute`,
      detail: 'Errors that clients resolve by themselves are not counted.'
    },
    {
      condition: 'fetch-fails',
      ...ongoing(own, 'failedFetches'),
      title: `Broker ${own.id} cannot read a log that consumers request`,
      detail: 'The consumers wait until another replica leads or the log is readable again.'
    }
  ]
}

function strain(own: Vitals): Sign[] {
  const recent = (name: RateName): number => eventsOf(own, name, 5).count
  const busy = recent('busy') / 300
  return [
    {
      condition: 'flush-slow',
      ...ongoing(own, 'slowFlushes', recent('flushes') / 100),
      title: `Flushes of broker ${own.id} take more than 500 ms`,
      detail: 'Writes with acks=all wait as long.'
    },
    {
      condition: 'event-loop-delayed',
      ...ongoing(own, 'lateTurns', recent('turns') / 100),
      title: `The event loop of broker ${own.id} is delayed by more than 250 ms`,
      detail: 'Requests wait as long. The controller may fence a broker that does not answer.'
    },
    {
      condition: 'event-loop-busy',
      holds: busy > 0.9,
      title: `The event loop of broker ${own.id} is ${percent(busy)} busy`,
      detail: 'Requests queue, and latency rises.'
    }
  ]
}

function resources({ id, memory, shortages, dirs, certificateDays }: Vitals): Sign[] {
  const used = memory.limitBytes > 0 ? memory.residentBytes / memory.limitBytes : 0
  return [
    {
      condition: 'memory-high',
      holds: used > 0.9,
      title: `Broker ${id} uses ${percent(used)} of its memory limit`,
      detail: 'The kernel kills a process that exceeds its limit.'
    },
    {
      condition: 'shortage',
      holds: shortages.length > 0 && !dirs.some(({ isShort }) => isShort),
      title: `Clients of broker ${id} wait or are refused`,
      detail: shortages.join('\n')
    },
    ...certificateDays.map(([listener, days]): Sign => ({
      condition: 'certificate-expires',
      holds: days < 14,
      of: listener,
      title: `The certificate of ${listener} of broker ${id} ${days < 0 ? 'has expired' : `expires in ${plural(days, 'day')}`}`,
      detail: 'No client connects to a listener whose certificate has expired.'
    }))
  ]
}

function replication(own: Vitals): Sign[] {
  const { count, sinceMs } = eventsOf(own, 'isrShrinks', 10)
  return [
    {
      condition: 'isr-flapping',
      holds: count > 20 && eventsOf(own, 'isrShrinks', 4).count > 0,
      sinceMs,
      title: `Replicas keep leaving the ISRs of partitions that broker ${own.id} leads`,
      detail: `${plural(count, 'time')} in ten minutes. A follower, its network or its disk is at its limit.`
    },
    ...own.followerLags.map(([follower, records]): Sign => ({
      condition: 'replica-lag',
      holds: records > 100_000,
      of: follower,
      title: `Broker ${follower} lags by ${plural(records, 'record')}`,
      detail: `It does not keep up with broker ${own.id}, or does not replicate at all.`
    }))
  ]
}

function control(own: Vitals): Sign[] {
  const { count, sinceMs } = eventsOf(own, 'uncleanElections', 15)
  return [
    {
      condition: 'unclean-election',
      holds: count > 0,
      sinceMs,
      title: 'A replica that was not in sync became leader of a partition',
      detail: 'Acknowledged records may be lost.'
    },
    {
      condition: 'metadata-slow',
      holds: own.isController && own.commitMs > 500,
      title: `Metadata changes take ${Math.round(own.commitMs)} ms to commit`,
      detail: 'Leader elections, ISR changes, new topics and new configs wait as long.'
    }
  ]
}

function ofQuorum(vitals: readonly Vitals[]): Finding[] {
  const active = vitals.filter(({ isController }) => isController).map(({ id }) => id)
  const { count = 0, sinceMs } =
    vitals.map((own) => eventsOf(own, 'elections', 15)).sort((a, b) => b.count - a.count)[0] ?? {}
  const signs: Sign[] = [
    {
      condition: 'several-active-controllers',
      holds: active.length > 1,
      title: `${active.length} nodes report that they are the active controller`,
      detail: `${theyAre('Node', active)} not hearing from each other.`
    },
    {
      condition: 'controller-unstable',
      holds: count > 5,
      sinceMs,
      title: `The quorum changed its leader ${count} times in 15 minutes`,
      detail: 'Metadata cannot change during an election. Slow disks and an unstable network are the usual causes.'
    }
  ]
  return signs.filter(({ holds }) => holds).map((sign) => ({ ...sign, subjects: [{ type: 'quorum' }] }))
}

const percent = (share: number): string => `${Math.round(share * 100)} %`
