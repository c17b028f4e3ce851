import { encodeText } from '../encode.ts'
import type { JavaFormat, ReadAs } from '../responses.ts'
import { encodeJava, isJavaFormat, javaCodecs } from './java.ts'

/**
 * Returns every possible encoding of a key that the user entered. Returns undefined for MessagePack and CBOR, which
 * have many encodings for the same value.
 */
export function keyBytes(key: string, readAs: ReadAs): Buffer[] | undefined {
  if (readAs === 'MessagePack' || readAs === 'CBOR') return undefined
  const hex = readAs === 'hex' ? encodeText(key, 'hex') : undefined
  const formats = readAs === 'auto' ? (Object.keys(javaCodecs) as JavaFormat[]) : [readAs].filter(isJavaFormat)
  return [Buffer.from(key), ...(hex?.ok ? [hex.value] : []), ...formats.flatMap((java) => encodeJava(java, key) ?? [])]
}
