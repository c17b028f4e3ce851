import { asError } from '@gregor/base'
import type { Guard, Sink } from '../../../kit/index.ts'
import { explainWrongServer } from '../../wrong-server.ts'
import { type Flavor, keyNameIn, type Settings, settingsOf } from '../config/settings.ts'
import type { Database } from '../database.ts'
import { MysqlDatabase } from '../mysql-database.ts'
import { PostgresDatabase } from '../postgres-database.ts'
import { validateTarget } from '../validate.ts'
import { DatabaseWriter } from '../writer.ts'

/** Closes the resource if `use` fails. */
const closingOnError = <Result>(resource: Pick<Database, 'close'>, use: Promise<Result>): Promise<Result> =>
  use.catch(async (error: unknown) => {
    await resource.close()
    throw error
  })

/** Loads only the driver that the URL needs. */
export async function openDatabase(settings: Settings, guard: Guard): Promise<Database> {
  const { url } = settings
  if (url.engine === 'mysql') {
    const explain = explainWrongServer(url.hosts[0]!, 'MySQL or MariaDB')
    const connection = await (await import('./mysql.ts')).connectMysql(settings, guard).catch(explain)
    return closingOnError(connection, MysqlDatabase.open(connection))
  }
  const connection = await (await import('./postgres.ts')).connectPostgresSink(settings, guard)
  return closingOnError(connection, PostgresDatabase.open(connection, settings.url.schema))
}

export const databaseSink = (flavor: Flavor): Sink => ({
  async open(context) {
    const settings = settingsOf(context.config, flavor)
    const connect = (): Promise<Database> => openDatabase(settings, context.guard)
    const database = await connect()
    return closingOnError(database, DatabaseWriter.open(context, settings, database, connect))
  },

  async validate({ config, guard }) {
    let settings: Settings | undefined
    let database: Database | undefined
    try {
      settings = settingsOf(config, flavor)
      database = await openDatabase(settings, guard)
      return await validateTarget(config, settings, database)
    } catch (error) {
      const { message } = asError(error)
      const isLogin =
        settings !== undefined &&
        /password|Access denied for user/.test(message) &&
        !/[?&]password=/.test(config.string('connection.url'))
      const user = config.given.has('connection.password')
        ? 'connection.password'
        : keyNameIn(config, flavor, 'connection.user')
      return [{ key: isLogin ? user : 'connection.url', message }]
    } finally {
      await database?.close()
    }
  }
})
