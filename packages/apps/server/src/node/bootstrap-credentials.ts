import type { Random } from '@gregor/base'
import { kinds, type MetadataRecord } from '@gregor/metadata'
import { SALT_RANDOM_BYTES, saltPassword, scramKeys, scramSalt } from '@gregor/protocol'
import type { BootstrapUser } from '../config/bootstrap-users.ts'

export async function bootstrapCredential(
  { user, mechanism, iterations, secret }: BootstrapUser,
  random: Random
): Promise<MetadataRecord> {
  const salt = 'salt' in secret ? secret.salt : scramSalt(random.bytes(SALT_RANDOM_BYTES))
  const saltedPassword =
    'saltedPassword' in secret
      ? secret.saltedPassword
      : await saltPassword(mechanism, secret.password, { salt, iterations })
  return kinds.scramCredentials.record(user, mechanism, { salt, iterations, ...scramKeys(mechanism, saltedPassword) })
}
