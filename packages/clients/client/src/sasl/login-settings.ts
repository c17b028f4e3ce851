import { parseJaas } from '@gregor/config'
import { InvalidInputError } from '../errors.ts'
import type { SaslLogin } from './log-in.ts'

export function saslLogin(settings: ReadonlyMap<string, string>): SaslLogin {
  const mechanism = settings.get('sasl.mechanism')?.trim().toUpperCase()
  if (mechanism === undefined)
    throw new InvalidInputError('sasl.mechanism is missing: set it to SCRAM-SHA-512, SCRAM-SHA-256 or PLAIN')
  const key = 'sasl.jaas.config'
  const text = settings.get(key)
  if (text === undefined) throw new InvalidInputError(`${key} is missing: set it to provide the user name and password`)
  const module = parseJaas(text)
  if (!module.ok) throw new InvalidInputError(`${key} ${module.error}`)
  const [user, password] = ['username', 'password'].map((option) => module.value.options.get(option))
  if (user === undefined || password === undefined)
    throw new InvalidInputError(`${key} needs username="…" and password="…"`)
  return { mechanism, user, password }
}
