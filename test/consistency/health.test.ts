// Injects each kind of fault once under load, and keeps the fault in place until the health engine has reported it.
import { expect, test } from '@jest/globals'
import { HealthWatch } from '../support/brokers/health-watch.ts'
import { securedByRequest } from '../support/brokers/secured-cluster.ts'
import { startProcessSite } from './faults/process-site.ts'
import { runConsistency, smallSettings } from './run/run.ts'

const seed = Number(process.env['CONSISTENCY_SEED'] ?? 1)

// In the secured run, only the Kafka port has an authenticating proxy, so the test cannot reach the console or the
// admin port.
;(securedByRequest ? test.skip : test)(
  'the health engine names every kind of fault first and in time, and is silent between the faults',
  async () => {
    const print = (line: string): void => void process.stdout.write(`${line}\n`)
    const site = await startProcessSite(smallSettings)
    const health = new HealthWatch(site)
    const report = await runConsistency(site, { seed, minutes: 15, print, health })
    expect(report.anomalies.slice(0, 10)).toEqual([])
    expect(new Set(report.strikes.map(({ kind }) => kind)).size).toBe(20 - site.left.length)
  },
  20 * 60_000
)
