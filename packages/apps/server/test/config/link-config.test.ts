import { expect, test } from '@jest/globals'
import { nodeConfigFrom } from '../../src/config/node-config.ts'

function clientsOf(value: string): Record<string, string> {
  const settings = {
    'process.roles': 'broker,controller',
    'node.id': '1',
    'controller.quorum.voters': '1@127.0.0.1:3',
    'controller.listener.names': 'CONTROLLER',
    listeners: 'PLAINTEXT://:1,CONTROLLER://:3',
    'gregor.link.clients': value
  }
  return Object.fromEntries(nodeConfigFrom('test', Object.entries(settings)).linkClients)
}

test('gregor.link.clients: maps names to client files', () => {
  expect(clientsOf('east=/etc/east.properties, west = /etc/a=b')).toEqual({
    east: '/etc/east.properties',
    west: '/etc/a=b'
  })
})

test.each([
  ['/etc/east.properties', 'expects NAME=PATH'],
  ['east=', 'expects NAME=PATH'],
  ['east=/a,east=/b', 'has the name east twice']
])('the client files %s are rejected', (value, message) => {
  expect(() => clientsOf(value)).toThrow(message)
})
