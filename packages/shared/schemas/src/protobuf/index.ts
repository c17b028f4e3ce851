import type { Language } from '../language.ts'
import { canReadProto } from './can-read.ts'
import { protoCodec } from './codec.ts'
import { compiledFormOf } from './compiled-form.ts'
import { encodeDescriptor } from './descriptor.ts'
import { linkProto, type ProtoSchema } from './link.ts'
import { collapseAllMaps, messageNamesOf } from './maps.ts'
import { allMessages } from './model.ts'
import { sortDeclarations, withAbsoluteNames } from './normalize.ts'
import { printProto } from './print.ts'
import { toDescriptor } from './to-descriptor.ts'
import { validateEdition } from './validate-edition.ts'
import { validateProto } from './validate.ts'

export const protobuf: Language<ProtoSchema> = {
  parse(source, strict) {
    const schema = linkProto(source, strict)
    if (strict) {
      validateProto(schema)
      validateEdition(schema)
    }
    return schema
  },
  describe(schema, { normalize = false, skipsMapEntries = false }) {
    const absolute = withAbsoluteNames(schema)
    if (normalize) sortDeclarations(absolute)
    const content = printProto(absolute)
    const collapses = normalize && skipsMapEntries && !schema.isDescriptor
    if (collapses) collapseAllMaps(absolute)
    const text = printProto(normalize ? absolute : schema.file)
    // Compare only the suffix, because `content` has a syntax line even if the original file does not.
    const isQualified = normalize || content.endsWith(text)
    return {
      text,
      content,
      compiled: compiledFormOf(schema, { content, isQualified, indexed: collapses ? absolute : schema.file }),
      recordName: allMessages(absolute)[0]?.name,
      messageNames: messageNamesOf(absolute)
    }
  },
  format({ file, symbols }, format) {
    return format === 'serialized' ? encodeDescriptor(toDescriptor(file, symbols)).toString('base64') : printProto(file)
  },
  canRead: canReadProto,
  codec: protoCodec
}
