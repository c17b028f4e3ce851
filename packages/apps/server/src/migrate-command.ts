import { resolve } from 'node:path'
import { noMetrics, silentLogger } from '@gregor/base'
import { run } from '@gregor/cli/io/run'
import { checkResultOf, migrate, MigrationRefused, outcomeText, type Plan, planText, verdictOf } from '@gregor/migrate'
import { StoreError } from '@gregor/tls'
import { CommandError } from '@gregor/cli/errors'
import type { Report } from '@gregor/cli'
import type { NodeConfig } from './config/node-config.ts'
import { nodeRandom } from './io/node-ports.ts'
import { openTls } from './io/network/open-tls.ts'
import { readKafkaConfig } from './io/read-config.ts'
import { sizeThreadPool } from './tuning/io/thread-pool.ts'

export interface MigrateOptions {
  /** Kafka's `server.properties`. */
  readonly from: string
  readonly dryRun?: true
  readonly json?: true
}

/** `gregor migrate`: migrates the directories of a stopped Apache Kafka node. Returns the exit code. */
export function runMigrate(options: MigrateOptions): Promise<number> {
  return run(options, async () => {
    const config = readKafkaConfig(options.from, (problem) => abort([problem]))
    sizeThreadPool(config!.logDirs.length)
    return migrateNode(config!, options).catch((error: unknown) => {
      if (error instanceof MigrationRefused) abort(error.reasons)
      if (error instanceof StoreError) abort([`${options.from}: ${error.message}`])
      throw error
    })
  })
}

async function migrateNode(config: NodeConfig, { from, dryRun, json }: MigrateOptions): Promise<Report> {
  // Verify that Gregor can start with the key stores that Kafka used.
  await openTls({ config, logger: silentLogger, metrics: noMetrics })
  let plan: Plan | undefined
  const outcome = await migrate(config, {
    isDryRun: dryRun === true,
    random: nodeRandom,
    onPlan: (found) => {
      plan = { ...found, notes: [...found.notes, ...config.warnings.map((warning) => warning.replace(/\.$/, ''))] }
      if (json !== true) console.log(`${planText(plan)}\n`)
    }
  })
  const start = `gregor server ${shellWord(resolve(from))}`
  const result = outcome === 'in use' ? await checkResultOf(config) : undefined
  const check = result && { verdict: verdictOf(result), ...result }
  return {
    json: { outcome, ...plan, start, check },
    text: outcomeText(outcome, start, result),
    healthy: check?.verdict !== 'failed'
  }
}

function abort(reasons: readonly string[]): never {
  const list =
    reasons.length === 1
      ? reasons[0]!
      : `this node cannot be migrated:\n${reasons.map((reason) => `- ${reason}`).join('.\n')}`
  throw new CommandError(`${list}.\nNothing was changed.`)
}

const shellWord = (word: string): string =>
  /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`
