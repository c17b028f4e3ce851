import type { Language } from '../language.ts'
import { canReadProto } from './can-read.ts'
import { protoCodec } from './codec.ts'
import { encodeDescriptor } from './descriptor.ts'
import { linkProto, type ProtoSchema } from './link.ts'
import { allMessages } from './model.ts'
import { sortDeclarations, withAbsoluteNames } from './normalize.ts'
import { printProto } from './print.ts'
import { toDescriptor } from './to-descriptor.ts'
import { validateProto } from './validate.ts'

export const protobuf: Language<ProtoSchema> = {
  parse(source, strict) {
    const schema = linkProto(source, strict)
    if (strict) validateProto(schema)
    return schema
  },
  describe(schema, normalize) {
    const absolute = withAbsoluteNames(schema)
    if (normalize) sortDeclarations(absolute)
    const content = printProto(absolute)
    const messages = allMessages(absolute)
    return {
      text: normalize ? content : printProto(schema.file),
      content,
      recordName: messages[0]?.name,
      messageNames: new Map(messages.map(({ indexes, name }) => [indexes.join('.'), name]))
    }
  },
  format({ file, symbols }, format) {
    return format === 'serialized' ? encodeDescriptor(toDescriptor(file, symbols)).toString('base64') : printProto(file)
  },
  canRead: canReadProto,
  codec: protoCodec
}
