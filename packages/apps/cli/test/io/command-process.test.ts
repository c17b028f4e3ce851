import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, jest, test } from '@jest/globals'
import { openProgram } from '../../src/io/command-process.ts'

const directory = mkdtempSync(join(tmpdir(), 'gregor-command-'))
afterAll(() => rmSync(directory, { recursive: true }))

const open = (...words: string[]) => openProgram(words, { keepsOutputFree: false })
const noInput = { value: Buffer.alloc(0), variables: {}, timeLimitMs: undefined }
const shell = async (line: string, input = {}) => (await open('sh', '-c', line)).run({ ...noInput, ...input })

test('passes the value unchanged on standard input, and sets the environment variables', async () => {
  const value = Buffer.from([0, 10, 255])
  const variables = { OUT: join(directory, 'value') }
  expect(await shell('cat >"$OUT"', { value, variables })).toEqual({ kind: 'exit', status: 0, stderr: '' })
  expect(readFileSync(variables.OUT)).toEqual(value)
})

test('reports the exit status of a command that does not read its input', async () => {
  expect(await shell('exit 65', { value: Buffer.alloc(1 << 20) })).toEqual({ kind: 'exit', status: 65, stderr: '' })
})

test('distinguishes between a signal and a timeout', async () => {
  expect(await shell('kill -KILL $$')).toEqual({ kind: 'signal', signal: 'SIGKILL', stderr: '' })
  expect(await shell('trap "exit 0" TERM; sleep 30 & wait', { timeLimitMs: 100 })).toEqual({
    kind: 'time-limit',
    stderr: ''
  })
})

test("forwards all of a command's standard error and returns its last 2 KiB", async () => {
  const write = jest.spyOn(process.stderr, 'write').mockImplementation((_, done: unknown) => {
    ;(done as () => void)()
    return true
  })
  const value = Buffer.from(`${'€'.repeat(100_000)}\u001B[31mfailed\u001B[0m\n`)
  const { stderr } = await shell('cat > /dev/stderr; exit 1', { value })
  const forwarded = Buffer.concat(write.mock.calls.map(([chunk]) => chunk as Buffer))
  write.mockRestore()
  expect(stderr).toBe(`…${'€'.repeat(677)}failed\n`)
  expect(forwarded.equals(value)).toBe(true)
})

test('does not wait for a background process that keeps standard error open', async () => {
  const variables = { DIRECTORY: directory }
  const line = '(while [ -d "$DIRECTORY" ]; do sleep 0.2; done) >/dev/null & exit 1'
  expect(await shell(line, { variables })).toEqual({ kind: 'exit', status: 1, stderr: '' })
})

test('checks that the program can be started before it runs any command', async () => {
  const script = join(directory, 'script')
  await expect(open('no-such-program')).rejects.toThrow('there is no program "no-such-program" in PATH')
  await expect(open('echo hello')).rejects.toThrow("write -- sh -c '…'")
  await expect(open(directory)).rejects.toThrow('there is no program')
  writeFileSync(script, '#!/bin/sh\n')
  await expect(open(script)).rejects.toThrow('chmod +x')
  writeFileSync(`${script}.dos`, '#!/bin/sh\r\n', { mode: 0o755 })
  await expect(open(`${script}.dos`)).rejects.toThrow(String.raw`specifies "/bin/sh\r"`)
})

test('if the program has been deleted, reports that it could not be started rather than that it failed', async () => {
  const script = join(directory, 'vanishing')
  writeFileSync(script, '#!/bin/sh\n', { mode: 0o755 })
  const program = await open(script)
  rmSync(script)
  expect(await program.run(noInput)).toMatchObject({ kind: 'not-started' })
})
