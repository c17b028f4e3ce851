import type { Session } from '@gregor/admin'
import { printable } from '@gregor/base/format'
import type { Report } from '../../report.ts'
import { type ClientOptions, ConnectClient, connectorPath } from './connect-client.ts'

const tablesCommand =
  (action: string, adviceFor: (name: string) => string) =>
  async (session: Session, name: string, tables: readonly string[], options: ClientOptions): Promise<Report> => {
    const client = new ConnectClient(session, options)
    const json = await client.call<{ readonly message: string }>('POST', `${connectorPath(name)}/${action}`, { tables })
    return { json, text: printable(json.message + adviceFor(name)) }
  }

export const snapshot = tablesCommand(
  'snapshot',
  (name) => ` \`gregor connectors describe ${name}\` shows the progress.`
)
export const forget = tablesCommand('forget', () => '')
