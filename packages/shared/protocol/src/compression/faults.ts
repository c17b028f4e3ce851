import { ErrorCode } from '../errors.ts'
import { ProtocolError } from '../wire/protocol-error.ts'

export const corrupt = (codec: string, what: string, cause?: unknown): ProtocolError =>
  new ProtocolError(ErrorCode.CORRUPT_MESSAGE, `${codec}: ${what}`, cause === undefined ? undefined : { cause })

/** The error for data that would exceed the limit. Either the data is a decompression bomb or the limit is too low. */
export const tooLarge = (codec: string, bytesMax: number): ProtocolError =>
  new ProtocolError(ErrorCode.MESSAGE_TOO_LARGE, `${codec}: more than ${bytesMax} bytes when decompressed`)

/** Whether a node:zlib call failed because it reached maxOutputLength. */
export const isBeyondOutputMax = (cause: unknown): boolean =>
  (cause as { readonly code?: unknown } | undefined)?.code === 'ERR_BUFFER_TOO_LARGE'
