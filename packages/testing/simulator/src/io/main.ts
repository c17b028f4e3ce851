import { execFileSync } from 'node:child_process'
import { parseArgs } from 'node:util'
import { runSeed } from '../run/run-seed.ts'
import { consoleLogger } from './console-logger.ts'
import { runSeeds } from './seed-pool.ts'
import { Tally } from './tally.ts'

const usage = `npm run simulate -- --seed N [--log] [--trace]       run one seed with full output\nnpm run simulate -- [--first N] --seeds M             run seeds N … N + M - 1\nnpm run simulate -- [--first N] --minutes M           run seeds from N for M minutes\n   --jobs N   number of processes (default 2)    --stop   stop at the first failure\n   --queues   use share groups in every run    --tier   use tiered storage in every run\n   --streams  use a streams group in every run\n   --sites    place the nodes in three sites in every run\n   --absences use long absences and removed files in every run without sites or a bucket\n   --links    run two clusters with a link between them`

const SEEDS_PER_PROGRESS_LINE = 1_000

type Flags = Readonly<
  Record<'log' | 'trace' | 'queues' | 'streams' | 'tier' | 'sites' | 'absences' | 'links' | 'stop', boolean>
>

async function main(): Promise<number> {
  const { values } = parseArgs({
    options: {
      seed: { type: 'string' },
      first: { type: 'string', default: '1' },
      seeds: { type: 'string' },
      minutes: { type: 'string' },
      jobs: { type: 'string', default: '2' },
      log: { type: 'boolean', default: false },
      trace: { type: 'boolean', default: false },
      queues: { type: 'boolean', default: false },
      streams: { type: 'boolean', default: false },
      tier: { type: 'boolean', default: false },
      sites: { type: 'boolean', default: false },
      absences: { type: 'boolean', default: false },
      links: { type: 'boolean', default: false },
      stop: { type: 'boolean', default: false }
    }
  })
  const { seed, first, seeds, minutes, jobs } = values
  if (seed !== undefined) return one(whole('seed', seed), values)
  if (seeds === undefined && minutes === undefined) {
    console.error(usage)
    return 2
  }
  const count = seeds === undefined ? Number.POSITIVE_INFINITY : whole('seeds', seeds)
  const forMs = minutes === undefined ? Number.POSITIVE_INFINITY : whole('minutes', minutes) * 60_000
  return many({ first: whole('first', first), count, forMs, jobs: whole('jobs', jobs) }, values)
}

async function one(seed: number, options: Flags): Promise<number> {
  const report = await runSeed(seed, {
    queues: options.queues,
    streams: options.streams,
    tier: options.tier,
    sites: options.sites,
    absences: options.absences,
    links: options.links,
    ...(options.log ? { logger: consoleLogger } : {}),
    ...(options.trace ? { onTrace: (line: string) => void process.stdout.write(line) } : {})
  })
  if (report.failure !== undefined) console.log(report.notes.join('\n'))
  const counts = [...report.faults, ...report.counts].map(([name, count]) => `${name} ${count}`).join(', ')
  console.log(
    `seed ${seed} on ${commit()}: ${(report.simulatedMs / 1_000).toFixed(1)} s simulated, ${report.events} events`
  )
  console.log(`trace ${report.traceHash}; ${counts}`)
  console.log(report.failure === undefined ? 'clean' : `FAILED ${report.failure.message}`)
  return report.failure === undefined ? 0 : 1
}

async function many(
  { first, count, forMs, jobs }: Readonly<Record<'first' | 'count' | 'forMs' | 'jobs', number>>,
  { stop, queues, streams, tier, sites, absences, links }: Flags
): Promise<number> {
  const tally = new Tally()
  const startMs = performance.now()
  let given = 0
  await runSeeds({
    jobs,
    next: () => {
      const over = given >= count || performance.now() - startMs > forMs || (stop && tally.failures > 0)
      return over ? undefined : { seed: first + given++, queues, streams, tier, sites, absences, links }
    },
    onResult: (result) => {
      tally.add(result)
      if (tally.seeds % SEEDS_PER_PROGRESS_LINE === 0)
        console.error(`${tally.seeds} seeds, ${tally.failures} failed so far`)
      if (result.failure === undefined) return
      console.log(`seed ${result.seed} on ${commit()} FAILED ${result.failure.message.slice(0, 400)}`)
      console.log(
        `  to reproduce: npm run simulate -- --seed ${result.seed}${queues ? ' --queues' : ''}${streams ? ' --streams' : ''}${tier ? ' --tier' : ''}${sites ? ' --sites' : ''}${absences ? ' --absences' : ''}${links ? ' --links' : ''}`
      )
    }
  })
  console.log(tally.text(performance.now() - startMs, jobs))
  return tally.failures === 0 ? 0 : 1
}

function whole(name: string, text: string): number {
  if (/^\d{1,12}$/.test(text)) return Number(text)
  throw new Error(`--${name} is ${text}: expected a whole number`)
}

function commit(): string {
  try {
    return execFileSync('git', ['rev-parse', '--short', 'HEAD'], {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore']
    }).trim()
  } catch {
    return 'an unknown commit'
  }
}

main().then(
  (code) => (process.exitCode = code),
  (error: unknown) => {
    console.error(error instanceof Error ? error.message : error)
    console.error(usage)
    process.exitCode = 2
  }
)
