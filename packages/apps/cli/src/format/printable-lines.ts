import { printable } from '@gregor/base/format'

/** Escapes the control characters in a message, which may quote a record, but keeps its line breaks. */
export const printableLines = (message: string): string => message.split('\n').map(printable).join('\n')
