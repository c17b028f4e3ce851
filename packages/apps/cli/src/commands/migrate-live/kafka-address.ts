import { addressText, isAnyHost, parseAddress } from '@gregor/base'
import { InvalidInputError } from '@gregor/client'
import { parseProperties } from '@gregor/config'

/** Returns the client address from a `server.properties` file. Avoids inter-node listeners if possible. */
export function clientAddress(file: string, text: string): string {
  const settings = new Map(parseProperties(text).map(({ key, value }) => [key, value.trim()]))
  const listOf = (key: string): string[] => (settings.get(key) ?? '').split(/\s*,\s*/).filter((item) => item !== '')
  const controllers = listOf('controller.listener.names')
  const named = [...listOf('advertised.listeners'), ...listOf('listeners')]
  const listeners = (named.length > 0 ? named : ['PLAINTEXT://:9092'])
    .map((listener) => listener.split('://'))
    .filter(([name]) => !controllers.includes(name!))
  const chosen = listeners.find(([name]) => name !== settings.get('inter.broker.listener.name')) ?? listeners[0]
  const address = parseAddress(chosen?.[1] ?? '')
  if (address === undefined)
    throw new InvalidInputError(`${file} has no listener for clients; specify a Kafka broker with --from HOST:PORT`)
  return addressText(isAnyHost(address.host) ? { ...address, host: 'localhost' } : address)
}
