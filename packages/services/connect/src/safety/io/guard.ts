import { lookup } from 'node:dns/promises'
import { readlink, realpath } from 'node:fs/promises'
import { networkInterfaces } from 'node:os'
import { basename, dirname, join, resolve } from 'node:path'
import type { Guard } from '../../kit/index.ts'
import { type AddressPorts, allowedAddress } from '../addresses.ts'
import { allowedPath } from '../paths.ts'
import type { SafetySettings } from '../settings.ts'

/** The maximum number of symbolic links that Linux follows in one path. */
const LINKS_MAX = 40

const addressPorts: AddressPorts = {
  resolve: (name) =>
    lookup(name, { all: true }).then(
      (found) => found.map(({ address }) => address),
      (error: NodeJS.ErrnoException) => {
        throw new Error(`The host name ${name} cannot be resolved (${error.code}). Check its spelling.`, {
          cause: error
        })
      }
    ),
  localAddresses: () => Object.values(networkInterfaces()).flatMap((all) => all?.map(({ address }) => address) ?? [])
}

export const openGuard = (settings: SafetySettings): Guard => ({
  address: (host, port) => allowedAddress({ host, port }, settings, addressPorts),
  path: (path) => allowedPath(path, settings, resolveLinks),
  awsCredentials: settings.awsCredentials
})

async function resolveLinks(path: string, linksLeft = LINKS_MAX): Promise<string> {
  try {
    return await realpath(path)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT' || linksLeft === 0 || dirname(path) === path) throw error
  }
  const parent = await resolveLinks(dirname(path), linksLeft)
  const joined = join(parent, basename(path))
  // Writing to a dangling link would create its target.
  const target = await readlink(joined).catch(() => undefined)
  return target === undefined ? joined : resolveLinks(resolve(parent, target), linksLeft - 1)
}
