import { configKeys, intKey, listKey, longKey, optional, passwordKey } from '../../config-key.ts'

/** Client authentication on SASL_PLAINTEXT and SASL_SSL listeners. */
export const saslKeys = configKeys({
  'sasl.enabled.mechanisms': listKey({
    defaultValue: ['GSSAPI'],
    scope: 'listener',
    doc: "The SASL mechanisms that clients may use: PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 and OAUTHBEARER. You must set this key if you use a SASL listener, because Gregor does not support Kafka's default mechanism."
  }),
  'sasl.jaas.config': optional(
    passwordKey({
      defaultValue: '',
      scope: 'mechanism',
      doc: 'The login module of a mechanism. This key takes effect only if it is prefixed with a listener and a mechanism, as in listener.name.external.plain.sasl.jaas.config. PLAIN users are defined here, as user_NAME="password".'
    })
  ),
  'sasl.server.callback.handler.class': optional<string>({
    type: 'class',
    defaultValue: '',
    scope: 'mechanism',
    doc: 'In Kafka, this names the Java class that validates logins. For OAUTHBEARER, Gregor accepts OAuthBearerValidatorCallbackHandler, which matches its built-in behavior. With any other class, the broker does not start.'
  }),
  'connection.failed.authentication.delay.ms': intKey({
    defaultValue: 100,
    min: 0,
    doc: 'How long the response to a failed login is delayed.'
  }),
  'connections.max.reauth.ms': longKey({
    defaultValue: 0,
    min: 0,
    scope: 'mechanism',
    doc: 'How long a login is valid. A client must re-authenticate within this time, or its connection is closed. 0 = no limit.'
  }),
  'sasl.server.max.receive.size': intKey({
    defaultValue: 524_288,
    min: 1,
    scope: 'mechanism',
    doc: 'The maximum size, in bytes, of a request from a client that has not logged in yet.'
  }),
  'gregor.bootstrap.scram': optional(
    passwordKey({
      defaultValue: '',
      own: true,
      doc: 'The initial users of a new cluster, as in SCRAM-SHA-512=[name=admin,password="…"]. The key has no effect once the cluster exists.'
    })
  )
})
