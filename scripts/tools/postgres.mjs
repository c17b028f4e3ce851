// A real PostgreSQL server for the connector tests and benchmark. scripts/install/connectors.sh installs Debian's, which
// is used unless PG_BIN names another directory of programs. scripts/install/databases.sh installs version 18.
import { execFile, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { appendFileSync, chownSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'

const installations = '/usr/lib/postgresql'
const login = { host: '127.0.0.1', user: 'postgres', password: 'a-secret-of-tests', database: 'postgres' }

const idOfPostgres = (flag) => Number(execFileSync('id', [flag, 'postgres'], { encoding: 'utf8' }))

/** PostgreSQL and PgBouncer refuse to run as root. */
export const serverOwner = () =>
  process.getuid() === 0 ? { uid: idOfPostgres('-u'), gid: idOfPostgres('-g') } : undefined

function programsOf(version) {
  if (version === undefined)
    return process.env.PG_BIN ?? join(installations, String(Math.max(...readdirSync(installations).map(Number))), 'bin')
  const programs = process.env[`PG${version}_BIN`]
  if (!programs) throw new Error(`Set PG${version}_BIN, as scripts/install/databases.sh prints it.`)
  return programs
}

/** Starts PostgreSQL on loopback, with logical replication enabled. */
export function startPostgres(freePorts, { version, settings = {}, files = {} } = {}) {
  return startServer(freePorts, programsOf(version), async (home) => {
    home.write('password', login.password)
    // The Unix socket needs no password, because only the owner of the directory can reach it.
    const authentication = ['--auth-host=scram-sha-256', '--auth-local=trust', '--pwfile=password']
    const flags = ['--no-sync', ...authentication, '--encoding=UTF8', '--locale=C']
    await home.run('initdb', ...flags, `--username=${login.user}`, 'data')
    for (const [name, text] of Object.entries(files)) home.write(join('data', name), text)
    home.configure({ wal_level: 'logical', max_replication_slots: 64, max_wal_senders: 32, fsync: 'off', ...settings })
  })
}

/** The directory of one server, which holds its socket, its data directory and its backups. */
function createHome(programs, port) {
  const directory = mkdtempSync(join(tmpdir(), 'gregor-postgres-'))
  const owner = serverOwner()
  const options = { ...owner, cwd: directory, env: { PGHOST: directory, PGPORT: String(port), PGUSER: login.user } }
  const execute = (file, ...args) => promisify(execFile)(file, args, options)
  if (owner) chownSync(directory, owner.uid, owner.gid)
  return {
    directory,
    options,
    run: (name, ...args) => execute(join(programs, name), ...args),
    copy: (from, to) => execute('/bin/cp', '-a', from, to),
    remove: (path) => rmSync(join(directory, path), { recursive: true, force: true }),
    write(path, text) {
      writeFileSync(join(directory, path), text, { mode: 0o600 })
      if (owner) chownSync(join(directory, path), owner.uid, owner.gid)
    },
    configure(settings) {
      const all = { port, listen_addresses: login.host, unix_socket_directories: directory, ...settings }
      const lines = Object.entries(all).map(([name, value]) => `${name} = '${value}'\n`)
      appendFileSync(join(directory, 'data', 'postgresql.conf'), lines.join(''))
    }
  }
}

async function startServer(freePorts, programs, initialize, isStandby = false) {
  const [port] = await freePorts(1)
  const home = createHome(programs, port)
  let child, ended
  let backups = 0
  // SIGQUIT causes an immediate shutdown. The server terminates its child processes, and runs recovery at the next
  // start.
  const quit = () => child.kill('SIGQUIT')
  const end = async (signal) => {
    process.off('exit', quit)
    child?.kill(signal)
    await ended
  }
  const start = () => {
    child = spawn(join(programs, 'postgres'), ['-D', 'data'], { ...home.options, stdio: ['ignore', 'ignore', 'pipe'] })
    ended = once(child, 'close')
    process.on('exit', quit)
    return untilLogged(child, ended, `ready to accept ${isStandby ? 'read-only ' : ''}connections`)
  }
  const dispose = async () => {
    await end('SIGQUIT')
    home.remove('.')
  }
  await initialize(home)
    .then(start)
    .catch(async (error) => {
      await dispose()
      throw error
    })
  return {
    ...login,
    port,
    socketDirectory: home.directory,
    start,
    stop: () => end('SIGINT'),
    kill: () => end('SIGQUIT'),
    dispose,
    async backUp() {
      const name = `backup-${++backups}`
      await end('SIGQUIT')
      await home.copy('data', name)
      await start()
      return name
    },
    async restore(name, { startsTimeline = false } = {}) {
      await end('SIGQUIT')
      home.remove('data')
      await home.copy(name, 'data')
      if (startsTimeline) {
        home.write('data/recovery.signal', '')
        home.configure({ restore_command: 'false', hot_standby: 'off' })
      }
      await start()
    },
    async reloadFromDump() {
      await home.run('pg_dumpall', '--no-sync', '--file=dump.sql')
      await end('SIGQUIT')
      home.remove('data')
      await initialize(home)
      // Clients must not see the database before it is complete.
      home.configure({ listen_addresses: '' })
      await start()
      await home.run('psql', '--no-psqlrc', '--quiet', '--file=dump.sql')
      await end('SIGINT')
      home.configure({})
      await start()
    },
    startStandby({ syncsSlots = false } = {}) {
      const primary = `host=${home.directory} port=${port} user=${login.user} dbname=${login.database}`
      const copyPrimary = async (standby) => {
        const slot = `standby_${standby.options.env.PGPORT}`
        const flags = ['--no-sync', '--checkpoint=fast', '--create-slot', `--slot=${slot}`]
        await standby.run('pg_basebackup', ...flags, `--dbname=${primary}`, '--pgdata=data')
        standby.write('data/standby.signal', '')
        standby.configure({
          primary_conninfo: primary,
          primary_slot_name: slot,
          // A primary that was recovered to a moment has this turned off.
          hot_standby: 'on',
          ...(syncsSlots && { hot_standby_feedback: 'on', sync_replication_slots: 'on' })
        })
      }
      return startServer(freePorts, programs, copyPrimary, true)
    },
    async promote() {
      await home.run('pg_ctl', 'promote', '--wait', '--pgdata=data')
      isStandby = false
    }
  }
}

function untilLogged(child, ended, line) {
  let output = ''
  return new Promise((resolve, reject) => {
    child.stderr.on('data', (text) => {
      output += text
      if (output.includes(line)) resolve()
      output = output.slice(-2000)
    })
    ended.then(() => reject(new Error(`PostgreSQL did not start:\n${output}`)), reject)
  })
}
