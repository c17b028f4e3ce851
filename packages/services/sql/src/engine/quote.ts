export const quoteName = (name: string): string => `"${name.replaceAll('"', '""')}"`

export const quoteText = (text: string): string => `'${text.replaceAll("'", "''")}'`

/** Quotes a name for a message, but only if it has characters that require quotes. */
export const asTyped = (name: string): string => (/^[a-z_]\w*$/i.test(name) ? name : quoteName(name))
