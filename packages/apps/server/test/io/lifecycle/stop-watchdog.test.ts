import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, expect, test } from '@jest/globals'

const compiled = new URL('../../../dist/io/lifecycle/stop-watchdog.js', import.meta.url)

/** A program that starts the watchdog, prints a message, and runs until its input closes. */
const program = (stoppedMs: number): string => `
const { startStopWatchdog } = await import(${JSON.stringify(compiled)})
startStopWatchdog({ stoppedMs: ${stoppedMs}, nodeId: 7, logger: { info: (_, text) => console.log(text) } })
process.stdin.on('end', () => process.stdin.unref()).resume()
console.log('watched')`

let child: ChildProcess | undefined
afterEach(() => {
  child?.kill('SIGKILL')
})

async function startWatched(
  stoppedMs: number,
  env = process.env
): Promise<{ child: ChildProcess; output: () => string }> {
  const started = spawn(process.execPath, ['--input-type=module', '-e', program(stoppedMs)], { env })
  child = started
  let text = ''
  for (const stream of [started.stdout, started.stderr])
    stream.on('data', (chunk: Buffer) => (text += chunk.toString()))
  while (!text.includes('watched')) await once(started.stdout, 'data')
  return { child: started, output: () => text }
}

test('stopped.process.kill.ms: a process is killed if it stays suspended for this long, and the reason is logged', async () => {
  const { child: watched, output } = await startWatched(400)
  const ended = once(watched, 'close')
  watched.kill('SIGSTOP')
  expect(await ended).toEqual([null, 'SIGKILL'])
  const line = output()
    .split('\n')
    .find((text) => text.startsWith('{'))!
  expect(JSON.parse(line)).toMatchObject({
    level: 50,
    node: 7,
    msg: expect.stringContaining(`process ${watched.pid} was stopped (SIGSTOP) for 400 ms`)
  })
  expect(JSON.parse(line).time).toMatch(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.000Z$/)
})

test('a process that is suspended only briefly resumes and exits normally', async () => {
  const { child: watched } = await startWatched(60_000)
  watched.kill('SIGSTOP')
  watched.kill('SIGCONT')
  const ended = once(watched, 'close')
  watched.stdin!.end()
  // 'close' fires only after every process has closed the output, so the watchdog must have exited too.
  expect(await ended).toEqual([0, null])
})

test("the watchdog does not run the user's .bashrc", async () => {
  const home = mkdtempSync(join(tmpdir(), 'gregor-home-'))
  try {
    writeFileSync(join(home, '.bashrc'), 'echo from bashrc >&2')
    // Like a service manager, this passes no SHLVL. bash reads the file only in a top-level shell.
    const { child: watched, output } = await startWatched(400, { HOME: home, PATH: process.env['PATH'] })
    watched.kill('SIGSTOP')
    await once(watched, 'close')
    expect(output()).toContain('has been killed')
    expect(output()).not.toContain('from bashrc')
  } finally {
    rmSync(home, { recursive: true })
  }
})
