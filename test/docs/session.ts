import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtemp, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePortRange } from '../support/brokers/ports.ts'
import { type RunResult, run } from '../support/run.ts'
import { repository } from '../support/sources.ts'
import { until } from '../support/until.ts'

/** The first port of each range that the docs use. Pages use up to four consecutive ports. */
const shown = { kafka: 9092, rpc: 19_092, admin: 9644 } as const
const portsOfAPage = 4
const startMs = 180_000
const commandMs = 240_000

/**
 * Simulates a user's terminals in a directory that looks like a clone of the repository. If a block exports a variable
 * or defines a function, later blocks can see it.
 */
export interface Session {
  /** Replaces the ports in a page's text with this session's ports. */
  localized(text: string): string
  /** Runs a block to completion. */
  run(text: string): Promise<RunResult>
  /** Runs a JavaScript program from a documentation page. */
  runScript(text: string): Promise<RunResult>
  /** Starts a long-running block and waits until it has printed `text`. */
  start(block: string, text: string): Promise<void>
  /** Sends Ctrl-C to every terminal in reverse order, waits for the processes to exit, and deletes the directory. */
  close(): Promise<void>
}

/**
 * `keepsPorts` leaves a page's ports unchanged. It is for brokers that run in containers, where the ports are always
 * free.
 */
export async function openSession({ keepsPorts = false } = {}): Promise<Session> {
  const directory = await mkdtemp(join(tmpdir(), 'gregor-docs-'))
  for (const name of ['package.json', 'node_modules', 'scripts', 'packages', 'deploy', 'docker-compose.yml']) {
    await symlink(join(repository, name), join(directory, name))
  }
  const freeRow = () => freePortRange(portsOfAPage)
  const first = { kafka: await freeRow(), rpc: await freeRow(), admin: await freeRow() }
  const ports = new Map<string, number>()
  for (const kind of keepsPorts ? [] : (['kafka', 'rpc', 'admin'] as const)) {
    for (let index = 0; index < portsOfAPage; index++) ports.set(String(shown[kind] + index), first[kind] + index)
  }
  const environment = {
    GREGOR_PORT: String(first.kafka),
    GREGOR_RPC_PORT: String(first.rpc),
    GREGOR_ADMIN_PORT: String(first.admin),
    GREGOR_BOOTSTRAP: `127.0.0.1:${first.kafka}`
  }
  const state = join(directory, '.exported')
  await writeFile(state, '')
  const open: ChildProcess[] = []

  /**
   * The script runs in the session's directory and inherits the variables that earlier blocks exported. It saves the
   * variables that it exports. It stops at the first command that fails.
   */
  const script = (text: string) =>
    `cd ${directory}\n. ${state}\ntrap '(export -p; declare -f) >${state}' EXIT\nset -e\n${session.localized(text)}\n`

  const session: Session = {
    localized: (text) => text.replaceAll(/\b\d{4,5}\b/g, (number) => String(ports.get(number) ?? number)),
    run: (text) => run('bash', ['-c', script(text)], { environment, timeoutMs: commandMs }),
    async runScript(text) {
      const file = join(repository, '.tmp', `docs-${process.pid}.mjs`)
      await writeFile(file, session.localized(text))
      try {
        return await run(process.execPath, [file], { timeoutMs: commandMs })
      } finally {
        await rm(file)
      }
    },
    async start(block, text) {
      // The block gets its own process group, because a terminal sends Ctrl-C to the whole group.
      const child = spawn('bash', ['--norc', '-c', script(block)], {
        detached: true,
        stdio: ['ignore', 'pipe', 'pipe'],
        env: { ...process.env, ...environment }
      })
      open.push(child)
      let printed = ''
      for (const stream of [child.stdout, child.stderr]) {
        stream.setEncoding('utf8').on('data', (chunk: string) => (printed += chunk))
      }
      const ending = () => child.exitCode ?? child.signalCode
      await until(text, () => printed.includes(text) || ending() !== null, startMs).catch(() => {})
      if (printed.includes(text)) return
      throw new Error(`"${block}" did not print "${text}" (exit status: ${ending() ?? 'still running'}):\n${printed}`)
    },
    async close() {
      for (const child of open.toReversed()) await interrupt(child)
      await rm(directory, { recursive: true, force: true })
    }
  }
  return session
}

async function interrupt(child: ChildProcess): Promise<void> {
  if (child.exitCode !== null || child.signalCode !== null) return
  const closed = once(child, 'close')
  process.kill(-child.pid!, 'SIGINT')
  const patience = setTimeout(() => process.kill(-child.pid!, 'SIGKILL'), 40_000)
  await closed
  clearTimeout(patience)
}
