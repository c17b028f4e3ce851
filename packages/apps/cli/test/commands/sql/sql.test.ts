// Runs the command against a mock of the admin port.
import { once } from 'node:events'
import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { setTimeout as wait } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { sql, type SqlOptions } from '../../../src/commands/sql/sql.ts'
import type { Prompt, PromptOptions, SqlTerminal } from '../../../src/commands/sql/terminal.ts'
import { adminHttp, adminHttpStream } from '../../../src/io/admin-http.ts'
import type { TerminalSession } from '../../../src/terminal-session.ts'

const head = (types: Record<string, string>, key?: string[]): string =>
  JSON.stringify({ columns: Object.entries(types).map(([name, type]) => ({ name, type })), key })
const end = (summary: object = {}): string =>
  JSON.stringify({
    end: { rows: 1, recordsRead: 0, bytesRead: 0, badRecords: 0, warnings: [], elapsedMs: 5, ...summary }
  })
const lines = (...texts: string[]): string => `${texts.join('\n')}\n`
const oneRow = lines(head({ n: 'INTEGER' }), '{"row":[1]}')

const rejected = '{"progress":{"rejectedRecords":2,"lastRejection":"offset 7 of t-0: late"}}'

let endlessClosed: Promise<unknown>
let finishSlow: (() => unknown) | undefined
const responses: Record<string, (response: ServerResponse) => unknown> = {
  one: (response) => response.end(oneRow + lines(end())),
  values: (response) =>
    response.end(
      lines(
        head({ id: 'BIGINT', price: 'DECIMAL(38,2)', note: 'VARCHAR', tags: 'BIGINT[]' }),
        String.raw`{"row":[9007199254740993,-12345678901234567890.10,"=1+1",[9007199254740993,2]]}`,
        `{"row":[2,null,"\\u001b[2J\u009b, \\"x\\"",null]}`,
        '{"row":[3,0.50,"",[]]}',
        end({ warnings: ['1 record is bad: \u001B[2J'] })
      )
    ),
  'SELECT\n\tFORM t': (response) =>
    response.writeHead(400).end(lines('{"error":{"kind":"syntax","message":"Syntax error.","line":2,"column":7}}')),
  'CREATE STREAM s': (response) => response.end(lines(end({ message: 'Created the stream s.' }))),
  login: (response) => response.writeHead(401).end('{"error_code":40101,"message":"Log in."}'),
  silent: () => {},
  stalled: (response) => response.write(oneRow),
  slow: (response) => (finishSlow = () => response.end(oneRow + lines(end()))),
  unfinished: (response) => response.end(oneRow),
  broken: (response) => response.write(`${oneRow}{"row":[2`, () => response.destroy()),
  endless(response) {
    endlessClosed = once(response, 'close')
    response.write(lines(head({ n: 'INTEGER' })) + lines('{"row":[1]}').repeat(1000))
  },
  view: (response) => response.write(lines(head({ n: 'INTEGER' }, ['n']), '{"row":[1]}', '{"deleted":[1]}', rejected))
}
const received: string[] = []
const server = createServer((request, response) => {
  if (request.method === 'GET') return
  void json(request).then((body) => {
    const { sql: text } = body as { sql: string }
    received.push(request.url!.endsWith('follow=true') ? `follow ${text}` : text)
    responses[text]!(response)
  })
})
beforeAll(() => once(server.listen(0, '127.0.0.1'), 'listening'))
afterAll(() => void server.close())

interface Scene {
  readonly terminal?: Partial<SqlTerminal>
  readonly isTerminal?: boolean
  /** Handles the requests that check whether the broker still responds. */
  readonly probe?: TerminalSession['http']
  readonly onPrint?: (stop: () => void) => void
}

async function run(script: string | undefined, options: SqlOptions = {}, scene: Scene = {}) {
  const stopping = new AbortController()
  const outcome = { stdout: '', stderr: '', error: undefined as string | undefined }
  received.length = 0
  const session: Partial<TerminalSession> = {
    cluster: { metadata: async () => ({ clusterId: 'c', topics: [] }) } as never,
    adminAddress: { host: '127.0.0.1', port: (server.address() as AddressInfo).port },
    http: async (...call) =>
      (received.length > 0 ? scene.probe?.(...call) : undefined) ?? {
        status: 200,
        text: '{"scope":{"clusters":{"kafka-cluster":"c"}}}'
      },
    pause: (_, signal) => wait(10, undefined, { signal }).catch(() => {}),
    httpStream: (...call) => adminHttpStream({ timeoutMs: 30_000 }, ...call),
    stopping: stopping.signal,
    terminal: scene.isTerminal ?? false,
    remark: (line) => void (outcome.stderr += `${line}\n`),
    async print(bytes) {
      outcome.stdout += Buffer.from(bytes).toString()
      scene.onPrint?.(() => stopping.abort())
    },
    async *input() {
      yield Buffer.from('\uFEFFone;\nSELECT\n\tFORM t;\none;\none')
    }
  }
  const terminal = { isInteractive: false, isOutputClosed: () => false, newMeter: () => undefined, ...scene.terminal }
  await sql(terminal as SqlTerminal, session as TerminalSession, script, options).catch(
    (error: Error) => (outcome.error = error.message)
  )
  return outcome
}

describe('the output preserves every digit and escapes unsafe characters', () => {
  test('as a table', async () => {
    expect(await run('values')).toEqual({
      stdout: lines(
        '              id                     price  note              tags',
        '----------------  ------------------------  ----------------  --------------------',
        '9007199254740993  -12345678901234567890.10  =1+1              [9007199254740993,2]',
        String.raw`               2                      NULL  \x1b[2J\x9b, "x"  NULL`,
        '               3                      0.50                    []'
      ),
      stderr: lines(String.raw`warning: 1 record is bad: \x1b[2J`)
    })
  })

  test('as CSV', async () => {
    expect((await run('values', { csv: true }, { isTerminal: true })).stdout).toBe(
      lines(
        'id,price,note,tags',
        `9007199254740993,-12345678901234567890.10,'=1+1,"[9007199254740993,2]"`,
        String.raw`2,,"\x1b[2J\x9b, ""x""",`,
        '3,0.50,"",[]'
      )
    )
  })

  test('as JSON', async () => {
    expect((await run('values; CREATE STREAM s', { json: true })).stdout).toBe(
      lines(
        '{"id":9007199254740993,"price":-12345678901234567890.10,"note":"=1+1","tags":[9007199254740993,2]}',
        String.raw`{"id":2,"price":null,"note":"\u001b[2J\u009b, \"x\"","tags":null}`,
        '{"id":3,"price":0.50,"note":"","tags":[]}',
        '{"message":"Created the stream s."}'
      )
    )
  })
})

test('a script stops at the first error, and shows where the error is', async () => {
  const { error } = await run(undefined, { file: 'q.sql' })
  expect(error).toBe('q.sql:3: Syntax error.\n    FORM t;\n         ^\n2 later statements were not run.')
  expect(received).toEqual(['one', 'SELECT\n\tFORM t'])
})

test.each(['unfinished', 'broken'])('the command fails if the response is %s', async (script) => {
  expect(await run(script, { csv: true })).toMatchObject({ error: expect.stringMatching('result is incomplete') })
})

test.each<[string, SqlOptions, string]>([
  ['login', {}, 'Log in.'],
  ['-- nothing', {}, 'there is no statement'],
  ['one', { file: 'q.sql' }, 'not both'],
  ['one; CREATE STREAM s', { follow: true }, '--follow needs a SELECT']
])('explains why %j with %j fails', async (script, options, message) => {
  expect(await run(script, options)).toEqual({ stdout: '', stderr: '', error: expect.stringMatching(message) })
})

test('rows are printed while the query runs, and stopping the query early is an error unless the output pipe was closed', async () => {
  const onPrint = (stop: () => void) => stop()
  expect(await run('endless', {}, { onPrint })).toMatchObject({ error: 'The query was cancelled.' })
  await endlessClosed
  const terminal = { isOutputClosed: () => true }
  expect(await run('endless', {}, { onPrint, terminal })).toMatchObject({ error: undefined, stderr: '' })
})

test('--follow applies to the last statement, marks deleted rows, and ends without an error', async () => {
  const onPrint = (stop: () => void) => received.length === 2 && stop()
  expect(await run('one; view', { csv: true, follow: true }, { onPrint })).toEqual({
    stdout: lines('n', '1', 'n,_deleted', '1,false', '1,true'),
    stderr: lines('warning: The result leaves out 2 late or bad records. The last one is at offset 7 of t-0: late')
  })
  expect(received).toEqual(['one', 'follow view'])
})

test('the prompt joins lines, and continues after an error, a cancelled query and a discarded statement', async () => {
  const typed = ['SELECT', '\tFORM t;', 'endless;', 'discarded', 'interrupted', 'one;', 'exit']
  const [labels, history]: [string[], string[]] = [[], []]
  let interrupt: () => void
  function openPrompt(options: PromptOptions): Prompt {
    ;({ interrupt } = options)
    async function read(label: string) {
      const line = typed[labels.push(label.trim()) - 1]!
      return line === 'interrupted' ? line : { line }
    }
    return { read, remember: (entry) => void history.push(entry), close() {} }
  }
  const onPrint = () => received.at(-1) === 'endless' && interrupt()
  const { stderr, error } = await run(undefined, {}, { terminal: { isInteractive: true, openPrompt }, onPrint })
  expect(error).toBeUndefined()
  expect(stderr).toMatch(/error: line 2: Syntax error\.\n.*\n.*\nerror: The query was cancelled\.\n$/)
  expect(labels.join(' ')).toBe('sql> ...> sql> sql> ...> sql> sql>')
  expect(history.filter(Boolean)).toEqual(['SELECT FORM t;', 'endless;', 'one;'])
  expect(received.at(-1)).toBe('one')
})

describe('a broker that sends nothing', () => {
  const probe: Scene['probe'] = (...call) => adminHttp({ timeoutMs: 200 }, ...call)

  test.each(['silent', 'stalled'])('causes the statement to time out if the broker is frozen: %s', async (script) => {
    const { error } = await run(script, {}, { probe })
    expect(error).toMatch(/^the SQL service at 127.0.0.1:\d+ did not respond: timed out after 200 ms$/)
  })

  test('does not cause a timeout as long as it still responds to other requests', async () => {
    let probes = 0
    const respond = async () => {
      if (++probes === 3) finishSlow!()
      return { status: 200, text: '' }
    }
    expect(await run('slow', { csv: true }, { probe: respond })).toEqual({ stdout: 'n\n1\n', stderr: '' })
  })
})
