import { addressText } from '@gregor/base'
import { version as release } from '@gregor/base/version'
import { type Api, decodeResponse, encodeRequest, ErrorCode } from '@gregor/protocol'
import { ApiVersionsApi, type ApiVersionsResponse } from '@gregor/protocol/messages/api-versions'
import { BrokerTooOldError, KafkaError } from './errors.ts'
import type { Address } from './address.ts'
import { checked } from './checked.ts'
import type { Connection, VersionRange } from './connection.ts'

export type Encode = (correlationId: number) => readonly Buffer[]

/** The transport of a connection. Its methods reject with a KafkaError. */
export interface Wire {
  readonly clientId: string
  readonly open: boolean
  /** Resolves with the response. `extraMs` is added to the timeout. */
  exchange(encode: Encode, extraMs?: number): Promise<Buffer>
  send(encode: Encode): Promise<void>
  close(): void
}

/** Kafka has supported this version since 2.4. If an older broker rejects it, the client retries with version 0. */
const API_VERSIONS_VERSION = 3

export async function handshake(
  wire: Wire,
  address: Address,
  version = API_VERSIONS_VERSION
): Promise<ApiVersionsResponse> {
  const { clientId } = wire
  const message = version === 0 ? {} : { clientSoftwareName: 'gregor-cli', clientSoftwareVersion: release }
  const frame = await wire.exchange((correlationId) =>
    encodeRequest(ApiVersionsApi, { correlationId, clientId, version, message })
  )
  // In every version, the error code follows the correlation id.
  const unsupported = frame.length >= 6 && frame.readInt16BE(4) === ErrorCode.UNSUPPORTED_VERSION
  if (unsupported && version > 0) return handshake(wire, address, 0)
  const response = decoded(address, () => decodeResponse(ApiVersionsApi, frame, version))
  checked(response.errorCode, addressText(address))
  return response
}

/** If the server is not a Kafka broker, its response cannot be decoded. */
function decoded<Message>(address: Address, decode: () => { readonly message: Message }): Message {
  try {
    return decode().message
  } catch (cause) {
    throw new KafkaError(
      `${addressText(address)} did not respond with the Kafka protocol (is that a port for Kafka clients?)`,
      { cause, reason: 'wrong-protocol' }
    )
  }
}

/** Sends each request in the newest version that both sides support. */
export class BrokerConnection implements Connection {
  readonly #wire: Wire
  readonly address: Address
  readonly served: Connection['served']
  readonly features: Readonly<Record<string, number>>

  constructor(wire: Wire, address: Address, versions: ApiVersionsResponse) {
    this.#wire = wire
    this.address = address
    this.served = new Map(
      versions.apiKeys.map(({ apiKey, minVersion, maxVersion }) => [apiKey, { min: minVersion, max: maxVersion }])
    )
    this.features = Object.fromEntries(
      versions.finalizedFeatures.map(({ name, maxVersionLevel }) => [name, maxVersionLevel])
    )
  }

  get open(): boolean {
    return this.#wire.open
  }

  readonly request: Connection['request'] = async (api, message, options = {}) => {
    const { clientId } = this.#wire
    const version = this.#versionOf(api, options)
    const frame = await this.#wire.exchange(
      (correlationId) => encodeRequest(api, { correlationId, clientId, version, message }),
      options.extraMs
    )
    return decoded(this.address, () => decodeResponse(api, frame, version))
  }

  readonly send: Connection['send'] = async (api, message, options = {}) => {
    const { clientId } = this.#wire
    const version = this.#versionOf(api, options)
    await this.#wire.send((correlationId) => encodeRequest(api, { correlationId, clientId, version, message }))
  }

  close(): void {
    this.#wire.close()
  }

  #versionOf(
    api: Pick<Api<unknown, unknown, unknown, unknown>, 'key' | 'name' | 'versions'>,
    range: VersionRange
  ): number {
    const served = this.served.get(api.key)
    const version = Math.min(served?.max ?? -1, api.versions.max, range.max ?? Infinity)
    const least = Math.max(served?.min ?? 0, api.versions.min, range.min ?? 0)
    if (served !== undefined && version >= least) return version
    const needed = `${api.name} ${least} to ${Math.min(api.versions.max, range.max ?? Infinity)}`
    const has = served === undefined ? 'does not support it' : `supports versions ${served.min} to ${served.max}`
    const message = `this request requires ${needed}, but ${addressText(this.address)} ${has}; use a newer broker`
    throw new BrokerTooOldError(message)
  }
}
