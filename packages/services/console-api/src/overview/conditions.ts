import type { ClusterCheck, ClusterProblem, ProblemSubject } from './answers.ts'

export interface Condition extends Pick<ClusterProblem, 'severity' | 'nextStep'> {
  /** By default the one of the same name. */
  readonly runbook?: string | null
  /** It is shown only when it has lasted so long. */
  readonly forMs?: number
}

const MINUTE_MS = 60_000
const critical = (nextStep: string, more?: Partial<Condition>): Condition => ({
  severity: 'critical',
  nextStep,
  ...more
})
const warning = (nextStep: string, more?: Partial<Condition>): Condition => ({ severity: 'warning', nextStep, ...more })

/**
 * All that the first screen can say is wrong, worst first. It has each alert of deploy/prometheus/alerts.yml. A broker without
 * a controller says that first, because all else that it knows may be old.
 */
export const conditions = {
  'no-active-controller': critical(
    'Start voters until more than half of them run. If they run, check their gRPC ports.'
  ),
  'offline-partitions': critical('Start the brokers that are gone. One in-sync or eligible replica is enough.'),
  'under-min-isr': critical('Bring the missing brokers back. Records that were acknowledged are safe.'),
  'quorum-at-risk': critical('Bring the missing voters back before you stop any other node.', {
    runbook: 'broker-down'
  }),
  'several-active-controllers': critical('Check the network and the processor of these nodes.', { forMs: MINUTE_MS }),
  'log-dir-offline': critical('Check the disk. If it is broken, stop the broker and mount an empty one.'),
  'disk-short': critical('Shorten the retention of a large topic, or delete a topic that is not needed.'),
  shortage: critical('The log of the broker tells more. It goes on by itself when the shortage ends.', {
    runbook: null
  }),
  'unclean-election': critical('Tell the owners of the topic. The log of the controller names it.'),
  'fetch-fails': critical('Stop this broker with SIGTERM, so that other replicas lead.', { forMs: 4 * MINUTE_MS }),
  'broker-down': critical('Start it if its process has ended. Its log tells why it ended.'),
  'broker-fenced': critical('Start it. If it runs, check the network between it and the active controller.'),
  'bucket-fails': warning('Brokers keep the records and try again. Mend it before their disks are full.', {
    forMs: 10_000
  }),
  'uploads-behind': warning('Brokers keep the records meanwhile, so watch their disks.'),
  'queue-expires': warning('Raise `retention.ms` of its topics, and start more workers.'),
  'dead-letters-dropped': warning('The log of the broker names the group, and says what to set.'),
  'queue-stalled': warning('`gregor why --group GROUP` says what its records wait for.', { forMs: MINUTE_MS }),
  'group-behind': warning('Check that its consumers run and commit. Add consumers if they cannot keep up.', {
    runbook: null
  }),
  'transaction-hangs': warning('Check its producer. Abort the transaction if the producer is gone.'),
  'log-failed': warning('Bring the other replicas back, so that the broker can copy from them.'),
  'under-replicated': warning('Bring missing brokers back. A broker that runs catches up by itself.'),
  'disk-fills': warning('Set `retention.bytes` on the topics that grow, or enlarge the disk.'),
  'log-damaged': warning('If it happens again on this host, replace the disk and test the memory.'),
  'produce-fails': warning('The runbook shows how to find the error that producers get.', { forMs: 4 * MINUTE_MS }),
  'memory-high': warning('Keep the limit of the container 25 % above `gregor.memory.max.bytes`.'),
  'replica-lag': warning('Wait if the lag falls. Otherwise check the disk and network of the follower.', {
    forMs: MINUTE_MS
  }),
  'isr-flapping': warning('Check the disk, processor and network of the follower that leaves.', {
    forMs: 5 * MINUTE_MS
  }),
  'controller-unstable': warning('Unless a rolling restart is under way, check the disks of the metadata log.'),
  'quorum-member-lags': warning('Start the node if it is down. Wait if it is catching up.'),
  'metadata-slow': warning('Give the metadata log its own disk with `metadata.log.dir`.', { forMs: MINUTE_MS }),
  'flush-slow': warning('Move other programs off the disk, or choose a faster one.', { forMs: 4 * MINUTE_MS }),
  'event-loop-busy': warning('Spread the leaders, add brokers, or raise `linger.ms` on producers.'),
  'event-loop-delayed': warning('Give the broker a whole core, and check its memory.', { forMs: 4 * MINUTE_MS }),
  'certificate-expires': warning('Replace the file that `ssl.keystore.location` names. No restart is needed.'),
  'clocks-apart': warning('Synchronize the clocks of their hosts with NTP.', { runbook: null }),
  'preferred-leaders': warning('Check that `auto.leader.rebalance.enable` is true.', { forMs: 5 * MINUTE_MS })
}

type ConditionName = keyof typeof conditions

/** A condition that holds now. */
export interface Finding extends Pick<ClusterProblem, 'title' | 'detail'> {
  readonly condition: ConditionName
  /** Tells it from other findings of the same condition. */
  readonly of?: string | number
  readonly sinceMs?: number | undefined
  readonly subjects: readonly ProblemSubject[]
}

export interface Verdict {
  readonly findings: readonly Finding[]
  readonly check?: ClusterCheck
}

/** The proof counts only if nothing was found. */
export function verdict(name: ClusterCheck['name'], findings: readonly Finding[], proof: string): Verdict {
  return findings.length > 0 ? { findings } : { findings, check: { name, state: 'passed', text: proof } }
}

export function unknown(name: ClusterCheck['name'], why: string, findings: readonly Finding[] = []): Verdict {
  return { findings, check: { name, state: 'unknown', text: why } }
}

export const brokerSubject = (broker: number): ProblemSubject => ({ type: 'broker', broker })
