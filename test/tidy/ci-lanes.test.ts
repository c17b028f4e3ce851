// Tests how .ci/run collects the results of the lanes that it runs in parallel.
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { repository } from '../support/sources.ts'

/** Runs the script with the functions of .ci/lanes.sh, and returns what it printed and recorded. */
function runLanes(script: string): { output: string; counts: string; failures: string } {
  const cwd = mkdtempSync(join(tmpdir(), 'gregor-lanes-'))
  try {
    const setup = 'set -u; counts=counts failures=failures; touch counts failures; source "$0"; reset_lanes'
    const args = ['-c', `${setup}\n${script}`, join(repository, '.ci/lanes.sh')]
    const output = execFileSync('bash', args, { cwd, encoding: 'utf8', stdio: 'pipe' })
    const read = (name: string): string => readFileSync(join(cwd, name), 'utf8')
    return { output, counts: read('counts'), failures: read('failures') }
  } finally {
    rmSync(cwd, { recursive: true })
  }
}

test('join waits for a running lane and prints its output', () => {
  const result = runLanes('lane() { sleep 0.2; echo complete; }; begin lane; join lane')
  expect(result).toEqual({ output: 'complete\n', counts: '', failures: '' })
})

test('a finished lane passes even if bash no longer has its exit status', () => {
  // A `wait` without arguments discards the status of every job except the latest, as process ID reuse would.
  const result = runLanes('lane() { echo complete; }; begin lane; true & wait; join lane')
  expect(result).toEqual({ output: 'complete\n', counts: '', failures: '' })
})

test.each([
  ['is killed', 'kill -9 $BASHPID'],
  ['reads an unset variable', '{ echo "$missing"; } 2>/dev/null'],
  ['returns an error', 'return 1']
])('a lane that %s counts as a failure and is named in the summary', (_, command) => {
  const result = runLanes(`lane() { echo started; ${command}; echo complete; }; begin lane; join lane`)
  expect(result).toEqual({ output: 'started\n', counts: '0 1\n', failures: '--- the lane "lane" did not finish\n' })
})
