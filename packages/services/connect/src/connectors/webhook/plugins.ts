import type { Config, ConfigKey, Plugin, Problem } from '../../kit/index.ts'

const group = 'Webhook'

const keys: readonly ConfigKey[] = [
  {
    name: 'webhook.url',
    type: 'STRING',
    group,
    isRequired: true,
    isAddress: true,
    doc: 'The HTTP or HTTPS URL that gets one POST request for each record.'
  },
  {
    name: 'webhook.secret',
    type: 'PASSWORD',
    group,
    doc: 'The key for signing requests, in the Standard Webhooks format: `whsec_`, followed by at least 24 bytes in Base64. Without it, requests are not signed.'
  },
  {
    name: 'webhook.secret.previous',
    type: 'PASSWORD',
    group,
    doc: 'A second key for signing requests while the secret is being rotated. Each request then has a signature for each key.'
  },
  {
    name: 'webhook.authorization',
    type: 'PASSWORD',
    group,
    doc: 'The value of the authorization header, such as `Bearer TOKEN`.'
  },
  {
    name: 'webhook.authorization.header',
    type: 'STRING',
    group,
    default: 'Authorization',
    doc: 'The name of the authorization header, such as `X-API-Key`.'
  },
  {
    name: 'webhook.ssl.ca',
    type: 'STRING',
    group,
    isAddress: true,
    doc: "The trusted certificates, in PEM format, that are used to verify the receiver's certificate. By default, the public certificate authorities are trusted."
  },
  {
    name: 'webhook.max.in.flight',
    type: 'INT',
    group,
    default: '64',
    min: 1,
    max: 256,
    doc: 'The maximum number of concurrent requests.'
  },
  {
    name: 'webhook.timeout.ms',
    type: 'INT',
    group,
    default: '30000',
    min: 100,
    max: 600_000,
    doc: 'How long to wait for a response before the request is repeated.'
  },
  {
    name: 'webhook.max.attempts',
    type: 'INT',
    group,
    min: 1,
    doc: 'The number of failed requests after which a record is treated as a bad record. Requests during an outage (no connection, or status 401, 429, 502 or 503) do not count. By default, there is no limit.'
  },
  {
    name: 'errors.tolerance',
    type: 'STRING',
    group: 'Error handling',
    default: 'all',
    choices: ['none', 'all'],
    doc: 'Whether a bad record stops the task (`none`) or goes to the dead letter topic (`all`). If the receiver is down, the connector always retries.'
  },
  {
    name: 'errors.deadletterqueue.topic.name',
    type: 'STRING',
    group: 'Error handling',
    doc: 'The topic for bad records, which is created if necessary. Its name must start with `dlq.`. The default is `dlq.connect-NAME`.'
  }
]

/** Config keys of other sinks that this sink does not support, each with the explanation for the error message. */
const unsupported: Readonly<Record<string, string>> = {
  'topics.regex': 'This connector uses a share group, which needs a fixed list of topics. Set topics instead.',
  'consumer.override.auto.offset.reset': "Set share.auto.offset.reset for the connector's group instead.",
  'errors.deadletterqueue.context.headers.enable':
    "Its dead letters always have the share group's `__dlq.errors.*` headers."
}

export const webhookPlugins: readonly Plugin[] = [
  {
    name: 'webhook-sink',
    type: 'sink',
    doc: 'Sends each record as a signed HTTP request, with at-least-once delivery. Records with the same key are sent in order.',
    keys,
    isSingleTask: true,
    isQueue: true,
    printsJson: true,
    check,
    load: async () => (await import('./io/webhook-sink.ts')).webhookSink
  }
]

function check(config: Config): Problem[] {
  const messages: Record<string, string | undefined> = {
    'webhook.url': urlProblem(config.optional('webhook.url')),
    'webhook.secret': secretProblem(config.optional('webhook.secret')),
    'webhook.secret.previous':
      config.optional('webhook.secret.previous') && !config.optional('webhook.secret')
        ? 'Set webhook.secret to the new secret, or move this secret there.'
        : secretProblem(config.optional('webhook.secret.previous')),
    'webhook.authorization': unlessMatched(
      config.optional('webhook.authorization')?.trim(),
      /^[ -~]+$/,
      'The value must be one line of ASCII text.'
    ),
    'webhook.authorization.header': unlessMatched(
      config.optional('webhook.authorization.header'),
      /^(?!(?:host|connection|transfer-encoding)$|content-|webhook-|kafka-)[\w-]+$/i,
      'Use the name of an HTTP header that the connector does not set itself.'
    ),
    'webhook.ssl.ca': unlessMatched(
      config.optional('webhook.ssl.ca'),
      /-----BEGIN CERTIFICATE-----/,
      'Enter the content of a PEM file, not its path.'
    )
  }
  for (const [key, reason] of Object.entries(unsupported))
    if (config.given.has(key)) messages[key] = `webhook-sink does not support ${key}. ${reason}`
  return Object.entries(messages).flatMap(([key, message]) => (message === undefined ? [] : [{ key, message }]))
}

/** A secret reference or a masked secret is validated later, once it has been replaced with the real value. */
const isPlaceholder = (value: string): boolean => /\$\{\w+:|^\*+$/.test(value)

const unlessMatched = (value: string | undefined, pattern: RegExp, message: string): string | undefined =>
  !value || isPlaceholder(value) || pattern.test(value) ? undefined : message

const secretProblem = (secret: string | undefined): string | undefined =>
  unlessMatched(
    secret?.trim(),
    /^(?:whsec_)?[A-Za-z0-9+/]{32,}={0,2}$/,
    'The secret must be whsec_, followed by at least 24 bytes in Base64. Create the bytes with: openssl rand -base64 32'
  )

function urlProblem(text: string | undefined): string | undefined {
  if (!text || isPlaceholder(text)) return undefined
  if (!/^https?:\/\//i.test(text) || !URL.canParse(text)) return 'Enter a URL that starts with http:// or https://.'
  const { username, password } = new URL(text)
  return username + password === '' ? undefined : 'The URL must not contain a login. Set webhook.authorization instead.'
}
