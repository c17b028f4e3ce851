// Prints the failures from a jest JSON report, each with the first lines of its message.
import { existsSync, readFileSync } from 'node:fs'
import { relative } from 'node:path'
import { stripVTControlCharacters } from 'node:util'

const LINES_MAX = 12
const report = process.argv[2]
const files = existsSync(report) ? JSON.parse(readFileSync(report, 'utf8')).testResults : []
// A failed setup gives every test that depends on it the same message.
const printed = new Set()

for (const { name, status, message, assertionResults } of files) {
  if (status !== 'failed') continue
  const tests = assertionResults.filter((test) => test.status === 'failed')
  for (const { fullName, failureMessages } of tests.length > 0
    ? tests
    : [{ fullName: '', failureMessages: [message] }]) {
    console.log(`${relative('.', name)}: ${fullName}`)
    const lines = stripVTControlCharacters(failureMessages[0] ?? '')
      .split('\n')
      .filter((line) => line.trim() !== '')
    const excerpt = lines
      .slice(0, LINES_MAX)
      .map((line) => `    ${line.slice(0, 200)}`)
      .join('\n')
    if (!printed.has(excerpt)) console.log(excerpt)
    printed.add(excerpt)
  }
}
