/** Returns an Avro record schema with int fields. A field whose name ends in `?` has a default. */
export function avro(name: string, ...fields: string[]): { readonly schema: string } {
  const field = (text: string) => ({
    name: text.replace('?', ''),
    type: 'int',
    ...(text.endsWith('?') && { default: 0 })
  })
  return { schema: JSON.stringify({ type: 'record', name, fields: fields.map(field) }) }
}

/** Returns an Avro record schema that embeds the `Part` record from another subject. */
export function referring(subject: string, version = 1) {
  const schema = JSON.stringify({ type: 'record', name: 'Whole', fields: [{ name: 'part', type: 'Part' }] })
  return { schema, references: [{ name: 'Part', subject, version }] }
}
