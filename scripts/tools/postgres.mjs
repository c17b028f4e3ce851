// A real PostgreSQL server for the connector tests and benchmark. scripts/install/connectors.sh installs it.
import { execFile, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync, chownSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'

const installations = '/usr/lib/postgresql'
const login = { host: '127.0.0.1', user: 'postgres', password: 'a-secret-of-tests', database: 'postgres' }

const program = (name) => join(installations, String(Math.max(...readdirSync(installations).map(Number))), 'bin', name)
const idOfPostgres = (flag) => Number(execFileSync('id', [flag, 'postgres'], { encoding: 'utf8' }))

/** Starts PostgreSQL on loopback, with logical replication enabled. */
export async function startPostgres(freePorts, { settings = {}, files = {} } = {}) {
  const directory = mkdtempSync(join(tmpdir(), 'gregor-postgres-'))
  const data = join(directory, 'data')
  const [port] = await freePorts(1)
  // PostgreSQL refuses to run as root.
  const owner = process.getuid() === 0 ? { uid: idOfPostgres('-u'), gid: idOfPostgres('-g') } : undefined
  const options = { ...owner, cwd: directory, env: {} }
  const write = (path, text) => {
    writeFileSync(path, text, { mode: 0o600 })
    if (owner) chownSync(path, owner.uid, owner.gid)
  }
  if (owner) chownSync(directory, owner.uid, owner.gid)
  write(join(directory, 'password'), login.password)
  // The Unix socket needs no password, because only the owner of the directory can reach it.
  const authentication = ['--auth-host=scram-sha-256', '--auth-local=trust', '--pwfile=password']
  const flags = ['--no-sync', ...authentication, '--encoding=UTF8', '--locale=C']
  await promisify(execFile)(program('initdb'), [...flags, `--username=${login.user}`, data], options)
  for (const [name, text] of Object.entries(files)) write(join(data, name), text)
  const allSettings = {
    port,
    listen_addresses: login.host,
    unix_socket_directories: directory,
    wal_level: 'logical',
    max_replication_slots: 64,
    max_wal_senders: 32,
    fsync: 'off',
    ...settings
  }
  const lines = Object.entries(allSettings).map(([name, value]) => `${name} = '${value}'\n`)
  appendFileSync(join(data, 'postgresql.conf'), lines.join(''))

  let child, ended
  // SIGQUIT causes an immediate shutdown. The server terminates its child processes, and runs recovery at the next
  // start.
  const quit = () => child.kill('SIGQUIT')
  const end = async (signal) => {
    process.off('exit', quit)
    child.kill(signal)
    await ended
  }
  const start = () => {
    child = spawn(program('postgres'), ['-D', data], { ...options, stdio: ['ignore', 'ignore', 'pipe'] })
    ended = once(child, 'close')
    process.on('exit', quit)
    return untilReady(child, ended)
  }
  const dispose = async () => {
    await end('SIGQUIT')
    rmSync(directory, { recursive: true, force: true })
  }
  await start().catch(async (error) => {
    await dispose()
    throw error
  })
  return {
    ...login,
    port,
    socketDirectory: directory,
    start,
    stop: () => end('SIGINT'),
    kill: () => end('SIGQUIT'),
    dispose
  }
}

function untilReady(child, ended) {
  let output = ''
  return new Promise((resolve, reject) => {
    child.stderr.on('data', (text) => {
      output += text
      if (output.includes('ready to accept connections')) resolve()
      output = output.slice(-2000)
    })
    ended.then(() => reject(new Error(`PostgreSQL did not start:\n${output}`)), reject)
  })
}
