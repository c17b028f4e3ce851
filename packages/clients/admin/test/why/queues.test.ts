import { describe, expect, test } from '@jest/globals'
import type { TopicId, PartitionIndex } from '@gregor/base'
import type { RecordStatus } from '@gregor/share'
import { type QueueFacts, queueFindings } from '../../src/why/queue-facts.ts'
import type { LeaderReport } from '../../src/why/share-reports.ts'
import { judgeRecord, type RecordFacts } from '../../src/why/why-record.ts'

const place = { topic: 'jobs', partition: 0 }
const lag = { ...place, startOffset: 10, endOffset: 30, lag: 20, lagSeconds: 60 }

const report = (status: RecordStatus, more: Partial<LeaderReport> = {}, deliveryCount = 2): LeaderReport => ({
  topic: 'jobs',
  partition: 0 as PartitionIndex,
  groupId: 'mail',
  topicId: 'id' as TopicId,
  leader: 1,
  atMs: 60_000,
  startOffset: 10,
  readyOffset: 12,
  endOffset: 30,
  sessions: 1,
  counts: { acquired: 2, available: 0, scheduled: 0, backoff: 0, blocked: 0, archiving: 0 },
  stall: undefined,
  needsIsolationLevel: false,
  problem: undefined,
  deliveryLimit: 3,
  deadLetterTopic: 'dlq.mail',
  record: { ...status, offset: 17, deliveryCount },
  ...more
})

function explanation(queue: Partial<RecordFacts['queue']>, more: Partial<RecordFacts> = {}): string {
  const { status, details } = judgeRecord({
    question: { ...place, group: 'mail', offset: 17 },
    queue: { partitions: [lag], reports: { partitions: [], missing: [] }, offsetReset: 'earliest', ...queue },
    logStart: 0,
    logEnd: 30,
    deadLetter: undefined,
    ...more
  })
  return [status, ...details].join('\n')
}

const from = (one: LeaderReport) => ({ reports: { partitions: [one], missing: [] } })

describe('the explanation of a queue record', () => {
  const holder = { memberId: 'm1', clientId: 'mailer', host: '/10.0.0.7' }
  const acquired = { state: 'acquired', holder, sinceMs: 48_000, untilMs: 78_000 } as const

  test('includes the worker that holds the record, as well as the start time, attempt number and next step', () => {
    expect(explanation(from(report(acquired)))).toBe(`a worker has it
Member m1 (mailer at 10.0.0.7) has held it for 12.0 s, since 1970-01-01T00:00:48.000Z.
This is attempt 2 of 3. The lock expires in 18.0 s, at 1970-01-01T00:01:18.000Z, unless the worker renews it.
If this attempt fails, the record is delivered again.`)
    expect(explanation(from(report(acquired, {}, 3)))).toContain('the record goes to dlq.mail')
    expect(explanation(from(report(acquired, { deadLetterTopic: undefined }, 3)))).toContain('the record is dropped')
  })

  test.each<[RecordStatus, string]>([
    [{ state: 'scheduled', untilMs: 180_000 }, 'deliver-at header, it is due in 2 min 0 s'],
    [{ state: 'backoff', untilMs: 64_000 }, 'The backoff before attempt 3 of 3 ends in 4.0 s'],
    [{ state: 'blocked', byOffset: 11 }, '`gregor why jobs-0@11 --group mail`'],
    [{ state: 'unread' }, 'The workers have reached offset 12.'],
    [{ state: 'archiving', problem: 'no leader' }, 'The write has not succeeded yet: no leader'],
    [{ state: 'done' }, 'It will not be delivered again.']
  ])('describes the state %j', (status, words) => {
    expect(explanation(from(report(status)))).toContain(words)
  })

  test('covers offsets that are outside the log', () => {
    expect(explanation({}, { logEnd: 17 })).toContain('there is no such record yet')
    expect(explanation({}, { logStart: 18 })).toContain('it has been deleted')
  })

  test('if the group started at the end of the log, the explanation warns that the record might have been skipped', () => {
    const partitions = [{ ...lag, startOffset: 20 }]
    expect(explanation({ partitions })).not.toContain('skipped')
    expect(explanation({ partitions, offsetReset: 'latest' })).toContain(
      'reset-offsets mail --topic jobs:0 --to-offset 17'
    )
    expect(explanation({ partitions: [], offsetReset: 'latest' })).toContain('first worker will skip this record')
  })

  test('says that no worker holds the record only if the leader has responded', () => {
    expect(explanation({})).toContain('No worker holds it')
    expect(explanation({ reports: { partitions: [], missing: ['no response'] } })).not.toContain('No worker holds it')
  })
})

describe('the diagnosis of a queue', () => {
  const member = {
    id: 'm1',
    clientId: '',
    host: '',
    instanceId: null,
    assignment: [{ topic: 'jobs', partitions: [0] }]
  }
  const state = { id: 'mail', state: 'Stable', type: 'share', protocol: 'simple', members: [member] } as const
  const findings = (facts: Partial<QueueFacts>) =>
    queueFindings({
      state,
      partitions: [lag],
      reports: { partitions: [], missing: [] },
      offsetReset: 'earliest',
      deadLetterTopic: undefined,
      deadLetterFault: undefined,
      stateFaults: [],
      retentionMs: new Map([['jobs', 100_000]]),
      ...facts
    }).map(({ level, what }) => `${level}: ${what}`)

  test('has no findings if the queue is lagging but has workers', () => {
    expect(findings(from(report({ state: 'unread' })))).toEqual([])
  })

  test('reports missing workers only while records are waiting', () => {
    const empty = { ...state, members: [] }
    expect(findings({ state: empty })).toEqual(['remark: group mail has no worker for 20 records'])
    expect(findings({ state: empty, partitions: [{ ...lag, lag: 0 }] })).toEqual([])
  })

  test('counts a member as a worker if it fetches without an assignment, as HTTP workers do', () => {
    const unassigned = { ...state, members: [{ ...member, assignment: [] }] }
    expect(findings({ state: unassigned, ...from(report({ state: 'unread' })) })).toEqual([])
    expect(findings({ state: unassigned })).toEqual(['remark: group mail has no worker for 20 records in jobs-0'])
  })

  test('reports a problem if the oldest record is close to the retention limit', () => {
    expect(findings({ partitions: [{ ...lag, lagSeconds: 85 }] })).toEqual([
      expect.stringMatching(/^problem: group mail may lose records of jobs/)
    ])
  })

  test.each<[Partial<LeaderReport>, RegExp]>([
    [{ stall: 'locks' }, /^remark: .* its workers hold 2 records/],
    [{ stall: 'waiting-records' }, /^problem: .* records that are scheduled, blocked by their key/],
    [{ stall: 'memory' }, /^problem: .* broker 1 has no memory/],
    [{ stall: 'large-batch' }, /^problem: .* too large to search for deliver-at/],
    [{ needsIsolationLevel: true }, /^remark: group mail also receives the messages of aborted transactions/],
    [{ stall: 'open-transaction' }, /^remark: .* a transaction is open/],
    [{ problem: 'the state cannot be saved' }, /^problem: group mail in jobs-0: the state cannot be saved/]
  ])('has a finding if the leader reports %j', (more, finding) => {
    expect(findings(from(report({ state: 'unread' }, more)))).toEqual([expect.stringMatching(finding)])
  })
})
