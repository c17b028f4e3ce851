import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { serverOwner } from '../../../scripts/tools/postgres.mjs'
import { until } from '../../sql/support/patience.ts'
import { freePorts } from '../../support/brokers/ports.ts'
import type { TestPostgres } from './postgres.ts'

export interface TestPooler {
  readonly port: number
  dispose(): Promise<void>
}

/** Starts PgBouncer on loopback in front of the server, for its superuser. `settings` are entries of pgbouncer.ini. */
export async function startPgBouncer(
  server: TestPostgres,
  settings: Readonly<Record<string, string>>
): Promise<TestPooler> {
  const port = (await freePorts(1))[0]!
  const path = join(server.socketDirectory, `pgbouncer-${port}`)
  const all = { listen_addr: server.host, listen_port: port, unix_socket_dir: '', auth_file: `${path}.users` }
  const lines = Object.entries({ ...all, ...settings }).map(([name, value]) => `${name} = ${value}\n`)
  const target = `* = host=${server.socketDirectory} port=${server.port}`
  writeFileSync(`${path}.users`, `"${server.user}" "${server.password}"\n`)
  writeFileSync(`${path}.ini`, `[databases]\n${target}\n[pgbouncer]\n${lines.join('')}`)
  const child = spawn(process.env['PGBOUNCER']!, [`${path}.ini`], {
    ...serverOwner(),
    stdio: ['ignore', 'ignore', 'pipe']
  })
  const closed = once(child, 'close')
  const kill = () => child.kill('SIGKILL')
  process.on('exit', kill)
  let output = ''
  child.stderr.on('data', (text) => (output = (output + text).slice(-4000)))
  await until('PgBouncer has started', () => {
    if (child.exitCode !== null) throw new Error(`PgBouncer did not start:\n${output}`)
    return output.includes('process up')
  })
  return {
    port,
    async dispose() {
      process.off('exit', kill)
      kill()
      await closed
    }
  }
}
