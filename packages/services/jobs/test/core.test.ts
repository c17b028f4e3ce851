import { describe, expect, test } from '@jest/globals'
import { jobNameOf, topicNameProblem } from '@gregor/metadata'
import { decide } from '../src/core/changes.ts'
import { coordinatorTopicProblem } from '../src/core/coordinator-topics.ts'
import { Definitions, noopRecord, recordOf } from '../src/core/definitions.ts'
import { groupIdOf, jobNameProblem, stateTopicOf } from '../src/core/names.ts'
import { combineReports, nextPauseMs } from '../src/core/task-state.ts'
import type { StoredJob } from '../src/job.ts'
import { storedJob } from './support/jobs.ts'

describe('changes', () => {
  const existing = storedJob('a', { partition: 2 })
  const placement = { jobs: new Map([['a', existing]]), leaders: [1, 2, 3], jobsMax: 2 }

  test('new jobs are spread over the partitions and their leaders, and avoid a partition without a leader', () => {
    const jobs = new Map<string, StoredJob>()
    for (const name of 'abcdef') {
      const change = { name, expectedRevision: null, next: storedJob(name) }
      jobs.set(name, decide(change, { jobs, leaders: [1, 1, 2, -1, 3], jobsMax: 10 })!)
    }
    expect(Array.from(jobs.values(), ({ partition }) => partition)).toEqual([0, 2, 4, 1, 2, 4])
  })

  test('a change keeps the job on its partition, and fails unless the expected revision matches', () => {
    const next = storedJob('a', { revision: 'second' })
    expect(decide({ name: 'a', expectedRevision: 'first', next }, placement)).toEqual({ ...next, partition: 2 })
    expect(() => decide({ name: 'a', expectedRevision: 'other', next }, placement)).toThrow('changed by another')
    expect(() => decide({ name: 'a', expectedRevision: 'other', next: null }, placement)).toThrow('changed by another')
    expect(() => decide({ name: 'a', expectedRevision: null, next }, placement)).toThrow('already exists')
  })

  test('repeating a change succeeds and has no further effect', () => {
    expect(decide({ name: 'a', expectedRevision: null, next: storedJob('a') }, placement)).toBe(existing)
    expect(decide({ name: 'b', expectedRevision: 'first', next: null }, placement)).toBeNull()
  })
})

describe('definitions', () => {
  test('the stored format is stable', () => {
    const definitions = new Definitions()
    const value =
      '{"name":"a","id":"0123456789ab","kind":"test","owner":"User:alice","ownerAddress":"127.0.0.1","target":"running","taskCount":1,"config":{},"revision":"first","partition":0,"version":1}'
    expect(recordOf('a', storedJob('a'))).toEqual({ key: 'job:a', value })
    for (const record of [{ key: 'job:a', value }, noopRecord]) definitions.apply(record)
    expect([...definitions.jobs.values()]).toEqual([storedJob('a')])
    definitions.apply(recordOf('a', null))
    expect(definitions.jobs.size).toBe(0)
  })

  test('all definitions of a job share one record key, so compaction keeps only the latest', () => {
    const definitions = new Definitions()
    const records = ['first', 'second', 'third'].map((revision) => recordOf('a', storedJob('a', { revision })))
    for (const record of records) definitions.apply(record)
    expect(new Set(records.map(({ key }) => key)).size).toBe(1)
    expect([...definitions.jobs.values()]).toEqual([storedJob('a', { revision: 'third' })])
  })

  test.each(['{', 'null', '{"version":2}', recordOf('a', storedJob('a', { id: '../x' })).value])(
    'the invalid definition %s is reported, and its job is not run',
    (value) => {
      const definitions = new Definitions()
      expect(definitions.apply({ key: 'job:a', value })).toBe('The definition of job a is invalid.')
      expect([definitions.jobs.size, [...definitions.unreadable]]).toEqual([0, ['a']])
    }
  )
})

test('every valid job name gives a valid state topic, from which the name can be recovered', () => {
  for (const name of ['a.b', '..', 'x'.repeat(200)]) {
    expect([jobNameProblem(name), topicNameProblem(stateTopicOf(storedJob(name)))]).toEqual([undefined, undefined])
    expect(jobNameOf(groupIdOf(storedJob(name)))).toBe(name)
  }
  for (const name of ['', 'a/b', 'x'.repeat(201)]) expect(jobNameProblem(name)).toContain('1 to 200')
})

test('the restart backoff grows to one minute, and is reset after a long run', () => {
  let pauseMs = 0
  const pauses = Array.from({ length: 9 }, () => (pauseMs = nextPauseMs(pauseMs, 100)))
  expect(pauses).toEqual([500, 1000, 2000, 4000, 8000, 16_000, 32_000, 60_000, 60_000])
  expect(nextPauseMs(pauseMs, 60_000)).toBe(500)
})

test('a job is running only when all its tasks are', () => {
  const running = { phase: 'running', details: { rows: 2, text: 'a' } } as const
  expect(combineReports([running], 2).state).toBe('starting')
  expect(combineReports([running, { phase: 'restoring', details: {} }], 2).state).toBe('restoring')
  expect(combineReports([running, running], 2)).toEqual({ state: 'running', details: { rows: 4, text: 'a' } })
})

test('a job is refused if too few brokers are alive to create the topic for its transactions', () => {
  const brokers = new Map([1, 2].map((id) => [id, { fenced: id === 2 }]))
  const settings = { 'transaction.state.log.replication.factor': 2, 'offsets.topic.replication.factor': 1 }
  expect(coordinatorTopicProblem({ brokers, topicByName: () => undefined }, settings)).toContain(
    'Only 1 is alive. Start more brokers, or lower transaction.state.log.replication.factor'
  )
  expect(coordinatorTopicProblem({ brokers, topicByName: () => ({}) }, settings)).toBeUndefined()
})
