import { addressText, type HostPort } from '@gregor/base'
import type { Endpoint } from '@gregor/metadata'

/** Returns a sentence fragment that explains why the node cannot listen on an address and how to fix the problem. */
export function listenProblem(error: NodeJS.ErrnoException): string {
  switch (error.code) {
    case 'EADDRINUSE':
      return 'another process is using that port: stop it, or choose another port'
    case 'EADDRNOTAVAIL':
      return 'this host does not have that address: use one of its addresses, or leave the host empty to listen on all addresses'
    case 'EACCES':
      return 'permission denied: ports below 1024 require privileges, so choose a higher port'
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
      return 'the host name cannot be resolved: correct it, or leave the host empty to listen on all addresses'
    default:
      return error.message
  }
}

type ListenError = NodeJS.ErrnoException & { readonly address?: string; readonly port?: number }

export function clientListenFailure(cause: ListenError): Error {
  const where =
    cause.port === undefined
      ? 'for Kafka clients'
      : `on ${addressText({ host: cause.address ?? '', port: cause.port })} for Kafka clients`
  return new Error(`cannot listen ${where}: ${listenProblem(cause)} (listeners)`, { cause })
}

export function peerListenFailure(address: HostPort, cause: Error): Error {
  const message = `cannot listen for other nodes on ${addressText(address)}: ${listenProblem(cause)} (the listener in controller.listener.names)`
  return new Error(message, { cause })
}

export function endpointText({ name, host, port }: Pick<Endpoint, 'name' | 'host' | 'port'>): string {
  return `${name}://${addressText({ host, port })}`
}
