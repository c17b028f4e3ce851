import { listenerProtocols } from '@gregor/config'

export const securityKeys = [
  'authorizer.class.name',
  'controller.listener.names',
  'gregor.nodes.allow.plaintext',
  'listener.security.protocol.map',
  'listeners'
] as const

/** True if a broker secures its client listeners but accepts unauthenticated connections from other nodes. */
export function hasOpenNodePort(configs: ReadonlyMap<string, string>): boolean {
  const valueOf = (key: (typeof securityKeys)[number]): string => configs.get(key) ?? ''
  const protocols = listenerProtocols(valueOf('listener.security.protocol.map'))
  const isPlaintext = (name: string): boolean => (protocols.get(name.toUpperCase()) ?? 'PLAINTEXT') === 'PLAINTEXT'
  const controllerNames = valueOf('controller.listener.names').split(',')
  const names = valueOf('listeners')
    .replaceAll(/:[^,]*/g, '')
    .split(',')
  const securesClients = names.some((name) => !controllerNames.includes(name) && !isPlaintext(name))
  const isOpen = isPlaintext(controllerNames[0]!) || valueOf('gregor.nodes.allow.plaintext') === 'true'
  return isOpen && (securesClients || valueOf('authorizer.class.name') !== '')
}
