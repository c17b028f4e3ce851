import { describe, expect, test } from '@jest/globals'
import { ConfigFileError } from '../../src/config/config-file.ts'
import { readNodeConfig } from '../../src/config/node-config.ts'

const plain = 'org.apache.kafka.common.security.plain.PlainLoginModule'
const scram = 'org.apache.kafka.common.security.scram.ScramLoginModule'
const node = `process.roles=broker,controller
node.id=1
controller.quorum.voters=1@127.0.0.1:19092
listeners=EXTERNAL://127.0.0.1:9092,CONTROLLER://127.0.0.1:19092
controller.listener.names=CONTROLLER
listener.security.protocol.map=EXTERNAL:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT
`

const read = (...lines: readonly string[]) => readNodeConfig('f', node + lines.join('\n'))

function problemOf(...lines: readonly string[]): string {
  try {
    read(...lines)
  } catch (error) {
    if (error instanceof ConfigFileError) return error.message
    throw error
  }
  return ''
}

describe('client authentication', () => {
  test('sasl.enabled.mechanisms, sasl.jaas.config: define the mechanisms of each listener and the PLAIN users', () => {
    const { sasl } = read(
      'sasl.enabled.mechanisms=SCRAM-SHA-512',
      'listener.name.external.sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256',
      'listener.name.external.scram-sha-256.connections.max.reauth.ms=60000',
      `listener.name.external.plain.sasl.jaas.config=${plain} required username="b" password="x" \\`,
      '  user_alice="alice-secret" user_bob="bob-secret";'
    )
    expect(sasl.listeners.get('EXTERNAL')?.mechanisms).toEqual([
      {
        name: 'PLAIN',
        lifetimeMs: 0,
        accounts: new Map([
          ['alice', 'alice-secret'],
          ['bob', 'bob-secret']
        ]),
        own: { user: 'b', password: 'x' }
      },
      { name: 'SCRAM-SHA-256', lifetimeMs: 60_000, accounts: new Map(), own: undefined }
    ])
    expect(sasl.bootstrapUsers).toEqual([])
  })

  test.each([
    [[], 'contains GSSAPI, which Gregor does not support: set it to SCRAM-SHA-512'],
    [['sasl.enabled.mechanisms='], 'is empty'],
    [['sasl.enabled.mechanisms=PLAIN'], 'listener.name.external.plain.sasl.jaas.config: is required for PLAIN'],
    [
      ['sasl.enabled.mechanisms=PLAIN', `sasl.jaas.config=${plain} required user_a="secret";`],
      'listener.name.external.plain.sasl.jaas.config: is required for PLAIN'
    ],
    [
      [
        'sasl.enabled.mechanisms=PLAIN',
        `listener.name.external.plain.sasl.jaas.config=${plain} required user_a="secret"`
      ],
      'must end with a semicolon'
    ],
    [
      [
        'sasl.enabled.mechanisms=PLAIN',
        'listener.name.external.plain.sasl.jaas.config=com.corp.Login required a="secret";'
      ],
      'Gregor cannot load Java classes'
    ],
    [
      ['sasl.enabled.mechanisms=SCRAM-SHA-512', 'sasl.server.callback.handler.class=com.corp.Handler'],
      'must be removed: Gregor cannot load Java classes'
    ],
    [
      ['sasl.enabled.mechanisms=SCRAM-SHA-512', 'principal.builder.class=com.corp.Builder'],
      'must be removed: Gregor cannot load Java classes'
    ],
    [
      ['sasl.enabled.mechanisms=SCRAM-SHA-512', 'gregor.bootstrap.scram=admin:secret'],
      'must have the form SCRAM-SHA-512=[name=admin'
    ]
  ])('%j prevents startup, and the error reveals no password', (lines, says) => {
    const problem = problemOf(...lines)
    expect(problem).toContain(says)
    expect(problem).not.toContain('secret')
  })

  test('login modules can be defined in the JAAS file that KAFKA_OPTS refers to', () => {
    const environment = { KAFKA_OPTS: '-Xmx1g -Djava.security.auth.login.config=/etc/jaas.conf' }
    const readFile = (path: string): string => {
      if (path !== '/etc/jaas.conf') throw new Error(`there is no ${path}`)
      return `KafkaServer { ${plain} required user_alice="alice-secret"; };`
    }
    const text = `${node}sasl.enabled.mechanisms=PLAIN`
    const { sasl } = readNodeConfig('f', text, { environment, readFile })
    expect(sasl.listeners.get('EXTERNAL')?.mechanisms).toMatchObject([
      { accounts: new Map([['alice', 'alice-secret']]) }
    ])
    const lost = { environment: { KAFKA_OPTS: '-Djava.security.auth.login.config=/lost' }, readFile }
    expect(() => readNodeConfig('f', text, lost)).toThrow('refers to /lost, which cannot be read: there is no /lost')
  })

  test('if no PLAIN users are defined, the result is a warning rather than an error', () => {
    const { warnings } = read(
      'sasl.enabled.mechanisms=PLAIN',
      `listener.name.external.plain.sasl.jaas.config=${plain} required username="b" password="x";`
    )
    expect(warnings.join()).toContain('no client can log in with PLAIN on EXTERNAL')
  })
})

describe('OAUTHBEARER', () => {
  const kafka = 'org.apache.kafka.common.security.oauthbearer'
  const required = {
    'sasl.enabled.mechanisms': 'OAUTHBEARER',
    'sasl.oauthbearer.jwks.endpoint.url': 'https://provider.example/keys',
    'sasl.oauthbearer.expected.issuer': 'https://provider.example',
    'sasl.oauthbearer.expected.audience': 'kafka'
  }
  const linesOf = (changed: Readonly<Record<string, string>> = {}): string[] =>
    Object.entries({ ...required, ...changed }).map(([key, value]) => `${key}=${value}`)

  test("a config that uses Kafka's class names is accepted", () => {
    const own = 'listener.name.external.oauthbearer'
    const { sasl, warnings } = read(
      ...linesOf({
        'sasl.oauthbearer.expected.audience': 'other',
        [`${own}.sasl.oauthbearer.expected.audience`]: 'kafka,tools',
        [`${own}.sasl.server.callback.handler.class`]: `${kafka}.OAuthBearerValidatorCallbackHandler`,
        [`${own}.sasl.jaas.config`]: `${kafka}.OAuthBearerLoginModule required ssl.truststore.location="ca.jks";`,
        'sasl.oauthbearer.jwt.validator.class': `${kafka}.BrokerJwtValidator`
      })
    )
    expect(sasl.listeners.get('EXTERNAL')?.mechanisms).toMatchObject([
      {
        name: 'OAUTHBEARER',
        tokens: {
          issuer: 'https://provider.example',
          audiences: ['kafka', 'tools'],
          tls: { 'ssl.truststore.location': 'ca.jks' }
        }
      }
    ])
    expect(warnings.filter((warning) => /oauth/i.test(warning))).toEqual([])
  })

  test.each([
    ['sasl.oauthbearer.jwks.endpoint.url', '', 'is required for OAUTHBEARER: the URL of the identity provider'],
    ['sasl.oauthbearer.jwks.endpoint.url', 'keys.json', 'must be an https, http or file URL'],
    ['sasl.oauthbearer.jwks.endpoint.url', 'https://user:word@provider.example/keys', 'without a user name'],
    ['sasl.oauthbearer.expected.issuer', '', 'is required for OAUTHBEARER: set it to the iss'],
    ['sasl.oauthbearer.expected.audience', '', 'is required for OAUTHBEARER: set it to the aud']
  ])('%s=%s prevents startup (CVE-2026-33557, CVE-2026-110952)', (key, value, says) => {
    expect(problemOf(...linesOf({ [key]: value }))).toContain(says)
  })

  test('sasl.server.callback.handler.class, sasl.oauthbearer.jwt.validator.class: an unsupported class prevents startup', () => {
    const unsecured = `${kafka}.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler`
    for (const key of ['sasl.server.callback.handler.class', 'sasl.oauthbearer.jwt.validator.class']) {
      expect(problemOf(...linesOf({ [key]: unsecured }))).toContain(`${key}=${unsecured}: must be removed`)
    }
  })
})

test("gregor.bootstrap.scram: defines initial users in addition to Kafka's inter-broker accounts", () => {
  const { bootstrapUsers } = read(
    'sasl.enabled.mechanisms=SCRAM-SHA-512',
    `listener.name.external.scram-sha-512.sasl.jaas.config=${scram} required username="broker" password="x";`,
    'gregor.bootstrap.scram=SCRAM-SHA-512=[name=admin,password="a,]b"], SCRAM-SHA-256=[name=eve,iterations=8192,salt=c2FsdA==,saltedpassword=cHc=]'
  ).sasl
  const of = (user: string, secret: object) => ({ user, mechanism: 'SCRAM-SHA-512', iterations: 4096, secret })
  expect(bootstrapUsers).toEqual([
    of('broker', { password: 'x' }),
    of('admin', { password: 'a,]b' }),
    {
      user: 'eve',
      mechanism: 'SCRAM-SHA-256',
      iterations: 8192,
      secret: { salt: Buffer.from('salt'), saltedPassword: Buffer.from('pw') }
    }
  ])
})
