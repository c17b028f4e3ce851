import { isUtf8 } from 'node:buffer'

const byteOrderMark = '\ufeff'

/**
 * Decodes a config file as UTF-8 or as UTF-16 (which PowerShell writes). Falls back to Latin-1, the encoding that Java
 * uses for properties files. Removes the byte-order mark, so that it does not become part of the first key.
 */
export function decodeConfigFile(bytes: Buffer): string {
  const text = bytes.toString(encodingOf(bytes))
  return text.startsWith(byteOrderMark) ? text.slice(byteOrderMark.length) : text
}

function encodingOf(bytes: Buffer): 'utf16le' | 'utf8' | 'latin1' {
  const [first, second] = bytes
  // If there is no byte-order mark, detect UTF-16 by looking for a zero byte. In UTF-16, every ASCII character contains
  // one.
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf16le'
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) {
    // Node can decode only little-endian UTF-16.
    bytes.subarray(0, bytes.length & ~1).swap16()
    return 'utf16le'
  }
  return isUtf8(bytes) ? 'utf8' : 'latin1'
}
