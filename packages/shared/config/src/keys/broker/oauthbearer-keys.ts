import { booleanKey, configKeys, intKey, listKey, longKey, optional, stringKey } from '../../config-key.ts'

const scope = 'mechanism'

/** Validation of OAUTHBEARER tokens (KIP-768). */
export const oauthBearerKeys = configKeys({
  'sasl.oauthbearer.jwks.endpoint.url': optional(
    stringKey({
      defaultValue: '',
      scope,
      doc: "The https, http or file URL of the identity provider's public keys (JWKS). Required for OAUTHBEARER."
    })
  ),
  'sasl.oauthbearer.expected.issuer': optional(
    stringKey({ defaultValue: '', scope, doc: 'The issuer (iss) that tokens must have. Required for OAUTHBEARER.' })
  ),
  'sasl.oauthbearer.expected.audience': listKey({
    defaultValue: [],
    scope,
    doc: 'The accepted token audiences (aud). Required for OAUTHBEARER.'
  }),
  'sasl.oauthbearer.allow.unverified.issuer': booleanKey({
    defaultValue: false,
    scope,
    doc: 'Whether sasl.oauthbearer.expected.issuer may be omitted. Without an expected issuer, the broker accepts any issuer whose keys are at the JWKS URL.'
  }),
  'sasl.oauthbearer.allow.unverified.audience': booleanKey({
    defaultValue: false,
    scope,
    doc: 'Whether sasl.oauthbearer.expected.audience may be left unset. Without an expected audience, the broker also accepts tokens that were issued for other services.'
  }),
  'sasl.oauthbearer.jwt.validator.class': {
    type: 'class',
    defaultValue: 'org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator',
    scope,
    doc: 'In Kafka, this names the Java class that validates tokens. Gregor has built-in equivalents of DefaultJwtValidator and BrokerJwtValidator. With any other class, the broker does not start.'
  },
  'sasl.oauthbearer.clock.skew.seconds': intKey({
    defaultValue: 30,
    min: 0,
    scope,
    doc: 'The allowed clock skew between the identity provider and the broker.'
  }),
  'sasl.oauthbearer.sub.claim.name': stringKey({
    defaultValue: 'sub',
    scope,
    doc: 'The token claim that contains the user name.'
  }),
  'sasl.oauthbearer.jwks.endpoint.refresh.ms': longKey({
    defaultValue: 3_600_000,
    min: 1,
    scope,
    doc: "How often the identity provider's keys are reloaded. A token with an unknown key triggers an immediate reload."
  }),
  'sasl.oauthbearer.jwks.endpoint.retry.backoff.ms': longKey({
    defaultValue: 100,
    min: 1,
    scope,
    doc: "The initial backoff after a failed attempt to read the identity provider's keys. The backoff doubles with each failure."
  }),
  'sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms': longKey({
    defaultValue: 10_000,
    min: 1,
    scope,
    doc: "The maximum backoff between attempts to read the identity provider's keys."
  })
})
