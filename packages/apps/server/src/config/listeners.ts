import { type HostPort, parseAddress } from '@gregor/base'
import type { SecurityProtocol } from '@gregor/config'

/** An empty host means all interfaces. */
export interface ListenerAddress extends HostPort {
  readonly name: string
}

export interface ClientListenerAddress extends ListenerAddress {
  readonly securityProtocol: SecurityProtocol
}

/** Parses `NAME://host:port`, where the host may be empty. Returns undefined if the text is malformed. */
export function parseListener(text: string): ListenerAddress | undefined {
  const match = /^([A-Za-z0-9._-]+):\/\/(.*)$/.exec(text)
  const address = match === null ? undefined : parseAddress(match[2]!)
  return address && { name: match![1]!.toUpperCase(), ...address }
}

export interface VoterAddress extends HostPort {
  readonly id: number
}

/** Parses `id@host:port`. Returns undefined if the text is malformed. */
export function parseVoter(text: string): VoterAddress | undefined {
  const match = /^(\d+)@(.*)$/.exec(text)
  const address = match === null ? undefined : parseHostPort(match[2]!)
  return address && { id: Number(match![1]), ...address }
}

/** Parses `host:port`. Returns undefined if the text is malformed. */
export function parseHostPort(text: string): HostPort | undefined {
  const address = parseAddress(text)
  return address?.host === '' ? undefined : address
}
