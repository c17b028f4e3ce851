import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir, userInfo } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { type Connection, createConnection } from 'mysql2/promise'
import { until } from '../../sql/support/patience.ts'
import { freePorts } from '../../support/brokers/ports.ts'

export interface TestMariaDb {
  readonly port: number
  /**
   * Opens a connection as root. The connection uses Postgres-style identifier quoting and returns values as text. The
   * caller closes it.
   */
  connect(database?: string): Promise<Connection>
  /** Kills the server and starts it again. */
  restart(): Promise<void>
  dispose(): Promise<void>
}

/** Starts MariaDB, or MySQL from MYSQL_BIN, on loopback with the given command line options. */
export async function startMariaDb(options: readonly string[] = [], isMysql = false): Promise<TestMariaDb> {
  const program = isMysql ? join(process.env['MYSQL_BIN']!, 'mysqld') : '/usr/sbin/mariadbd'
  const directory = mkdtempSync(join(tmpdir(), 'gregor-mariadb-'))
  const port = (await freePorts(1))[0]!
  const common = [
    '--no-defaults',
    `--datadir=${join(directory, 'data')}`,
    `--tmpdir=${directory}`,
    `--user=${userInfo().username}`,
    // Commits still reach the operating system, so they survive a killed server.
    '--innodb-flush-log-at-trx-commit=2',
    ...(isMysql
      ? ['--innodb-redo-log-capacity=32M', '--performance-schema=OFF', '--skip-log-bin', '--mysqlx=OFF']
      : ['--innodb-log-file-size=32M', '--debug-no-sync', '--skip-name-resolve'])
  ]
  const listening = ['--bind-address=127.0.0.1', `--port=${port}`, `--socket=${join(directory, 'socket')}`]
  const connect = async (database?: string): Promise<Connection> => {
    const connection = await createConnection({
      host: '127.0.0.1',
      port,
      user: 'root',
      ...(database !== undefined && { database }),
      multipleStatements: true,
      rowsAsArray: true,
      typeCast: (field) => field.string('utf8')
    })
    connection.on('error', () => {})
    await connection.query("SET sql_mode = 'ANSI_QUOTES,STRICT_ALL_TABLES', time_zone = '+00:00'")
    return connection
  }
  let child: ChildProcess
  let closed: Promise<unknown>
  const killAtExit = () => child.kill('SIGKILL')
  const start = async () => {
    let output = ''
    child = spawn(program, [...common, ...listening, ...options], { stdio: ['ignore', 'ignore', 'pipe'] })
    child.stderr!.on('data', (text) => (output = (output + text).slice(-2000)))
    closed = once(child, 'close')
    process.on('exit', killAtExit)
    const connection = await until('MariaDB has started', () => {
      if (child.exitCode !== null) throw new Error(`MariaDB did not start:\n${output}`)
      return connect().catch(() => undefined)
    })
    await connection.end()
  }
  const kill = async () => {
    process.off('exit', killAtExit)
    killAtExit()
    await closed
  }
  const run = promisify(execFile)
  if (isMysql) await run(program, [...common, '--initialize-insecure'])
  else await run('mariadb-install-db', [...common, '--auth-root-authentication-method=normal', '--skip-test-db'])
  await start()
  return {
    port,
    connect,
    restart: () => kill().then(start),
    dispose: () => kill().then(() => rmSync(directory, { recursive: true, force: true }))
  }
}
