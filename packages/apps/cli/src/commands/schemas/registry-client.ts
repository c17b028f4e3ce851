import { type AdminRequest, type AdminResponse, type AdminServer, type Session, urlWith } from '@gregor/admin'
import { addressText, tryParseJson } from '@gregor/base'
import { printable } from '@gregor/base/format'
import { KafkaError } from '@gregor/client'
import type { SchemaType } from '@gregor/data'
import type { Contract, Reference } from '@gregor/registry'
import { CommandError } from '../../errors.ts'
import { findAdminServer } from '../admin-server.ts'

export interface SchemaVersion extends Contract {
  readonly subject: string
  readonly version: number
  readonly id: number
  readonly guid: string
  readonly schemaType: SchemaType
  readonly schema: string
  readonly references?: readonly Reference[]
  readonly deleted?: boolean
}

/** A rejection by the registry. `code` is the `error_code` of Confluent's API. */
export class RegistryError extends CommandError {
  readonly status: number
  readonly code: number

  constructor(status: number, code: number, message: string) {
    super(message)
    this.status = status
    this.code = code
  }
}

export const RegistryCode = {
  noSubject: 40401,
  noSchema: 40403,
  subjectDeleted: 40404,
  versionDeleted: 40406,
  noConfig: 40408
} as const

/** Returns a `catch` handler that turns registry errors with these codes into undefined. */
export const ignoring =
  (...codes: readonly number[]) =>
  (error: unknown): undefined => {
    if (!(error instanceof RegistryError && codes.includes(error.code))) throw error
  }

export const configPath = (subject: string | undefined): string =>
  subject === undefined ? '/config' : `/config/${encodeURIComponent(subject)}`

export const subjectPath = (subject: string): string => `/subjects/${encodeURIComponent(subject)}`

interface CallOptions {
  readonly query?: Readonly<Record<string, string | undefined>>
  readonly body?: object
}

/** Comparing large schemas can take longer than the usual timeout. */
const TIMEOUT_MS = 35_000

const headers = {
  'content-type': 'application/json',
  // With this header, a response includes the subject, version, GUID and type of each schema.
  'confluent-accept-unknown-properties': 'true'
}

/** Calls the schema registry on the admin port of a broker, with the same credentials as the Kafka connections. */
export class RegistryClient {
  readonly #session: Session
  #server: AdminServer | undefined

  constructor(session: Session) {
    this.#session = session
  }

  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- the caller states the type of the route's body
  async call<Body>(
    method: Required<AdminRequest>['method'],
    path: string,
    { query = {}, body }: CallOptions = {}
  ): Promise<Body> {
    const url = urlWith(path, query)
    const { status, text } = await this.#send({ method, url, headers, body: body && JSON.stringify(body) })
    const parsed = tryParseJson(text) as { readonly error_code?: number; readonly message?: string } | undefined
    if (status === 200 && parsed !== undefined) return parsed as Body
    const { error_code: code = status, message = `The schema registry responded with HTTP status ${status}.` } =
      parsed ?? {}
    const hint = code === RegistryCode.noSubject ? ' `gregor schemas list` shows the subjects.' : ''
    throw new RegistryError(status, code, printable(message) + hint)
  }

  version(subject: string, version: number | 'latest', { deleted = false } = {}): Promise<SchemaVersion> {
    return this.call('GET', `${subjectPath(subject)}/versions/${version}`, { query: { deleted: String(deleted) } })
  }

  /** `subject` selects the schema context in which the id is looked up. */
  async withId(id: number, subject?: string): Promise<SchemaVersion> {
    return { ...(await this.call<SchemaVersion>('GET', `/schemas/ids/${id}`, { query: { subject } })), id }
  }

  async #send(request: AdminRequest): Promise<AdminResponse> {
    const wasKnown = this.#server !== undefined
    const server = (this.#server ??= await findAdminServer(this.#session, 'the schema registry'))
    try {
      return await this.#session.http(server, { ...request, needsLogin: true, timeoutMs: TIMEOUT_MS })
    } catch (cause) {
      if (!(cause instanceof KafkaError)) throw cause
      this.#server = undefined
      // A command may run for days, and its broker may have stopped since the last request.
      if (wasKnown && request.method === 'GET') return this.#send(request)
      throw new CommandError(`the schema registry at ${addressText(server)} did not respond: ${cause.message}`, {
        cause
      })
    }
  }
}
