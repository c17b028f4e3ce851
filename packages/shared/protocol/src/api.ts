import type { Reader } from './wire/reader.ts'
import type { Writer } from './wire/writer.ts'

/**
 * An API key with its codecs. The Input types are what the encoders accept. An input may omit tagged fields, fields
 * with a default, and fields that exist only in some versions.
 */
export interface Api<Request, RequestInput, Response, ResponseInput> {
  readonly key: number
  readonly name: string
  /** The versions that the schema defines. A broker may support only some of them. */
  readonly versions: { readonly min: number; readonly max: number }
  /** The first version with compact types and tagged fields (KIP-482), or Infinity if there is none. */
  readonly flexibleFrom: number
  decodeRequest(reader: Reader, version: number): Request
  encodeRequest(writer: Writer, message: RequestInput, version: number): void
  decodeResponse(reader: Reader, version: number): Response
  encodeResponse(writer: Writer, message: ResponseInput, version: number): void
}
