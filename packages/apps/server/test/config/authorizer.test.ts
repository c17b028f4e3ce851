import { describe, expect, test } from '@jest/globals'
import { ConfigFileError } from '../../src/config/config-file.ts'
import { readNodeConfig } from '../../src/config/node-config.ts'

const node = `process.roles=broker,controller
node.id=1
controller.quorum.voters=1@127.0.0.1:19092
listeners=PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:19092
controller.listener.names=CONTROLLER
log.dirs=/data
`
const standard = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'
const warningsOf = (...lines: readonly string[]) => readNodeConfig('f', node + lines.join('\n')).warnings

describe('the authorizer in a config file', () => {
  test("resolves to Gregor's authorizer, even if the file names one of Kafka's older authorizer classes", () => {
    const open = expect.stringContaining('anyone who can reach 127.0.0.1:19092 can read and change everything')
    expect(warningsOf(`authorizer.class.name=${standard}`)).toEqual([open])
    const older = 'kafka.security.authorizer.AclAuthorizer'
    expect(warningsOf(`authorizer.class.name=${older}`)).toEqual([
      open,
      expect.stringContaining(`${older} is a former name`)
    ])
  })

  test('is rejected if it is any other class, because ignoring it would weaken security', () => {
    const text = `${node}authorizer.class.name=com.example.RangerAuthorizer`
    expect(() => readNodeConfig('f', text)).toThrow(ConfigFileError)
    expect(() => readNodeConfig('f', text)).toThrow(standard)
  })

  test('must be set if super.users is set, unless the nodes use TLS', () => {
    expect(warningsOf('super.users=User:admin')).toEqual([
      `super.users has no effect without authorizer.class.name=${standard}`
    ])
    expect(
      warningsOf('super.users=User:node', 'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:SSL')
    ).toEqual([])
    expect(() => warningsOf('super.users=admin', `authorizer.class.name=${standard}`)).toThrow(
      'principals separated by semicolons'
    )
  })
})
