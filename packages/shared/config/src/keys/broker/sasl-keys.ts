import { configKeys, intKey, listKey, longKey, optional, passwordKey } from '../../config-key.ts'

/** How clients log in at listeners whose protocol is SASL_PLAINTEXT or SASL_SSL. */
export const saslKeys = configKeys({
  'sasl.enabled.mechanisms': listKey({
    defaultValue: ['GSSAPI'],
    scope: 'listener',
    doc: 'By which mechanisms clients log in: PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 and OAUTHBEARER. The default is that of Kafka, which Gregor does not have: a listener with SASL needs this key.'
  }),
  'sasl.jaas.config': optional(
    passwordKey({
      defaultValue: '',
      scope: 'mechanism',
      doc: 'The login module of a mechanism. It counts only for a listener and a mechanism, as in listener.name.external.plain.sasl.jaas.config. PLAIN has its users there, as user_NAME="password".'
    })
  ),
  'sasl.server.callback.handler.class': optional<string>({
    type: 'class',
    defaultValue: '',
    scope: 'mechanism',
    doc: 'The Java class that checks logins in Kafka. For OAUTHBEARER, OAuthBearerValidatorCallbackHandler means what Gregor does anyway. Any other class prevents the start.'
  }),
  'connection.failed.authentication.delay.ms': intKey({
    defaultValue: 100,
    min: 0,
    doc: 'How long a client with wrong credentials waits for the answer.'
  }),
  'connections.max.reauth.ms': longKey({
    defaultValue: 0,
    min: 0,
    scope: 'mechanism',
    doc: 'After how long a client must log in again, or its connection is closed. 0 = never.'
  }),
  'sasl.server.max.receive.size': intKey({
    defaultValue: 524_288,
    min: 1,
    scope: 'mechanism',
    doc: 'The maximum size of a request in bytes before its client has logged in.'
  }),
  'gregor.bootstrap.scram': optional(
    passwordKey({
      defaultValue: '',
      own: true,
      doc: 'The first users of a new cluster, as in SCRAM-SHA-512=[name=admin,password="…"]. Once the cluster exists the key has no effect.'
    })
  )
})
