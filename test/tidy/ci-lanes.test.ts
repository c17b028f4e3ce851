// Tests how .ci/run collects the results of the lanes that it runs in parallel.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { runOk } from '../support/run.ts'
import { repository } from '../support/sources.ts'

/** Runs the script with the functions of .ci/lanes.sh, and returns what it printed and recorded. */
async function runLanes(script: string): Promise<{ output: string; counts: string; failures: string }> {
  const cwd = mkdtempSync(join(tmpdir(), 'gregor-lanes-'))
  try {
    const setup = 'set -u; counts=counts failures=failures; touch counts failures; source "$0"; reset_lanes'
    const args = ['-c', `${setup}\n${script}`, join(repository, '.ci/lanes.sh')]
    const { stdout: output } = await runOk('bash', args, { cwd })
    const read = (name: string): string => readFileSync(join(cwd, name), 'utf8')
    return { output, counts: read('counts'), failures: read('failures') }
  } finally {
    rmSync(cwd, { recursive: true })
  }
}

test('join waits for a running lane and prints its output', async () => {
  const result = await runLanes('lane() { sleep 0.2; echo complete; }; begin lane; join lane')
  expect(result).toEqual({ output: 'complete\n', counts: '', failures: '' })
})

test('a finished lane passes even if bash no longer has its exit status', async () => {
  // A `wait` without arguments discards the exit status of every job except the latest. This simulates the effect of
  // process ID reuse.
  const result = await runLanes('lane() { echo complete; }; begin lane; true & wait; join lane')
  expect(result).toEqual({ output: 'complete\n', counts: '', failures: '' })
})

test.each([
  ['is killed', 'kill -9 $BASHPID'],
  ['reads an unset variable', '{ echo "$missing"; } 2>/dev/null'],
  ['returns an error', 'return 1']
])('a lane that %s counts as a failure and is named in the summary', async (_, command) => {
  const result = await runLanes(`lane() { echo started; ${command}; echo complete; }; begin lane; join lane`)
  expect(result).toEqual({ output: 'started\n', counts: '0 1\n', failures: '--- the lane "lane" did not finish\n' })
})
