// `node report.mjs STEP EXIT_CODE`: prints how many tests of a step passed and how many failed, and describes the
// failures in STEP.failures. A step without a jest report in STEP.json counts as one test.
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { relative } from 'node:path'
import { stripVTControlCharacters } from 'node:util'

const LINES_MAX = 12
const [step, exitCode] = process.argv.slice(2)
const report = existsSync(`${step}.json`) ? JSON.parse(readFileSync(`${step}.json`, 'utf8')) : undefined
const passed = report?.numPassedTests ?? (exitCode === '0' ? 1 : 0)
const failures = (report?.testResults ?? []).flatMap(failuresOf)
// A pattern that matches no test must not pass.
if (failures.length === 0 && (exitCode !== '0' || passed === 0 || report?.success === false)) {
  const title = `It ended with exit code ${exitCode} after ${passed} passed tests.`
  failures.push({ title, lines: linesOf(readFileSync(`${step}.log`, 'utf8')).slice(-LINES_MAX) })
}
writeFileSync(`${step}.failures`, describe(failures))
console.log(`${passed} ${failures.length}`)

function failuresOf({ name, status, message, assertionResults }) {
  if (status !== 'failed') return []
  const tests = assertionResults.filter((test) => test.status === 'failed')
  return (tests.length > 0 ? tests : [{ fullName: '', failureMessages: [message] }]).map((test) => ({
    title: `${relative('.', name)}: ${test.fullName}`,
    lines: linesOf(test.failureMessages[0] ?? '').slice(0, LINES_MAX)
  }))
}

function linesOf(text) {
  return stripVTControlCharacters(text)
    .split('\n')
    .filter((line) => line.trim() !== '')
}

/** A failed setup gives the same message to every test that depends on it, so each message appears once. */
function describe(all) {
  const excerpts = all.map(({ lines }) => lines.map((line) => `    ${line.slice(0, 200)}\n`).join(''))
  const isFirst = (index) => excerpts.indexOf(excerpts[index]) === index
  return all.map(({ title }, index) => `${title}\n${isFirst(index) ? excerpts[index] : ''}`).join('')
}
