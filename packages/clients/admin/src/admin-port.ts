import { parseAddress } from '@gregor/base'
import { type Address, type Cluster, InvalidInputError } from '@gregor/client'
import type { Session } from './session.ts'
import { brokerValues } from './broker-values.ts'

/** The port of a broker's admin server, from its config admin.port; undefined when it cannot be read. */
export async function adminPort(cluster: Cluster, id: number): Promise<number | undefined> {
  const port = Number((await brokerValues(cluster, id, ['admin.port'])).get('admin.port') ?? Number.NaN)
  return port > 0 ? port : undefined
}

export type AdminServer = Address & { readonly id: number }

/** The broker that the user has named comes first. */
export async function* adminServers({ cluster }: Session): AsyncGenerator<AdminServer> {
  const { host: named } = (await cluster.any()).address
  const brokers = [...(await cluster.brokers()).values()]
  for (const { id, host } of brokers.toSorted((a, b) => Number(b.host === named) - Number(a.host === named))) {
    const port = await adminPort(cluster, id)
    if (port !== undefined) yield { id, host, port }
  }
}

/** The admin server that the option `--admin` names. */
export function adminIn({ admin }: { readonly admin?: string }): Address | undefined {
  if (admin === undefined) return undefined
  const address = parseAddress(admin)
  if (address !== undefined && address.host !== '') return address
  throw new InvalidInputError(`--admin ${admin}: expected host:port, as in 127.0.0.1:9644`)
}
