/** An Avro record with int fields. A name that ends in `?` has a default. */
export function avro(name: string, ...fields: string[]): { readonly schema: string } {
  const field = (text: string) => ({
    name: text.replace('?', ''),
    type: 'int',
    ...(text.endsWith('?') && { default: 0 })
  })
  return { schema: JSON.stringify({ type: 'record', name, fields: fields.map(field) }) }
}

/** An Avro record that contains the record `Part` of another subject. */
export function referring(subject: string, version = 1) {
  const schema = JSON.stringify({ type: 'record', name: 'Whole', fields: [{ name: 'part', type: 'Part' }] })
  return { schema, references: [{ name: 'Part', subject, version }] }
}
