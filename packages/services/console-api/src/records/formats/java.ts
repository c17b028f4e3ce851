import { shortestFloat } from '@gregor/data'
import type { JavaFormat } from '../responses.ts'

interface JavaCodec {
  readonly bytes: number
  readonly read: (data: Buffer) => string
  /** May throw or round. `encodeJava` checks the result. */
  readonly write: (data: Buffer, text: string) => unknown
}

/** Kafka's serializers write big-endian numbers. A binary UUID has the byte order of RFC 9562. */
export const javaCodecs: Readonly<Record<JavaFormat, JavaCodec>> = {
  Short: { bytes: 2, read: (data) => String(data.readInt16BE()), write: (data, text) => data.writeInt16BE(+text) },
  Integer: { bytes: 4, read: (data) => String(data.readInt32BE()), write: (data, text) => data.writeInt32BE(+text) },
  Long: {
    bytes: 8,
    read: (data) => String(data.readBigInt64BE()),
    write: (data, text) => data.writeBigInt64BE(BigInt(text))
  },
  Float: { bytes: 4, read: (data) => floatText(data.readFloatBE()), write: (data, text) => data.writeFloatBE(+text) },
  Double: {
    bytes: 8,
    read: (data) => doubleText(data.readDoubleBE()),
    write: (data, text) => data.writeDoubleBE(+text)
  },
  UUID: {
    bytes: 16,
    read: (data) => data.toString('hex').replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-'),
    write: (data, text) => data.write(text.replaceAll('-', ''), 'hex')
  }
}

export const isJavaFormat = (format: string): format is JavaFormat => Object.hasOwn(javaCodecs, format)

/** As in Java, a whole number ends in `.0`. */
const doubleText = (value: number): string => (Object.is(value, -0) ? '-0.0' : String(value).replace(/^-?\d+$/, '$&.0'))

export const floatText = (value: number): string => doubleText(shortestFloat(value))

/** Returns the bytes that the serializer writes for `text`, or undefined if the format cannot hold that value. */
export function encodeJava(format: JavaFormat, text: string): Buffer | undefined {
  const { bytes, read, write } = javaCodecs[format]
  const data = Buffer.alloc(bytes)
  try {
    write(data, text)
  } catch {
    return undefined
  }
  const isSameNumber = (format === 'Float' || format === 'Double') && text !== '' && +read(data) === +text
  return isSameNumber || read(data).toLowerCase() === text.toLowerCase() ? data : undefined
}

/**
 * The bytes do not identify their serializer, so this function picks the format that gives the more plausible value.
 */
export function guessJavaFormat(data: Buffer): JavaFormat | undefined {
  switch (data.length) {
    case 2:
      return data.readInt16BE() > -256 ? 'Short' : undefined
    case 4:
      return isLikelyFloat(data) ? 'Float' : 'Integer'
    case 8:
      return isLikelyDouble(data) ? 'Double' : 'Long'
    case 16:
      return hasUuidVersion(data) ? 'UUID' : undefined
    default:
      return undefined
  }
}

const isBetween = (value: number, min: number, max: number): boolean => Math.abs(value) >= min && Math.abs(value) < max

function isLikelyFloat(data: Buffer): boolean {
  const value = data.readFloatBE()
  if (!isBetween(value, 1e-12, 1e15) || data.readInt32BE() % 1e6 === 0) return false
  return isBetween(value, 1e-4, 1e6) || Math.fround(Number(value.toPrecision(5))) === value
}

const JAVA_NAN = 0x7ff8n << 48n

function isLikelyDouble(data: Buffer): boolean {
  const value = data.readDoubleBE()
  if (Number.isNaN(value)) return data.readBigInt64BE() === JAVA_NAN
  return isBetween(value, 1e-20, 1e20) || (Math.abs(value) > 1e-305 && Number(value.toPrecision(10)) === value)
}

/** RFC 9562 defines the versions 1 to 8, and the variant bits 10. */
const hasUuidVersion = (data: Buffer): boolean => data[6]! >= 0x10 && data[6]! < 0x90 && data[8]! >> 6 === 2
