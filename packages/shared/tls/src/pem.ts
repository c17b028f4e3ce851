const block = /-----BEGIN ([A-Z0-9 ]+)-----([\s\S]*?)-----END \1-----/g

/** One block of a PEM file. */
export interface PemBlock {
  /** The block type, such as CERTIFICATE or PRIVATE KEY. */
  readonly label: string
  readonly text: string
}

/**
 * Extracts the blocks of a PEM text. A config value has the text on a single line, which OpenSSL cannot read, so the
 * line breaks are restored.
 */
export function pemBlocks(text: string): PemBlock[] {
  return Array.from(text.matchAll(block), ([whole, label = '', content = '']) => {
    // Keys in OpenSSL's legacy encrypted format have headers, whose line breaks must be preserved.
    const lines = content.includes(':') ? undefined : content.replaceAll(/\s/g, '').match(/.{1,64}/g)
    return {
      label,
      text:
        lines === undefined
          ? whole
          : [`-----BEGIN ${label}-----`, ...(lines ?? []), `-----END ${label}-----`].join('\n')
    }
  })
}

/** Encodes DER data as a PEM block. */
export const pemOf = (label: string, der: Buffer): string =>
  pemBlocks(`-----BEGIN ${label}-----${der.toString('base64')}-----END ${label}-----`)[0]!.text
