import type { AdminRequest, AdminServer, Session } from '@gregor/admin'
import { type ConnectorConfig, type ConnectorStatus, connectPath, type Validation } from '@gregor/admin/connect'
import { addressText, tryParseJson } from '@gregor/base'
import { KafkaError } from '@gregor/client'
import { CommandError } from '../../errors.ts'
import { printableLines } from '../../format/printable-lines.ts'
import { findAdminServer } from '../admin-server.ts'

export interface ClientOptions {
  /** In seconds. */
  readonly timeout: number
}

/** Before it responds to a change, a broker may connect to the external system and wait for a process to exit. */
const CHANGE_MS = 60_000

export const connectorPath = (name: string): string => `/connectors/${encodeURIComponent(name)}`

/** Calls Kafka Connect's REST API on the admin port of a broker, with the same credentials as the Kafka connections. */
export class ConnectClient {
  readonly #session: Session
  readonly #timeoutMs: number
  #server: AdminServer | undefined

  constructor(session: Session, { timeout }: ClientOptions) {
    this.#session = session
    this.#timeoutMs = timeout * 1000
  }

  /** A body that is a string is sent as it is. */
  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- the caller states the type of the route's body
  async call<Body>(method: Required<AdminRequest>['method'], path: string, body?: object | string): Promise<Body> {
    const server = (this.#server ??= await findAdminServer(this.#session, 'the Connect API'))
    const where = `the Connect API at ${addressText(server)}`
    const request = {
      method,
      url: connectPath + path,
      headers: { 'content-type': 'application/json' },
      body: typeof body === 'object' ? JSON.stringify(body) : body,
      needsLogin: true,
      timeoutMs: this.#timeoutMs + (method === 'GET' ? 0 : CHANGE_MS)
    }
    const { status, text } = await this.#session.http(server, request).catch((cause: unknown) => {
      if (!(cause instanceof KafkaError)) throw cause
      const isRead = method === 'GET' || path.includes('/config/validate')
      const doubt = isRead ? '' : '. Check whether the change was made before you try again'
      throw new CommandError(`${where} did not respond: ${cause.message}${doubt}`, { cause })
    })
    const parsed = tryParseJson(text || '{}') as { readonly message?: string } | undefined
    if (status < 300 && parsed !== undefined) return parsed as Body
    const { message = `${where} sent an unexpected response with HTTP status ${status}` } = parsed ?? {}
    const listing = path.startsWith('/connectors/') ? 'list' : 'plugins'
    const hint = status === 404 ? `${message.endsWith('.') ? '' : '.'} See \`gregor connectors ${listing}\`.` : ''
    // Connect reports an error twice if it concerns two keys, and adds a URL that is of no use to CLI users.
    const lines = new Set(message.split('\n').filter((line) => !line.startsWith('You can also find the above list')))
    throw new CommandError(printableLines([...lines].join('\n')) + hint)
  }

  status(name: string): Promise<ConnectorStatus> {
    return this.call('GET', `${connectorPath(name)}/status`)
  }

  validate(config: ConnectorConfig, { connects }: { readonly connects: boolean }): Promise<Validation> {
    const plugin = encodeURIComponent(config['connector.class']!.trim())
    return this.call('PUT', `/connector-plugins/${plugin}/config/validate?connect=${connects}`, config)
  }
}
