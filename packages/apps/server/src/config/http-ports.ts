import { withoutPort } from '@gregor/http/host-names'
import { clientPortsOf } from './http-config.ts'
import type { NodeConfig } from './node-config.ts'

/** What the HTTP server of a node or host needs to know to decide who gets the metrics. */
export interface HttpPorts {
  /** The ports that are meant to serve clients. One of them may also be the admin port. */
  readonly clientPorts: readonly number[]
  readonly adminPort: number | undefined
  /** The host names under which browsers may read the metrics. */
  readonly hostNames: readonly string[]
}

export const httpPortsOf = ({ values, admin, advertised, advertisedRpc }: NodeConfig): HttpPorts => ({
  clientPorts: [...clientPortsOf(values).keys()],
  adminPort: admin?.port,
  hostNames: [...values['console.hosts'].map(withoutPort), ...[...advertised, advertisedRpc].map(({ host }) => host)]
})
