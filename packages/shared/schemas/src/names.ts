/** In both Avro and Protobuf, dots separate the parts of a full name. The outermost scope is the empty string. */
export const fullName = (scope: string, name: string): string => (scope === '' ? name : `${scope}.${name}`)
export const scopeOf = (name: string): string => name.slice(0, Math.max(0, name.lastIndexOf('.')))
export const shortName = (name: string): string => name.slice(name.lastIndexOf('.') + 1)

/** The namespace of the Avro types that Confluent's converter makes up. */
export const AVRO_NAMESPACE = 'io.confluent.connect.avro'
/** The precision that Confluent's converter gives to an Avro decimal that has none. */
export const AVRO_PRECISION = 64
/** The prefix of the Protobuf field options that hold the parameters of a Kafka Connect schema. */
export const PROTOBUF_PARAMETER = 'connect.parameters.'
/**
 * Protobuf cannot tell a null list from an empty one. A converter marks a null with an undeclared field, whose number is
 * the list's number plus this. Other readers ignore that field.
 */
export const PROTOBUF_NULL_OFFSET = 268_000_000
