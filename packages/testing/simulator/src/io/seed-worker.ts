import { runSeed } from '../run/run-seed.ts'
import type { SeedTask, SeedResult } from './seed-messages.ts'

/** Every Nth seed runs twice, to verify that both runs produce the same trace. */
const REPEAT_EVERY = { oneCluster: 50, links: 15 }

// Exit if the parent process dies.
process.on('disconnect', () => process.exit(1))
process.on('message', (task: SeedTask) => void work(task))

async function work({ seed, ...forced }: SeedTask): Promise<void> {
  const report = await runSeed(seed, forced)
  const again =
    seed % REPEAT_EVERY[forced.links ? 'links' : 'oneCluster'] === 0 ? await runSeed(seed, forced) : undefined
  const repeats = again === undefined || again.traceHash === report.traceHash
  const result: SeedResult = {
    seed,
    failure: repeats
      ? report.failure
      : { invariant: 'D1', message: `two runs differ: trace ${report.traceHash} and ${again.traceHash}` },
    traceHash: report.traceHash,
    simulatedMs: report.simulatedMs,
    events: report.events,
    faults: Object.fromEntries(report.faults),
    counts: Object.fromEntries(report.counts)
  }
  process.send?.(result)
}
