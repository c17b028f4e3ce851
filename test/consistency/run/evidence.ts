import { createWriteStream } from 'node:fs'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { finished } from 'node:stream/promises'
import type { TestCluster } from '../../support/brokers/cluster.ts'
import { repository } from '../../support/sources.ts'
import { type RunReport, reportLines } from './report.ts'

/**
 * Saves the report, history and broker logs of a failed run. The history has one entry per line. Returns the directory.
 */
export async function keepEvidence(report: RunReport, output: TestCluster['output']): Promise<string> {
  const directory = join(repository, '.tmp', 'consistency', `seed-${report.seed}`)
  await mkdir(directory, { recursive: true })
  await writeFile(join(directory, 'report.txt'), `${reportLines(report).join('\n')}\n`)
  await writeFile(join(directory, 'brokers.log'), output.map(({ broker, line }) => `${broker} | ${line}\n`).join(''))
  const file = createWriteStream(join(directory, 'history.jsonl'))
  for (const [list, entries] of Object.entries(report.history)) {
    for (const entry of entries) file.write(`${JSON.stringify({ list, entry })}\n`)
  }
  file.end()
  await finished(file)
  return directory
}

/** Returns the brokers' last warnings and errors, because a CI machine may keep only the printed output. */
export function lastWarnings(output: TestCluster['output']): string[] {
  const warnings = output.filter(({ line }) => /"level":[4-6]0,/.test(line))
  return warnings.slice(-10).map(({ line }) => line.slice(0, 400))
}
