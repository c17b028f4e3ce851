/** The protocol that a client spoke when it connected to the wrong port. The log message names this protocol. */
export type ClientProtocol = 'kafka' | 'tls' | 'http2' | 'other'

/** The shortest Kafka request: size, API key, version, correlation id. */
const KAFKA_BYTES_MIN = 12
/** This is higher than all existing API keys, with headroom for new ones. */
const KAFKA_KEY_MAX = 200
const KAFKA_VERSION_MAX = 50

export function recogniseProtocol(bytes: Buffer | undefined): ClientProtocol {
  if (bytes === undefined || bytes.length < 2) return 'other'
  if (bytes[0] === 0x16 && bytes[1] === 3) return 'tls'
  if (bytes.toString('latin1', 0, 4) === 'PRI ') return 'http2'
  if (bytes.length < KAFKA_BYTES_MIN || bytes[0] !== 0) return 'other'
  const known = bytes.readUInt16BE(4) <= KAFKA_KEY_MAX && bytes.readUInt16BE(6) <= KAFKA_VERSION_MAX
  return known ? 'kafka' : 'other'
}
