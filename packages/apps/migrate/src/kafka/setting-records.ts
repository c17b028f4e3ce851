import { quotaEntityText } from '@gregor/metadata'
import { type Reader, type ScramMechanism, scramMechanismOf } from '@gregor/protocol'
import { listOf, structsOf } from './fields.ts'
import { configKey, type KafkaImage } from './kafka-image.ts'

export function setConfig({ configs }: KafkaImage, reader: Reader): void {
  const [type, name, key] = [reader.int8(), reader.compactString(), reader.compactString()]
  const value = reader.compactNullableString()
  const resource = configs.get(configKey(type, name)) ?? { type, name, values: new Map<string, string>() }
  configs.set(configKey(type, name), resource)
  if (value === null) resource.values.delete(key)
  else resource.values.set(key, value)
}

export function setQuota({ quotas }: KafkaImage, reader: Reader): void {
  const entity = new Map(structsOf(reader, () => [reader.compactString(), reader.compactNullableString()] as const))
  const [key, limit, isRemoved] = [reader.compactString(), reader.float64(), reader.bool()]
  const id = `${key} ${quotaEntityText(entity)}`
  if (isRemoved) quotas.delete(id)
  else quotas.set(id, { entity, key, limit })
}

export function addAcl({ acls }: KafkaImage, reader: Reader): void {
  acls.set(reader.uuid(), {
    resourceType: reader.int8(),
    resourceName: reader.compactString(),
    patternType: reader.int8(),
    principal: reader.compactString(),
    host: reader.compactString(),
    operation: reader.int8(),
    permission: reader.int8()
  })
}

export function setCredential({ credentials }: KafkaImage, reader: Reader): void {
  const [user, mechanism] = [reader.compactString(), mechanismOf(reader)]
  const bytes = (): Buffer => Buffer.from(reader.compactBytes())
  const credential = { salt: bytes(), storedKey: bytes(), serverKey: bytes(), iterations: reader.int32() }
  credentials.set(`${mechanism} ${user}`, { user, mechanism, credential })
}

export function removeCredential({ credentials }: KafkaImage, reader: Reader): void {
  const [user, mechanism] = [reader.compactString(), mechanismOf(reader)]
  credentials.delete(`${mechanism} ${user}`)
}

function mechanismOf(reader: Reader): ScramMechanism {
  const code = reader.int8()
  const mechanism = scramMechanismOf(code)
  if (mechanism === undefined) throw new Error(`unknown SCRAM mechanism ${code}`)
  return mechanism
}

export function setToken({ tokens }: KafkaImage, reader: Reader): void {
  const token = {
    owner: reader.compactString(),
    requester: reader.compactString(),
    renewers: listOf(reader, () => reader.compactString()),
    issuedMs: reader.int64(),
    maxMs: reader.int64(),
    expiryMs: reader.int64(),
    id: reader.compactString()
  }
  tokens.set(token.id, token)
}
