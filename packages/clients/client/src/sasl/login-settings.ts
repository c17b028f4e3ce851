import { parseJaas } from '@gregor/config'
import { usageError } from '../errors.ts'
import type { SaslLogin } from './log-in.ts'

/** The login in the settings of a Kafka client. */
export function saslLogin(settings: ReadonlyMap<string, string>): SaslLogin {
  const mechanism = settings.get('sasl.mechanism')?.trim().toUpperCase()
  if (mechanism === undefined)
    throw usageError('sasl.mechanism is missing: set it to SCRAM-SHA-512, SCRAM-SHA-256 or PLAIN')
  const key = 'sasl.jaas.config'
  const text = settings.get(key)
  if (text === undefined) throw usageError(`${key} is missing: it has the user name and the password`)
  const module = parseJaas(text)
  if (!module.ok) throw usageError(`${key} ${module.error}`)
  const [user, password] = ['username', 'password'].map((option) => module.value.options.get(option))
  if (user === undefined || password === undefined) throw usageError(`${key} needs username="…" and password="…"`)
  return { mechanism, user, password }
}
