// Tests how .ci/run and .ci/full count their steps. A step that did not pass must never look as if it had.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { run } from '../support/run.ts'
import { repository } from '../support/sources.ts'

/** Runs a script with the functions of .ci/steps.sh. `names` are the script's arguments. */
async function runSteps(script: string, ...names: readonly string[]) {
  const cwd = mkdtempSync(join(tmpdir(), 'gregor-steps-'))
  try {
    const args = ['-c', `source "$0"\n${script}\nfinish`, join(repository, '.ci/steps.sh'), ...names]
    const { code, stdout } = await run('bash', args, { cwd })
    return { code, total: stdout.trimEnd().split('\n').at(-1), stdout }
  } finally {
    rmSync(cwd, { recursive: true })
  }
}

/** A suite whose command writes this report to the file in its last argument, as jest does. */
const suiteWith = (report: object): string =>
  `suite tests bash -c 'echo "$0" >"\${2#*=}"' '${JSON.stringify({ success: true, testResults: [], ...report })}'`

test('the total counts each command once, and each test of a suite', async () => {
  const result = await runSteps(`step first true; ${suiteWith({ numPassedTests: 5 })}`)
  expect(result).toMatchObject({ code: 0, total: '6 passed, 0 failed' })
})

test('later steps run after a failure, and the summary repeats the end of its output', async () => {
  const result = await runSteps(`step first bash -c 'echo broken; exit 3'; step second true`)
  expect(result).toMatchObject({ code: 1, total: '1 passed, 1 failed' })
  expect(result.stdout).toContain('--- first\nIt ended with exit code 3 after 0 passed tests.\n    broken\n')
})

test('the summary names each failed test', async () => {
  const assertionResults = [{ status: 'failed', fullName: 'adds', failureMessages: ['Expected: 2'] }]
  const testResults = [{ name: 'sum.test.ts', status: 'failed', assertionResults }]
  const result = await runSteps(suiteWith({ success: false, numPassedTests: 2, testResults }))
  expect(result).toMatchObject({ code: 1, total: '2 passed, 1 failed' })
  expect(result.stdout).toContain('--- tests\nsum.test.ts: adds\n    Expected: 2\n')
})

test.each([
  ['runs no test', suiteWith({ numPassedTests: 0 })],
  ['exceeds its time', 'minutes=0.001 step slow sleep 30']
])('a step that %s fails', async (_, script) => {
  expect(await runSteps(script)).toMatchObject({ code: 1, total: '0 passed, 1 failed' })
})

test('arguments choose the steps, and an unknown name fails', async () => {
  const script = 'prepare tools true; step first false; step second true'
  expect(await runSteps(script, 'second')).toMatchObject({ code: 0, total: '2 passed, 0 failed' })
  expect(await runSteps(script, 'third')).toMatchObject({ code: 1, total: '1 passed, 1 failed' })
})

test('lists that run together are all awaited', async () => {
  const result = await runSteps('slow() { step one sleep 0.3; }; quick() { step two true; }; together slow quick')
  expect(result).toMatchObject({ code: 0, total: '2 passed, 0 failed' })
})

test.each([
  ['is killed', 'kill -9 $BASHPID'],
  ['reads an unset variable', 'echo "$missing"']
])('a list that %s counts as a failure and is named in the summary', async (_, command) => {
  const result = await runSteps(`list() { step one true; ${command}; step two true; }; together list`)
  expect(result).toMatchObject({ code: 1, total: '1 passed, 1 failed' })
  expect(result.stdout).toContain('--- list\nIt did not finish.\n')
})
