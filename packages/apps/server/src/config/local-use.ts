import type { HttpNode } from '@gregor/http'
import { clientPortsOf } from './http-config.ts'
import type { NodeConfig } from './node-config.ts'

const isLoopback = (host: string): boolean => /^(?:localhost|::1|127(?:\.\d+){3})$/i.test(host)

export function localUse({ values, clientListeners, rpc, admin, logDirs, metadataDir }: NodeConfig): HttpNode['local'] {
  // The admin server binds to the same addresses as the listeners, unless `http.listener.names` is set.
  const httpHosts = values['http.listener.names'].length > 0 ? [values['admin.listener']] : []
  return {
    ports: [...[...clientListeners, rpc].map(({ port }) => port), admin?.port ?? -1, ...clientPortsOf(values).keys()],
    isLoopbackOnly: [...clientListeners.map(({ host }) => host), ...httpHosts].every(isLoopback),
    dataDirectories: [...logDirs, metadataDir]
  }
}
