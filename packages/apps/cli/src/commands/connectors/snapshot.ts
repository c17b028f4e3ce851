import type { Session } from '@gregor/admin'
import { printable } from '@gregor/base/format'
import type { Report } from '../../report.ts'
import { type ClientOptions, ConnectClient, connectorPath } from './connect-client.ts'

export async function snapshot(
  session: Session,
  name: string,
  tables: readonly string[],
  options: ClientOptions
): Promise<Report> {
  const client = new ConnectClient(session, options)
  const json = await client.call<{ readonly message: string }>('POST', `${connectorPath(name)}/snapshot`, { tables })
  return { json, text: printable(`${json.message} \`gregor connectors describe ${name}\` shows the progress.`) }
}

export async function forget(
  session: Session,
  name: string,
  tables: readonly string[],
  options: ClientOptions
): Promise<Report> {
  const client = new ConnectClient(session, options)
  const json = await client.call<{ readonly message: string }>('POST', `${connectorPath(name)}/forget`, { tables })
  return { json, text: printable(json.message) }
}
