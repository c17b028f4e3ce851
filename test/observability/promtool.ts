import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { run } from '../support/run.ts'
import { deployed, program } from './prometheus.ts'

export interface Series {
  readonly series: string
  readonly values: string
}

/** Runs unit tests for the alert rules, and returns the output of promtool. */
export async function testRules(tests: readonly object[], evaluationInterval = '1m'): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'gregor-rules-'))
  try {
    const file = join(directory, 'tests.yml')
    const rules = [join(deployed, 'alerts.yml')]
    // JSON is valid YAML.
    await writeFile(file, JSON.stringify({ rule_files: rules, evaluation_interval: evaluationInterval, tests }))
    const { stdout, stderr } = await run(program('promtool'), ['test', 'rules', file], { timeoutMs: 300_000 })
    return stdout + stderr
  } finally {
    await rm(directory, { recursive: true })
  }
}
