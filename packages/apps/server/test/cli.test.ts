import { afterEach, beforeEach, expect, jest, test } from '@jest/globals'
import { main } from '../src/cli.ts'

/** Runs the CLI in this process. These tests cover arguments that are rejected before the command starts. */
let output: string
beforeEach(() => {
  output = ''
  const hear = (text: unknown): boolean => {
    output += `${String(text)}\n`
    return true
  }
  jest.spyOn(console, 'error').mockImplementation(hear)
  jest.spyOn(process.stderr, 'write').mockImplementation(hear)
})
afterEach(() => {
  process.exitCode = undefined
  jest.restoreAllMocks()
})

test.each([
  [['bogus'], "gregor: unknown command 'bogus'; see --help"],
  [['topicz'], "gregor: unknown command 'topicz' (Did you mean topics?); see --help"],
  [['topics', 'describe'], "gregor: missing required argument 'topic'; see --help"],
  [['topics', 'list', '--bootstrap', 'x'], 'gregor: --bootstrap x: expected host:port[,host:port..], as in'],
  [['topics', 'create', 't', '-p', 'many'], 'Expected a whole number from 1 to 1000000'],
  [['topics', 'alter', 't'], 'gregor: nothing to change: use --partitions, --config or --delete-config'],
  [['configs', 'set', 'topic', 't', 'retention.ms'], 'Expected key=value'],
  [['configs', 'describe', 'user', 'u'], 'Allowed choices are topic, broker'],
  [
    ['groups', 'reset-offsets', 'g', '--to-latest'],
    'gregor: specify the partitions with either --topic or --all-topics'
  ],
  [
    ['groups', 'reset-offsets', 'g', '--all-topics'],
    'gregor: specify the new position with exactly one of --to-earliest, --to-latest'
  ],
  [
    ['groups', 'reset-offsets', 'g', '--all-topics', '--to-datetime', 'noon'],
    'gregor: noon is not a valid time: expected ISO'
  ]
])('%j is a usage error with a one-line message and exit code 2', async (args, message) => {
  await main(['node', 'gregor', ...args])
  expect(output).toContain(message)
  expect(output.trimEnd().split('\n')).toHaveLength(1)
  expect(process.exitCode).toBe(2)
})
