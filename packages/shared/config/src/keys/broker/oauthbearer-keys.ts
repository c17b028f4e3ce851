import { booleanKey, configKeys, intKey, listKey, longKey, optional, stringKey } from '../../config-key.ts'

const scope = 'mechanism'

/** How the tokens of OAUTHBEARER are checked (KIP-768). */
export const oauthBearerKeys = configKeys({
  'sasl.oauthbearer.jwks.endpoint.url': optional(
    stringKey({
      defaultValue: '',
      scope,
      doc: 'Where the provider of the tokens publishes its public keys (JWKS): a URL with https, http or file. OAUTHBEARER needs it.'
    })
  ),
  'sasl.oauthbearer.expected.issuer': optional(
    stringKey({ defaultValue: '', scope, doc: 'The issuer that tokens must name (iss). OAUTHBEARER needs it.' })
  ),
  'sasl.oauthbearer.expected.audience': listKey({
    defaultValue: [],
    scope,
    doc: 'Tokens must be for one of these audiences (aud). OAUTHBEARER needs it.'
  }),
  'sasl.oauthbearer.allow.unverified.issuer': booleanKey({
    defaultValue: false,
    scope,
    doc: 'Whether sasl.oauthbearer.expected.issuer may be missing: then any issuer counts whose keys are at the URL.'
  }),
  'sasl.oauthbearer.allow.unverified.audience': booleanKey({
    defaultValue: false,
    scope,
    doc: 'Whether sasl.oauthbearer.expected.audience may be missing: then tokens for other services count, too.'
  }),
  'sasl.oauthbearer.jwt.validator.class': {
    type: 'class',
    defaultValue: 'org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator',
    scope,
    doc: 'The Java class that checks tokens in Kafka. Gregor has its own code in place of DefaultJwtValidator and BrokerJwtValidator. Any other class prevents the start.'
  },
  'sasl.oauthbearer.clock.skew.seconds': intKey({
    defaultValue: 30,
    min: 0,
    scope,
    doc: 'How far the clocks of the provider and of the broker may differ.'
  }),
  'sasl.oauthbearer.sub.claim.name': stringKey({
    defaultValue: 'sub',
    scope,
    doc: 'The claim of a token that has the name of the user.'
  }),
  'sasl.oauthbearer.jwks.endpoint.refresh.ms': longKey({
    defaultValue: 3_600_000,
    min: 1,
    scope,
    doc: 'How often the keys of the provider are read again. A token with an unknown key causes this at once.'
  }),
  'sasl.oauthbearer.jwks.endpoint.retry.backoff.ms': longKey({
    defaultValue: 100,
    min: 1,
    scope,
    doc: 'When to try again after the keys of the provider could not be read. It doubles with each failure.'
  }),
  'sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms': longKey({
    defaultValue: 10_000,
    min: 1,
    scope,
    doc: 'The longest time between two attempts to read the keys of the provider.'
  })
})
