import { listenerProtocols } from '@gregor/config'

/** The configs of a broker that tell who may do what. */
export const securityKeys = [
  'authorizer.class.name',
  'controller.listener.names',
  'gregor.nodes.allow.plaintext',
  'listener.security.protocol.map',
  'listeners'
] as const

/** Whether clients are limited in what they do, and nodes believe everybody who reaches the port between them. */
export function believesEveryNode(values: ReadonlyMap<(typeof securityKeys)[number], string>): boolean {
  const valueOf = (key: (typeof securityKeys)[number]): string => values.get(key) ?? ''
  const protocols = listenerProtocols(valueOf('listener.security.protocol.map'))
  const isClear = (name: string): boolean => (protocols.get(name.toUpperCase()) ?? 'PLAINTEXT') === 'PLAINTEXT'
  const [between = '', ...others] = valueOf('controller.listener.names').split(',')
  const names = valueOf('listeners')
    .split(',')
    .map((listener) => listener.replace(/:.*/, ''))
  const securesClients = names.some((name) => ![between, ...others].includes(name) && !isClear(name))
  const believes = isClear(between) || valueOf('gregor.nodes.allow.plaintext') === 'true'
  return believes && (securesClients || valueOf('authorizer.class.name') !== '')
}
