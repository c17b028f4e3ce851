import { spawnSync } from 'node:child_process'
import { appendFileSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals'
import { repository } from '../support/sources.ts'

/** Runs `npm run bench -- scale` without taking measurements. Returns the exit status and the errors. */
function benchScale(...args: readonly string[]): { readonly status: number | null; readonly errors: string } {
  const script = join(repository, 'scripts/bench/scale/main.mjs')
  const { status, stderr } = spawnSync(process.execPath, [script, ...args], { encoding: 'utf8' })
  return { status, errors: stderr }
}

const taken = { date: '2026-11-21', node: 'v20.0.0', cpu: '2 x any', load: 0.1, commit: 'abc', seconds: 4 }
const figures = {
  'record-size': {
    taken,
    points: [
      { recordBytes: 10, recordsPerSecond: 1_234_567, cpuMicrosPerRecord: 0.75, cpuMillisPerMegabyte: 75 },
      { recordBytes: 1_000_000, recordsPerSecond: 80, cpuMicrosPerRecord: 9000, cpuMillisPerMegabyte: 9 }
    ]
  },
  'partitions-at-rest': {
    taken,
    points: [
      { partitions: 0, memoryMb: 90, idleCpuPercent: 0, startSeconds: 2 },
      { partitions: 1000, memoryMb: 120, idleCpuPercent: 0.3, startSeconds: 2.5, bytesPerPartition: 30_000 }
    ],
    incomplete: 'it was stopped after 300 s'
  },
  'offered-load': { taken, points: [{ offered: 500, p50Ms: 3.1, p99Ms: 9.9, acknowledged: 500 }] }
}

describe('the scaling page', () => {
  test('the text and the plots match the stored measurements', () => {
    expect(benchScale('--check')).toEqual({ status: 0, errors: '' })
  })

  describe('when it is generated from other measurements', () => {
    let directory: string

    beforeEach(() => {
      directory = mkdtempSync(join(tmpdir(), 'gregor-scale-'))
      mkdirSync(join(directory, 'plots'))
      writeFileSync(join(directory, 'plots', 'scale.json'), JSON.stringify(figures))
      writeFileSync(join(directory, 'plots', 'of-old.svg'), '<svg/>')
      expect(benchScale('--render-only', '--out', directory)).toEqual({ status: 0, errors: '' })
    })

    afterEach(() => rmSync(directory, { recursive: true }))

    test('has a plot and a table for each measurement, and lists what was not measured', () => {
      expect(readdirSync(join(directory, 'plots')).sort()).toEqual([
        'offered-load.svg',
        'partitions-at-rest.svg',
        'record-size.svg',
        'scale.json'
      ])
      const page = readFileSync(join(directory, 'scale.md'), 'utf8')
      expect(page).toContain('(plots/record-size.svg)')
      expect(page).toContain('| 10 | 1,234,567 | 0.75 | 75 |')
      expect(page).toContain('| 0 | 90 | 0 | 2 |  |')
      expect(page).toContain('Points are missing: it was stopped after 300 s.')
      expect(page).toContain('Not measured yet: `npm run bench -- scale --only producers`.')
    })

    test.each(Object.entries(figures))(
      'each line in the plot of %s has one point per measurement',
      (name, { points }) => {
        const plot = readFileSync(join(directory, 'plots', `${name}.svg`), 'utf8')
        expect(plot).not.toMatch(/NaN|undefined|Infinity/)
        const lines = [...plot.matchAll(/<path d="([^"]*)"/g)].map(([, path]) => path!.match(/[ML]/g)!.length)
        expect(lines.length).toBeGreaterThan(1)
        expect(lines.filter((count) => count !== points.length)).toEqual([])
        const opened = plot.match(/<(?:svg|g|text|title)\b/g)!.length
        expect(plot.match(/<\/(?:svg|g|text|title)>/g)).toHaveLength(opened)
      }
    )

    test('the check fails if a plot was edited by hand or does not belong to any experiment', () => {
      expect(benchScale('--check', '--out', directory).status).toBe(0)
      appendFileSync(join(directory, 'plots', 'record-size.svg'), '<!-- better -->')
      writeFileSync(join(directory, 'plots', 'of-old.svg'), '<svg/>')
      const { status, errors } = benchScale('--check', '--out', directory)
      expect(status).toBe(1)
      expect(errors.match(/^plots\/\S+/gm)).toEqual(['plots/of-old.svg', 'plots/record-size.svg'])
    })
  })
})
