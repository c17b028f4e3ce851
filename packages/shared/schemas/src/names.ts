/** In both Avro and Protobuf, dots separate the parts of a full name. The outermost scope is the empty string. */
export const fullName = (scope: string, name: string): string => (scope === '' ? name : `${scope}.${name}`)
export const scopeOf = (name: string): string => name.slice(0, Math.max(0, name.lastIndexOf('.')))
export const shortName = (name: string): string => name.slice(name.lastIndexOf('.') + 1)
