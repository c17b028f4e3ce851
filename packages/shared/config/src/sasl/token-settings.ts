import type { BrokerConfig } from '../broker-config.ts'
import { listenerValues, nameInForce } from '../listener-values.ts'

export interface TokenSettings {
  /** The https, http or file URL of the provider's public keys. */
  readonly keysUrl: URL
  /** The login module's TLS options for fetching the keys, such as `ssl.truststore.location`. */
  readonly tls: Readonly<Record<string, string>>
  /** If undefined, any issuer is accepted. */
  readonly issuer: string | undefined
  /** A token must have one of these audiences. If undefined, any audience is accepted. */
  readonly audiences: readonly string[] | undefined
  /** The claim that contains the user name. */
  readonly userClaim: string
  readonly clockSkewSeconds: number
  readonly refreshMs: number
  /** The initial backoff after a failure to load the keys. It doubles up to `retryMsMax`. */
  readonly retryMs: number
  readonly retryMsMax: number
}

const validators = ['DefaultJwtValidator', 'BrokerJwtValidator']

/** Returns undefined if a problem prevents startup. */
export function readTokenSettings(options: {
  readonly config: BrokerConfig
  readonly listener: string
  readonly options: ReadonlyMap<string, string> | undefined
  readonly reject: (key: string, message: string) => void
  readonly warnings: string[]
}): TokenSettings | undefined {
  const { config, listener, reject, warnings } = options
  const scope = { listener, mechanism: 'OAUTHBEARER' }
  const values = listenerValues(config, scope)
  const rejectValue = (key: string, message: string): void => reject(nameInForce(config, scope, key) ?? key, message)

  const keysUrl = readKeysUrl(values['sasl.oauthbearer.jwks.endpoint.url'] ?? '', (message) =>
    rejectValue('sasl.oauthbearer.jwks.endpoint.url', message)
  )
  const issuer = values['sasl.oauthbearer.expected.issuer'] || undefined
  const [audience] = values['sasl.oauthbearer.expected.audience']
  // As in Kafka 4.4 and later, the issuer and audience are required unless the config explicitly opts out
  // (CVE-2026-110952).
  for (const [what, expected, claim] of [
    ['issuer', issuer, 'iss'],
    ['audience', audience, 'aud']
  ] as const) {
    if (expected !== undefined) continue
    const optOut = `sasl.oauthbearer.allow.unverified.${what}` as const
    if (values[optOut]) warnings.push(`${optOut}=true: listener ${listener} accepts tokens with any ${what}`)
    else
      rejectValue(
        `sasl.oauthbearer.expected.${what}`,
        `is required for OAUTHBEARER: set it to the ${claim} claim of the tokens`
      )
  }
  const validator = 'sasl.oauthbearer.jwt.validator.class'
  if (!validators.some((name) => values[validator] === `org.apache.kafka.common.security.oauthbearer.${name}`)) {
    rejectValue(validator, 'must be removed: Gregor cannot load Java classes')
  }
  return (
    keysUrl && {
      keysUrl,
      tls: Object.fromEntries([...(options.options ?? [])].filter(([name]) => name.startsWith('ssl.'))),
      issuer,
      audiences: audience === undefined ? undefined : values['sasl.oauthbearer.expected.audience'],
      userClaim: values['sasl.oauthbearer.sub.claim.name'],
      clockSkewSeconds: values['sasl.oauthbearer.clock.skew.seconds'],
      refreshMs: values['sasl.oauthbearer.jwks.endpoint.refresh.ms'],
      retryMs: values['sasl.oauthbearer.jwks.endpoint.retry.backoff.ms'],
      retryMsMax: values['sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms']
    }
  )
}

function readKeysUrl(text: string, reject: (message: string) => void): URL | undefined {
  if (text === '') {
    reject("is required for OAUTHBEARER: the URL of the identity provider's keys, as in https://example.com/jwks.json")
    return undefined
  }
  const url = URL.canParse(text) ? new URL(text) : undefined
  if (url !== undefined && /^(?:https?|file):$/.test(url.protocol) && url.username === '') return url
  reject('must be an https, http or file URL without a user name')
  return undefined
}
