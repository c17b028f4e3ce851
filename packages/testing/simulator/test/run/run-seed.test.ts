import { readFileSync } from 'node:fs'
import { describe, expect, test } from '@jest/globals'
import { drawRun, faultKinds, runSeed } from '../../src/index.ts'

describe('a run of one seed', () => {
  test('passes, makes progress, and produces the same trace when it is repeated', async () => {
    const first = await runSeed(11)
    expect(first.failure).toBeUndefined()
    expect(first.counts.get('acknowledged')).toBeGreaterThan(10)
    expect(first.events).toBeGreaterThan(500)
    const second = await runSeed(11)
    expect(second.traceHash).toBe(first.traceHash)
    expect(await runSeed(12)).not.toHaveProperty('traceHash', first.traceHash)
  }, 60_000)
})

describe('a run with share groups', () => {
  test('passes and exercises every worker action', async () => {
    const { failure, counts, faults } = await runSeed(53, { queues: true })
    expect(failure).toBeUndefined()
    expect(faults.get('strikeQueue')).toBeGreaterThan(0)
    const names = ['jobsAccepted', 'jobsReleased', 'jobsRejected', 'deadLetters']
    expect(names.filter((name) => !(counts.get(name)! > 0))).toEqual([])
  }, 60_000)
})

describe('a run with a streams group', () => {
  test('passes, and exercises revocations, standbys, warm-ups and transactions', async () => {
    const { failure, counts, faults } = await runSeed(25, { streams: true })
    expect(failure).toBeUndefined()
    expect(faults.get('strikeRevocation')).toBeGreaterThan(0)
    const names = ['streamsRevocations', 'streamsStandbys', 'streamsWarmups', 'streamsCommits']
    expect(names.filter((name) => !(counts.get(name)! > 0))).toEqual([])
  }, 60_000)
})

describe('a run with tiered storage', () => {
  test('passes, and exercises uploading, reading and deleting objects', async () => {
    const { failure, counts, faults } = await runSeed(4, { tier: true })
    expect(failure).toBeUndefined()
    expect(faults.get('bucketFails')).toBeGreaterThan(0)
    expect(['put', 'get', 'delete'].filter((call) => !counts.has(`bucket ${call} done`))).toEqual([])
  }, 60_000)
})

describe('a run with two clusters', () => {
  test('passes, and produces the same trace when it is repeated', async () => {
    // This is one of the shortest seeds. Seeds that switch over to the other cluster take several seconds.
    const { failure, counts, traceHash } = await runSeed(48, { links: true })
    expect(failure).toBeUndefined()
    expect(counts.get('acknowledged')).toBeGreaterThan(0)
    expect(await runSeed(48, { links: true })).toMatchObject({ failure: undefined, traceHash })
  }, 60_000)
})

describe('the random run parameters', () => {
  const siteFaults: readonly (typeof faultKinds)[number][] = ['cutSites', 'loseSite']

  test('use three sites in about one run in 40, and enable site faults in exactly those runs', () => {
    const draws = Array.from({ length: 1_000 }, (_, seed) => drawRun(seed))
    const withSites = draws.filter(({ sites }) => sites !== undefined)
    expect(withSites.length).toBeGreaterThan(15)
    expect(withSites.length).toBeLessThan(40)
    for (const kind of siteFaults) expect(draws.filter(({ faults }) => faults.has(kind))).toEqual(withSites)
  })

  test('enable a streams group and the strikeRevocation fault for about one in eight seeds above 600', () => {
    const draws = Array.from({ length: 1_000 }, (_, index) => drawRun(601 + index))
    const having = draws.filter(({ faults }) => faults.has('strikeRevocation')).length
    expect(having).toBeGreaterThan(100)
    expect(having).toBeLessThan(160)
  })

  test('enable long absences for about one in ten seeds above 600, and removed files in most of those runs', () => {
    const draws = Array.from({ length: 1_000 }, (_, index) => drawRun(601 + index))
    const absences = draws.filter(({ faults, table }) => faults.has('absence') && table !== undefined)
    expect(absences.length).toBeGreaterThan(70)
    expect(absences.length).toBeLessThan(140)
    expect(absences.filter(({ faults }) => faults.has('removeFiles')).length).toBeGreaterThan(absences.length / 2)
  })

  test('enable each remaining kind of fault for only some of the seeds', () => {
    const draws = Array.from({ length: 500 }, (_, seed) => drawRun(seed))
    const covered = [...siteFaults, 'strikeRevocation', 'absence', 'removeFiles']
    for (const kind of faultKinds.filter((one) => !covered.includes(one))) {
      const having = draws.filter(({ faults }) => faults.has(kind)).length
      expect([kind, having > 50 && having < 350]).toEqual([kind, true])
    }
    const sizes = new Set(draws.map(({ nodeCount }) => nodeCount))
    expect(sizes).toEqual(new Set([3, 4, 5]))
  })
})

describe('docs/internals/testing.md', () => {
  test('lists every kind of fault', () => {
    const page = readFileSync(new URL('../../../../../docs/internals/testing.md', import.meta.url), 'utf8')
    expect(faultKinds.filter((kind) => !new RegExp(`\\b${kind}\\b`).test(page))).toEqual([])
  })
})
