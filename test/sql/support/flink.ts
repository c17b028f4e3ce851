import { fileURLToPath } from 'node:url'
import type { LocalCluster } from '@gregor/server'
import { flinkGateway } from '../../../packages/apps/cli/src/io/flink-gateway.ts'
import { type Flink, startFlink } from '../../../scripts/tools/flink.mjs'
import { freePorts } from '../../support/brokers/ports.ts'
import { run, runOk, type RunResult } from '../../support/run.ts'
import { sql } from './sql.ts'

const inRepository = (path: string): string => fileURLToPath(new URL(`../../../${path}`, import.meta.url))

/** `FLINK=all npm test -- sql flink` also runs the tests that are too slow for every change. */
export const isThorough = process.env['FLINK'] === 'all'

export interface TestFlink extends Flink {
  /** Runs the statements in one session, and returns the rows of the last. */
  query(statements: readonly string[]): Promise<(readonly unknown[])[]>
  /** Throws if a job has failed, so that a test does not wait for its results. */
  checkJobs(): Promise<void>
  cancelJobs(): Promise<void>
}

/** Installs Flink if necessary, and starts it. */
export async function startTestFlink(): Promise<TestFlink> {
  await runOk(inRepository('scripts/install/flink.sh'), [], { timeoutMs: 600_000 })
  const flink = await startFlink(freePorts)
  const active = async () => (await flink.jobs()).filter(({ state }) => !['CANCELED', 'FINISHED'].includes(state))
  return {
    ...flink,
    query: (statements) =>
      flinkGateway(flink.gatewayUrl).withSession(async (send) => {
        for (const statement of statements.slice(0, -1)) await send(statement)
        return send(statements.at(-1)!)
      }),
    checkJobs: async () => {
      for (const { jid, name } of await active()) {
        const failure = await flink.failureOf(jid)
        if (failure !== undefined) throw new Error(`the Flink job ${name} failed: ${failure}`)
      }
    },
    cancelJobs: async () => {
      for (const { jid } of await active()) await flink.cancel(jid)
    }
  }
}

/** Runs `gregor sql flink`. */
export function gregorFlink({ layout }: Pick<LocalCluster, 'layout'>, ...args: string[]): Promise<RunResult> {
  const { kafkaPort, adminPort } = layout.brokers[0]!
  const environment = { GREGOR_BOOTSTRAP: `${layout.host}:${kafkaPort}`, GREGOR_ADMIN: `${layout.host}:${adminPort}` }
  return run(process.execPath, [inRepository('bin/gregor.cjs'), 'sql', 'flink', ...args], {
    environment,
    timeoutMs: 400_000
  })
}

/** Sorts the rows and rounds non-integer values, because their last digits depend on the order of summation. */
export const comparable = (rows: readonly unknown[]): string[] =>
  rows
    .map((row) =>
      JSON.stringify(row, (_, value: unknown) =>
        typeof value === 'number' && !Number.isInteger(value) ? Number(value.toPrecision(12)) : value
      )
    )
    .sort()

/** Returns a topic's record values as arrays. For a compacted topic, only the latest value for each key is included. */
export async function valuesOf(cluster: Pick<LocalCluster, 'layout'>, topic: string): Promise<unknown[][]> {
  const { rows } = await sql(cluster, `SELECT _value FROM "${topic}"`)
  return rows.map(([value]) => Object.values(JSON.parse(value as string) as object))
}
