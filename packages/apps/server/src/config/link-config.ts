import { resolve } from 'node:path'
import type { BrokerConfigValues } from '@gregor/config'
import type { Reject } from './config-file.ts'

/** Returns the paths of the client files in `gregor.link.clients`, by name. */
export function readLinkClients(values: BrokerConfigValues, reject: Reject): ReadonlyMap<string, string> {
  const paths = new Map<string, string>()
  for (const entry of values['gregor.link.clients']) {
    const [, name, path] = /^([\w.-]+)\s*=\s*(.+)$/.exec(entry) ?? []
    if (name === undefined || path === undefined)
      reject('gregor.link.clients', `expects NAME=PATH, as in east=/etc/gregor/east.properties, but got "${entry}"`)
    else if (paths.has(name)) reject('gregor.link.clients', `has the name ${name} twice`)
    else paths.set(name, resolve(path))
  }
  return paths
}
